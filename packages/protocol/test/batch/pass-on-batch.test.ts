import { expect, test } from 'vitest'
import { encodeBatch, isIntact, passOnBatch, readBatch, statusesIn } from '../../src/index.js'

const buffers = { take: (bytes: number) => Buffer.alloc(bytes, 'old'), giveBack: () => undefined }

const names = ['a', 'ü', 'c', 'd']
const metadata = Buffer.from('cache-control: max-age=5\r\n')
const photo = { status: 200, version: 5n, expirySeconds: 7, contentType: 'image/png', metadata }
const refused = { status: 500, place: 0, data: Buffer.from('{"code":"BLOB_DAMAGED"}') }

test('the photos of a batch response become a request with their names', () => {
  const response = encodeBatch([
    { ...photo, place: 2, data: Buffer.from('of c') },
    refused,
    { ...photo, place: 1, data: Buffer.from('of ü, and longer than the reason') },
  ])
  const passed = passOnBatch(response.bytes, names, buffers)
  if (typeof passed === 'string') throw new Error(passed)
  expect(passed).toMatchObject({ places: [2, 1], responded: [2, 0, 1] })
  const request = readBatch(Buffer.concat([passed.heads.bytes, passed.data]))
  if (typeof request === 'string') throw new Error(request)
  expect(request.checksum).toBe(passed.heads.checksum)
  expect(request.records.every(isIntact)).toBe(true)
  const expected = { ...photo, status: 0, place: 0 }
  expect(request.records).toMatchObject([
    { ...expected, name: 'c', data: Buffer.from('of c') },
    { ...expected, name: 'ü', data: Buffer.from('of ü, and longer than the reason') },
  ])
})

test('a response that does not match the request is rejected', () => {
  const passOn = (records: Parameters<typeof encodeBatch>[0]) =>
    passOnBatch(encodeBatch(records).bytes, names, buffers)
  expect(passOn([{ ...photo, place: 4 }])).toBe('record 0 does not belong to any requested blob')
  expect(passOn([photo, photo])).toBe('record 1 does not belong to any requested blob')
  expect(passOnBatch(Buffer.alloc(0), names, buffers)).toBe('it does not begin with a batch header')
})

test('the status of each stored photo is found by its position', () => {
  expect(statusesIn(encodeBatch([{ status: 201, place: 1 }, refused]).bytes)).toEqual([500, 201])
})
