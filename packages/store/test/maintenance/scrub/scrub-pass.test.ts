import { expect, test } from 'vitest'
import { addRead, newSlice, pauseMs } from '../../../src/maintenance/scrub/scrub-pass.js'

const mebibyte = 1024 * 1024
const dayMs = 86_400_000

function slice(reads: number, bytes: number) {
  const read = newSlice(0)
  let isFull = false
  for (let count = 0; count < reads; count++) isFull = addRead(read, bytes)
  return { read, isFull }
}

test('a pass is spread over the time available', () => {
  const { read, isFull } = slice(1, mebibyte)
  expect(isFull).toBe(true)
  expect(pauseMs(read, 0, { bytes: 9 * mebibyte, ms: 10 * dayMs })).toBeCloseTo(dayMs)
  expect(pauseMs(read, dayMs, { bytes: 9 * mebibyte, ms: 9 * dayMs })).toBeCloseTo(0)
  // More was written meanwhile.
  expect(pauseMs(read, dayMs / 2, { bytes: 19 * mebibyte, ms: 9.5 * dayMs })).toBeCloseTo(0)
})

test('the scrub never reads more than 256 MiB in a second, however far behind it is', () => {
  const { read } = slice(1, mebibyte)
  expect(pauseMs(read, 0, { bytes: 1e15, ms: 0 })).toBeCloseTo(1000 / 256)
  expect(pauseMs(read, 100, { bytes: 1e15, ms: 0 })).toBeLessThan(0)
})

test('many small blobs fill a slice, too', () => {
  expect(slice(63, 100).isFull).toBe(false)
  expect(slice(64, 100).isFull).toBe(true)
})
