import { describe, expect, it } from 'vitest'
import { resolveSlice, sliceOfQuery } from '../../../../src/api/gateway/read/blob-read.js'
import { frameMultipart, newBoundary } from '../../../../src/api/gateway/read/serve-multipart.js'

it('the length of a multipart body is that of its frame and its ranges', () => {
  const ranges = [
    { start: 8, end: 11 },
    { start: 0, end: 0 },
  ]
  const frame = frameMultipart(ranges, { sizeBytes: 12, contentType: 'image/png', boundary: newBoundary() })
  const frameBytes = frame.parts.reduce((sum, part) => sum + part.head.length, frame.tail.length)
  expect(frame.lengthBytes).toBe(frameBytes + 5)
})

describe('offset and size', () => {
  it('default to the beginning and the rest', () => {
    expect(sliceOfQuery(undefined)).toBeUndefined()
    expect(sliceOfQuery([['user', 'mary']])).toBeUndefined()
    expect(sliceOfQuery([['offset', '3']])).toEqual({ offset: 3, size: undefined })
    expect(sliceOfQuery([['size', '3']])).toEqual({ offset: 0, size: 3 })
    expect(sliceOfQuery([['size', '0']])).toEqual({ offset: 0, size: undefined })
  })
  it.each(['', '-1', '1.5', '1e3', ' 1', '0x1', 'NaN', '9'.repeat(16)])('%j is not a byte count', (text) => {
    const rejection = expect.objectContaining({ code: 'REQUEST_INVALID' }) as unknown
    expect(() => sliceOfQuery([['offset', text]])).toThrow(rejection)
    expect(() => sliceOfQuery([['size', text]])).toThrow(rejection)
  })
  it('must be entirely within the blob', () => {
    expect(resolveSlice({ offset: 0, size: undefined }, 12)).toEqual({ start: 0, end: 11 })
    expect(resolveSlice({ offset: 11, size: 1 }, 12)).toEqual({ start: 11, end: 11 })
    expect(resolveSlice({ offset: 11, size: 2 }, 12)).toBeUndefined()
    expect(resolveSlice({ offset: 12, size: undefined }, 12)).toBeUndefined()
  })
})
