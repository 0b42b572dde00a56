// The metadata of an upload: stored headers and expiry.
import { expect, it } from 'vitest'
import { metadataOfUpload, headersOfMetadata, headersToStore } from '../../src/index.js'

const nowMs = Date.parse('2030-01-01T00:00:00.400Z')
const metadataOf = (headers: Record<string, string>, { isCopy = false } = {}) =>
  metadataOfUpload(headers, { nowMs, isCopy })
const invalid = expect.objectContaining({ code: 'HEADERS_INVALID' }) as unknown

it('finds nothing in an ordinary upload', () => {
  expect(metadataOf({ host: 'x', 'content-type': 'image/jpeg', 'content-length': '5' })).toBeUndefined()
  expect(metadataOf({ 'content-encoding': 'identity', 'cache-control': ' ' })).toBeUndefined()
  expect(headersOfMetadata(undefined)).toEqual({})
})

it.each([
  ['cache-control', 'public, max-age=60'],
  ['content-disposition', `attachment; filename="a \\"b\\".jpg"; filename*=UTF-8''%e2%82%ac.jpg`],
  ['content-disposition', 'attachment; filename=voil\u00c3\u00a0'],
  ['content-encoding', 'gzip,br'],
  ['content-language', 'de, en'],
  ['expires', '0'],
  ['x-amz-meta-by', ''],
])('keeps %s: %s as it is', (name, value) => {
  expect(metadataOf({ host: 'x', [name]: value })).toEqual({
    headers: { [name]: value },
    expiresAtMs: undefined,
  })
})

it('normalises whitespace, the case of names and the identity encoding', () => {
  expect(headersToStore({ 'Cache-Control': '\t no-cache ' })).toEqual({ 'cache-control': 'no-cache' })
  expect(headersToStore({ 'content-encoding': 'gzip, Identity,' })).toEqual({ 'content-encoding': 'gzip' })
})

it('does not store the no-cache that fetch() sends together with Pragma', () => {
  expect(metadataOf({ pragma: 'no-cache', 'cache-control': 'no-cache' })).toBeUndefined()
  expect(metadataOf({ 'cache-control': 'no-cache' })?.headers).toEqual({ 'cache-control': 'no-cache' })
})

it.each([
  ['30s', '2030-01-01T00:00:31Z'],
  ['10m', '2030-01-01T00:10:01Z'],
  ['24h', '2030-01-02T00:00:01Z'],
  ['7d', '2030-01-08T00:00:01Z'],
])('makes a time of %s, which is passed on', (after, time) => {
  const metadata = metadataOf({ 'x-backpack-expire-after': after })
  expect(metadata).toEqual({ headers: undefined, expiresAtMs: Date.parse(time) })
  const passedOn = headersOfMetadata(metadata)
  expect(passedOn).toEqual({ 'X-Backpack-Expires-At': new Date(time).toUTCString() })
  expect(metadataOf({ 'x-backpack-expires-at': passedOn['X-Backpack-Expires-At']! })).toEqual(metadata)
})

it.each([
  [{ 'content-encoding': 'gz ip' }],
  [{ 'content-encoding': 'gzip; q=1' }],
  [{ 'x-amz-meta-a': 'x'.repeat(5000), 'x-amz-meta-b': 'x'.repeat(5000) }],
  [{ 'content-language': 'x'.repeat(3000) }],
  [Object.fromEntries(Array.from({ length: 65 }, (_, at) => [`x-amz-meta-${at}`, 'x']))],
  [{ 'x-backpack-expire-after': '1h', 'x-backpack-expires-at': 'Sun, 06 Nov 2044 08:49:37 GMT' }],
  [{ 'x-backpack-expire-after': '1 hour' }],
  [{ 'x-backpack-expire-after': '0s' }],
  [{ 'x-backpack-expire-after': '-5m' }],
  [{ 'x-backpack-expire-after': '99999d' }],
  [{ 'x-backpack-expires-at': '2044-11-06' }],
  [{ 'x-backpack-expires-at': 'Sun, 06 Nov 1994 08:49:37 GMT' }],
  [{ 'x-backpack-expires-at': '' }],
])('refuses what cannot be kept: %j', (headers) => {
  expect(() => metadataOf(headers as Record<string, string>)).toThrow(invalid)
})

it('takes a copy that comes after the end of its photo', () => {
  const at = 'Sun, 06 Nov 1994 08:49:37 GMT'
  expect(metadataOf({ 'x-backpack-expires-at': at }, { isCopy: true })?.expiresAtMs).toBe(Date.parse(at))
})

it('refuses unknown, repeated and unsendable headers from a caller of the library', () => {
  expect(() => headersToStore({ 'x-other': 'a' })).toThrow(invalid)
  expect(() => headersToStore({ Expires: 'a', expires: 'b' })).toThrow(invalid)
  expect(() => headersToStore({ 'content-disposition': 'attachment; filename="€"' })).toThrow(invalid)
  expect(() => headersToStore({ 'cache-control': 'a\r\nx: y' })).toThrow(invalid)
  expect(() => headersToStore({ 'x-amz-meta-a': 5 as unknown as string })).toThrow(invalid)
})
