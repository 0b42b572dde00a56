// A photo stores the headers that its upload sets for readers, and every response returns them, on both paths.
import { Secret, signDaemonRequest } from '@backpack/protocol'
import { describe, expect, test } from 'vitest'
import { headerOf, requestOnce, type RawResponse } from '@backpack/test-cluster/raw-http'
import { httpPaths, runDaemon, type RunningDaemon } from '../helpers/daemon.js'
import { get, patternBytes, put, request } from './corpus-request.js'

/** As they are sent, one character a byte. The last file name ends with the second byte of an à. */
const sent = {
  'Cache-Control': 'public, max-age=86400, immutable',
  'Content-Disposition': `attachment; filename="a \\"b\\" \u00c3\u00a4\u00ff.jpg"; filename*=UTF-8''%e2%82%ac.jpg`,
  'Content-Encoding': 'gzip',
  'Content-Language': 'de, en',
  Expires: '0',
  'x-amz-meta-by': 'voil\u00c3\u00a0',
  'X-Amz-Meta-Empty': '',
} as const
const lines = Object.entries(sent).map(([name, value]) => `${name}: ${value}`)

/** Without the headers that vary per response, and with names in lower case. */
function headersOf({ headers }: RawResponse): Record<string, string> {
  const found = Object.fromEntries(headers.map(([name, value]) => [name.toLowerCase(), value]))
  expect(headers.length, 'each header is there once').toBe(Object.keys(found).length)
  delete found['date']
  return found
}

/** Repeats the request until the blob was read once from the disk and once from the page cache. */
async function read({ port }: RunningDaemon, target: string, method = 'GET'): Promise<RawResponse> {
  await requestOnce(port, request(method, target), { head: method === 'HEAD' })
  return requestOnce(port, request(method, target), { head: method === 'HEAD' })
}

