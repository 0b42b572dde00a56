// Which requests the fast path still serves itself when authentication is required; observed in the log.
import { Secret, signDaemonRequest } from '@backpack/protocol'
import { pino } from 'pino'
import { expect, onTestFinished, test, vi } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { RawConnection } from '@backpack/test-cluster/raw-http'
import type { DaemonOptions } from '../../../src/index.js'
import { runDaemon, untilDelivered } from '../../helpers/daemon.js'
import { get, put, request } from '../corpus-request.js'

const clusterSecret = 'the secret of this cluster'
const redirectToken = 'the token of redirects'
const secret = new Secret(clusterSecret)
const plain = { version: undefined, contentType: undefined }
/** CRC-32 of `meow`. */
const checksum = '8a106afe'

const version = '0123456789abcdef'

/** Both headers of it. */
const signedPut = (target: string, signed = checksum) => {
  const requested = { method: 'PUT', target, sizeBytes: 4, checksum: signed, ...plain, version }
  return `X-Backpack-Version: ${version}\r\nX-Backpack-Protocol: 2\r\nX-Backpack-Signature: ${signDaemonRequest(secret, requested)}`
}
const attribute = `x-amz-meta-backpack-etag:${checksum} 4a4be40c96ac6314e91d93f38043a634`
const signedWithAttribute = `X-Backpack-Version: ${version}\r\n${attribute}\r\nX-Backpack-Protocol: 2\r\nX-Backpack-Signature: ${signDaemonRequest(
  secret,
  { method: 'PUT', target: '/b', sizeBytes: 4, checksum, ...plain, version, metadata: attribute },
)}`
const unversionedPut = (target: string) => {
  const requested = { method: 'PUT', target, sizeBytes: 4, checksum, ...plain }
  return `X-Backpack-Protocol: 2\r\nX-Backpack-Signature: ${signDaemonRequest(secret, requested)}`
}
const signedRead = (target: string, { method = 'GET', atMs = Date.now() } = {}) => {
  const requested = { method, target, sizeBytes: 0, checksum: undefined, ...plain }
  return `X-Backpack-Protocol: 2\r\nX-Backpack-Signature: ${signDaemonRequest(secret, requested, atMs)}`
}
const signedGet = signedRead('/a')
const object = '/-/b/photos/a'

const listing = '/-/names?prefix=a&format=packed'
const signedListing = `X-Backpack-Protocol: 2\r\nX-Backpack-Signature: ${signDaemonRequest(secret, {
  ...{ method: 'GET', target: listing, sizeBytes: 0, checksum: undefined },
  ...plain,
})}`

/** The path that responded, and the status. */
async function httpPathOf(
  options: Partial<DaemonOptions>,
  bytes: string | readonly string[],
): Promise<string> {
  // The fast path hands a large body over when it takes more than two seconds.
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
  const written: string[] = []
  const log = pino({ level: 'debug' }, { write: (line: string) => void written.push(line) })
  const { port, store } = await runDaemon({ ...options, log })
  for (const name of ['a', 'a?x', object.slice(1)]) {
    await store.put(name, Buffer.from('meow'))
    await store.get(name)
  }
  await store.put('kept', Buffer.from('meow'), { headers: { 'cache-control': 'max-age=5' } })
  await store.put('ending', Buffer.from('meow'), { expiresAtMs: Date.now() + 3_600_000 })
  for (const name of ['kept', 'ending']) await store.get(name)
  const connection = await RawConnection.open(port)
  for (const piece of [bytes].flat()) {
    connection.write(piece)
    await untilDelivered()
  }
  await connection.read({ head: bytes[0]?.startsWith('H') })
  connection.close()
  await until(() => written.some((line) => line.includes('"request"')), 'the request is logged')
  const line = written.find((each) => each.includes('"request"')) ?? '{}'
  const { lane = 'slow', status } = JSON.parse(line) as { lane?: string; status: number }
  return `${lane} ${status}`
}

const large = 'x'.repeat(1024 * 1024)
const inPieces = (request: string) => [request.slice(0, -3), request.slice(-3, -1), request.slice(-1)]