describe.each(httpPaths)('in the $httpPath', ({ fastLane }) => {
  test('every response for a photo returns its headers, byte for byte', async () => {
    const daemon = await runDaemon({ fastLane })
    const stored = await requestOnce(daemon.port, put('/a.svg', 'meow', ...lines))
    expect(stored.status).toBe(201)
    const details = headerOf(stored, 'X-Backpack-Details')
    expect(details).toMatch(/^[0-9a-f]{8}$/)
    const kept = Object.fromEntries(Object.entries(sent).map(([name, value]) => [name.toLowerCase(), value]))
    const expected = {
      ...kept,
      'x-backpack-cache-control': sent['Cache-Control'],
      'x-backpack-details': details,
      'content-type': 'image/svg+xml',
      'x-content-type-options': 'nosniff',
      'content-security-policy': expect.stringContaining('sandbox') as string,
      etag: headerOf(stored, 'ETag'),
    }
    const whole = await read(daemon, '/a.svg')
    expect(headersOf(whole)).toMatchObject({ ...expected, 'content-length': '4' })
    expect(whole).toMatchObject({ status: 200, body: Buffer.from('meow') })
    expect(headersOf(await read(daemon, '/a.svg', 'HEAD'))).toEqual(headersOf(whole))
    const part = await requestOnce(daemon.port, get('/a.svg', 'Range: bytes=1-2'))
    expect(part).toMatchObject({ status: 206, body: Buffer.from('eo') })
    expect(headersOf(part)).toMatchObject({ ...expected, 'content-length': '2' })
    const unchanged = await requestOnce(daemon.port, get('/a.svg', 'If-None-Match: *'))
    expect(unchanged.status).toBe(304)
    const { 'cache-control': cacheControl, expires } = headersOf(unchanged)
    expect({ cacheControl, expires }).toEqual({ cacheControl: sent['Cache-Control'], expires: '0' })
    expect(headersOf(unchanged)).not.toHaveProperty('content-encoding')
  })

  test('so do responses for a large photo, which is sent in chunks', async () => {
    const daemon = await runDaemon({ fastLane })
    const large = patternBytes(2_500_000).toString('latin1')
    expect((await requestOnce(daemon.port, put('/large', large, ...lines))).status).toBe(201)
    for (const range of [[], ['Range: bytes=5-2400000']]) {
      const response = await requestOnce(daemon.port, get('/large', ...range))
      expect(response.status).toBe(range.length === 0 ? 200 : 206)
      for (const [name, value] of Object.entries(sent)) expect(headerOf(response, name)).toBe(value)
    }
  })

  test('responses for a photo without stored headers are unchanged', async () => {
    const daemon = await runDaemon({ fastLane })
    const stored = await requestOnce(daemon.port, put('/a.jpg', 'meow', 'Content-Encoding: identity'))
    expect(Object.keys(headersOf(stored)).sort()).toEqual(
      ['connection', 'content-length', 'etag', 'keep-alive', 'x-backpack-version'].filter(
        (name) => name in headersOf(stored),
      ),
    )
    expect(headersOf(await read(daemon, '/a.jpg'))).toEqual({
      'accept-ranges': 'bytes',
      'cache-control': 'max-age=300',
      connection: 'keep-alive',
      'content-length': '4',
      'content-type': 'image/jpeg',
      etag: headerOf(stored, 'ETag'),
      'keep-alive': 'timeout=72',
      'last-modified': expect.any(String) as string,
      'x-content-type-options': 'nosniff',
    })
  })

  test('a photo with the largest headers is served whole', async () => {
    const daemon = await runDaemon({ fastLane })
    const contentType = `text/html; a=${'b'.repeat(242)}`
    for (const lengthBytes of [495, 496, 2048]) {
      const cacheControl = `max-age=5${' '.repeat(lengthBytes - 10)},`
      const headers = { 'cache-control': cacheControl }
      await daemon.store.put('a', Buffer.from('meow'), { contentType, headers })
      const response = await read(daemon, '/a')
      expect(response.body.toString()).toBe('meow')
      expect(headersOf(response)).toMatchObject({
        'content-type': contentType,
        'cache-control': cacheControl,
        'x-backpack-cache-control': cacheControl,
      })
    }
    const many = Object.fromEntries(
      Array.from({ length: 64 }, (_, at) => [`x-amz-meta-${at}`, 'x'.repeat(110)]),
    )
    await daemon.store.put('many', Buffer.from('meow'), { headers: many })
    expect(headersOf(await read(daemon, '/many'))).toMatchObject(many)
  })

  test.each([
    ['Content-Encoding: gz ip'],
    [`x-amz-meta-a: ${'a'.repeat(9000)}`],
    ['X-Backpack-Expire-After: soon'],
    ['X-Backpack-Expires-At: Sun, 06 Nov 1994 08:49:37 GMT'],
    ['X-Backpack-Expires-At: Sun, 06 Nov 2044 08:49:37 GMT\r\nX-Backpack-Expire-After: 1h'],
  ])('headers that cannot be stored are refused, and nothing is stored: %s', async (line) => {
    const daemon = await runDaemon({ fastLane })
    const response = await requestOnce(daemon.port, put('/a', 'meow', line))
    const { code, error } = JSON.parse(response.body.toString()) as { code: string; error: string }
    expect({ status: response.status, code }).toEqual({ status: 400, code: 'HEADERS_INVALID' })
    expect(error.length).toBeGreaterThan(20)
    expect(await daemon.store.head('a')).toBeUndefined()
  })

  test('the headers that fetch() adds to a conditional request are not stored', async () => {
    const daemon = await runDaemon({ fastLane })
    const headers = { 'If-None-Match': '*' }
    const url = `http://127.0.0.1:${daemon.port}/a`
    expect((await fetch(url, { method: 'PUT', body: 'meow', headers })).status).toBe(201)
    expect((await daemon.store.head('a'))?.headers).toBeUndefined()
  })

  test('a response that required a signature stays private, whatever the stored headers say', async () => {
    const clusterSecret = 'the secret of this cluster'
    const daemon = await runDaemon({ fastLane, clusterSecret, refuseUnsignedReads: true })
    const expiresAtMs = Date.now() + 3_600_000
    await daemon.store.put('a', Buffer.from('meow'), {
      headers: { 'cache-control': 'max-age=60' },
      expiresAtMs,
    })
    const about = { sizeBytes: 0, checksum: undefined, version: undefined, contentType: undefined }
    const signature = signDaemonRequest(new Secret(clusterSecret), { method: 'GET', target: '/a', ...about })
    const response = await requestOnce(
      daemon.port,
      get('/a', `X-Backpack-Protocol: 2\r\nX-Backpack-Signature: ${signature}`),
    )
    expect(headersOf(response)).toMatchObject({
      'cache-control': 'private, no-store',
      'x-backpack-cache-control': 'max-age=60',
      'x-accel-expires': '0',
    })
  })
})

test('both paths give the same response', async () => {
  const { store } = await runDaemon()
  const daemons = [await runDaemon({ store, fastLane: true }), await runDaemon({ store, fastLane: false })]
  const photos = [
    undefined,
    { expires: '0' },
    { 'cache-control': 'no-cache' },
    { 'x-amz-meta-a': 'cache-control: x' },
  ]
  for (const headers of photos) {
    await store.put('a', Buffer.from('meow'), { headers })
    const [fast, other] = await Promise.all(daemons.map((daemon) => read(daemon, '/a')))
    expect(headersOf(fast!)).toEqual(headersOf(other!))
  }
})