test.each<[string, Partial<DaemonOptions>, string | readonly string[], string]>([
  ['a GET without any option', {}, get('/a'), 'fast 200'],
  ['a GET with a Cache-Control', {}, get('/a', 'Cache-Control: no-cache'), 'fast 200'],
  ['a PUT in pieces', {}, inPieces(put('/b', 'meow')), 'fast 201'],
  ['a PUT of 1 MiB', {}, inPieces(put('/b', large)), 'fast 201'],
  ['a PUT of 2 MiB', {}, inPieces(put('/b', large + large)), 'fast 201'],
  ['a PUT of 17 MiB', {}, inPieces(put('/b', large.repeat(17))), 'slow 201'],
  ['a PUT whose head is in pieces', {}, ['PUT /b HT', put('/b', 'meow').slice(9)], 'slow 201'],
  ['a PUT in pieces with a Cache-Control', {}, inPieces(put('/b', 'meow', 'Cache-Control: a')), 'slow 201'],
  ['a PUT with a Cache-Control', {}, put('/b', 'meow', 'Cache-Control: no-cache'), 'slow 201'],
  ['a GET of a photo with headers', {}, get('/kept'), 'fast 200'],
  ['a GET of a photo that ends', {}, get('/ending'), 'slow 200'],
  ['a GET with a signature that nobody asked for', {}, get('/a', signedGet), 'fast 200'],
  ['a GET of a store with a secret', { clusterSecret }, get('/a'), 'fast 200'],
  ['a signed GET of a store with a secret', { clusterSecret }, get('/a', signedGet), 'fast 200'],
  ['a signed GET of an object', { clusterSecret }, get(object, signedRead(object)), 'fast 200'],
  ['an unsigned GET of an object', { clusterSecret }, get(object), 'slow 403'],
  ['an unsigned GET of an encoded object', { clusterSecret }, get('/%2D%2fb/photos/a'), 'slow 403'],
  ['a GET of an object, signed for another name', { clusterSecret }, get(object, signedGet), 'slow 403'],
  [
    'a GET of an object, signed for HEAD',
    { clusterSecret },
    get(object, signedRead(object, { method: 'HEAD' })),
    'slow 403',
  ],
  [
    'a GET of an object, signed long ago',
    { clusterSecret },
    get(object, signedRead(object, { atMs: Date.now() - 3_600_000 })),
    'slow 403',
  ],
  ['a listing', {}, get(listing), 'fast 200'],
  ['a listing with a bad limit', {}, get(`${listing}&limit=0`), 'fast 400'],
  ['a signed listing', { clusterSecret }, get(listing, signedListing), 'fast 200'],
  ['an unsigned listing', { clusterSecret }, get(listing), 'slow 403'],
  [
    'a listing signed for another query',
    { clusterSecret },
    get(`${listing}&sum=`, signedListing),
    'slow 403',
  ],
  [
    'a listing where reads are refused',
    { redirectToken, refuseUnsignedReads: true },
    get(listing),
    'slow 403',
  ],
  ['a signed PUT', { clusterSecret }, put('/b', 'meow', signedPut('/b')), 'fast 201'],
  ['a signed PUT with an attribute', { clusterSecret }, put('/b', 'meow', signedWithAttribute), 'fast 201'],
  [
    'a PUT with an unsigned attribute',
    { clusterSecret },
    put('/b', 'meow', `${signedPut('/b')}\r\n${attribute}`),
    'slow 403',
  ],
  ['a signed PUT in pieces', { clusterSecret }, inPieces(put('/b', 'meow', signedPut('/b'))), 'fast 201'],
  ['an unsigned PUT in pieces', { clusterSecret }, inPieces(put('/b', 'meow')), 'slow 403'],
  [
    'a PUT of another body in pieces',
    { clusterSecret },
    inPieces(put('/b', 'woof', signedPut('/b'))),
    'slow 400',
  ],
  ['an unsigned PUT', { clusterSecret }, put('/b', 'meow'), 'slow 403'],
  ['a PUT signed for another name', { clusterSecret }, put('/b', 'meow', signedPut('/c')), 'slow 403'],
  ['a PUT of another body', { clusterSecret }, put('/b', 'meow', signedPut('/b', '00000000')), 'slow 400'],
  ['a signed PUT without a version', { clusterSecret }, put('/b', 'meow', unversionedPut('/b')), 'slow 400'],
  ['a signed PUT without a secret', {}, put('/b', 'meow', signedPut('/b')), 'fast 201'],
  ['a GET with a question mark, where there are no links', { clusterSecret }, get('/a?x'), 'fast 200'],
  ['a GET beside links', { redirectToken }, get('/a'), 'fast 200'],
  ['a GET that may be a link', { redirectToken }, get('/a?x'), 'slow 200'],
  ['a HEAD that may be a link', { redirectToken }, request('HEAD', '/a?x'), 'slow 200'],
  ['a PUT beside links', { redirectToken }, put('/b?x', 'meow'), 'fast 201'],
  ['a GET where reads are refused', { clusterSecret, refuseUnsignedReads: true }, get('/a'), 'slow 403'],
  [
    'a HEAD where reads are refused',
    { redirectToken, refuseUnsignedReads: true },
    request('HEAD', '/a'),
    'slow 403',
  ],
  [
    'a signed GET where reads are refused',
    { clusterSecret, refuseUnsignedReads: true },
    get('/a', signedGet),
    'fast 200',
  ],
])('%s', async (_, options, bytes, expected) => {
  expect(await httpPathOf(options, bytes)).toBe(expected)
})

test.each<[string, Record<string, string> | undefined, number]>([
  ['no headers', undefined, 4],
  ['an attribute', { 'x-amz-meta-a': 'b' }, 4],
  ['a Cache-Control', { 'cache-control': 'public, max-age=5', 'x-amz-meta-a': 'b' }, 4],
  ['an Expires', { expires: 'Thu, 01 Jan 2099 00:00:00 GMT' }, 4],
  ['2 MiB', undefined, 2 * large.length],
])('both paths keep a signed read of an object with %s out of caches', async (_, headers, sizeBytes) => {
  const lanes: unknown[] = []
  const write = (line: string) => {
    const { msg, lane = 'slow' } = JSON.parse(line) as { msg: string; lane?: string }
    if (msg === 'request') lanes.push(lane)
  }
  const { port, store } = await runDaemon({ clusterSecret, log: pino({ level: 'debug' }, { write }) })
  await store.put(object.slice(1), Buffer.alloc(sizeBytes), { headers })
  const headersOf = async (more: string) => {
    const connection = await RawConnection.open(port)
    connection.write(get(object, signedRead(object) + more))
    const response = await connection.read()
    connection.close()
    const lines = response?.headers.map(([name, value]) => `${name.toLowerCase()}: ${value}`)
    return lines?.filter((line) => !line.startsWith('date:')).sort()
  }
  const fast = await headersOf('')
  expect(fast).toContain('cache-control: private, no-store')
  expect(fast).toEqual(await headersOf('\r\nX-Unusual: 1'))
  await until(() => lanes.length === 2, 'the requests are logged')
  expect(lanes).toEqual(['fast', 'slow'])
})
