// Every registered header that changes the meaning of a write is supported or rejected, at every listener. No write
// succeeds with a result that the client did not intend.
import { send } from '@backpack/test-cluster/http-request'
import { headerOf, requestOnce } from '@backpack/test-cluster/raw-http'
import { createHash } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { type SmallGateway, smallGateway } from '../gateway/small-gateway.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'

const sharedGateway = sharedFixture(() => smallGateway({ nodesPerShard: [1] }))

const body = 'the whole photo'
const hashOf = (algorithm: string, text = body) => createHash(algorithm).update(text).digest('base64')
const longAgo = 'Sun, 06 Nov 1994 08:49:37 GMT'

const farAhead = 'Sun, 06 Nov 2044 08:49:37 GMT'

type Headers = Readonly<Record<string, string>>

/** Each way to write the blob `a`. A store serves a plain PUT on its fast path, and one with an unusual header through node:http. */
const ways = {
  'store, fast path': (gateway: SmallGateway) => [gateway.node('11').port, '/a', {}] as const,
  store: (gateway: SmallGateway) => [gateway.node('11').port, '/a', { 'X-Odd': '1' }] as const,
  coordinator: ({ port }: SmallGateway) => [port, '/a', {}] as const,
  gateway: ({ gatewayPort }: SmallGateway) => [gatewayPort, '/upload/1/a', {}] as const,
  'gateway that chooses': ({ gatewayPort }: SmallGateway) => [gatewayPort, '/nobucket_upload/a', {}] as const,
}

const refused: readonly (readonly [Headers, number])[] = [
  [{ 'Content-Range': 'bytes 3-5/6' }, 400],
  [{ 'Content-Range': 'bytes 0-14/15' }, 400],
  [{ 'Upload-Offset': '3' }, 400],
  [{ 'Upload-Complete': '?0' }, 400],
  [{ 'Upload-Incomplete': '?1' }, 400],
  [{ 'Content-Encoding': 'aws-chunked' }, 415],
  [{ 'Content-Encoding': 'gzip, aws-chunked' }, 415],
  [{ 'Content-Encoding': 'gz ip' }, 400],
  [{ 'x-amz-meta-a': 'x'.repeat(9000) }, 400],
  [{ 'X-Backpack-Expire-After': 'soon' }, 400],
  [{ 'X-Backpack-Expires-At': longAgo }, 400],
  [{ 'X-Backpack-Expires-At': farAhead, 'X-Backpack-Expire-After': '1h' }, 400],
  [{ 'Content-Transfer-Encoding': 'base64' }, 415],
  [{ 'Content-Type': 'multipart/form-data; boundary=x' }, 415],
  [{ 'Content-Type': 'Multipart/Form-Data; boundary=x' }, 415],
  [{ 'Content-MD5': hashOf('md5', 'another photo') }, 400],
  [{ 'Content-MD5': 'x' }, 400],
  [{ Digest: `SHA-256=${hashOf('sha256', 'another photo')}` }, 400],
  [{ 'Content-Digest': `sha-256=:${hashOf('sha256', 'another photo')}:` }, 400],
  [{ 'Content-Digest': `sha-256=:${hashOf('sha256')}:, sha-512=:${hashOf('sha512', 'another')}:` }, 400],
  [{ 'Content-Digest': 'sha-256=:AAAA:' }, 400],
  [{ 'Repr-Digest': `sha-512=:${hashOf('sha512', 'another photo')}:` }, 400],
  [{ 'Repr-Digest': 'crc32c=:AAAAAA==:' }, 400],
  [{ If: '(<urn:uuid:1>)' }, 400],
  [{ 'If-Schedule-Tag-Match': '"1"' }, 400],
  [{ 'X-HTTP-Method-Override': 'DELETE' }, 400],
]

/** A store can check its own blob. The others would have to query every node, so they reject these conditions. */
const conditions: readonly Headers[] = [
  { 'If-Match': '"another"' },
  { 'If-None-Match': '*' },
  { 'If-Unmodified-Since': longAgo },
]

const taken: readonly Headers[] = [
  {},
  { 'Content-Encoding': 'identity' },
  { 'Content-Transfer-Encoding': 'binary' },
  { 'Upload-Offset': '0', 'Upload-Complete': '?1' },
  { 'Content-MD5': hashOf('md5') },
  { Digest: `md5=${hashOf('md5')},UNIXsum=1` },
  { 'Content-Digest': `sha-256=:${hashOf('sha256')}:` },
  { 'Repr-Digest': `crc32c=:AAAAAA==:, sha-512=:${hashOf('sha512')}:` },
  { 'X-HTTP-Method-Override': 'put' },
  { 'If-Modified-Since': longAgo, 'If-Range': '"x"' },
  { 'Content-Location': '/b', Prefer: 'return=minimal' },
]

/** These are stored with the photo. */
const kept: readonly Headers[] = [
  { 'Content-Encoding': 'gzip' },
  { 'Cache-Control': 'no-store', Expires: longAgo },
  { 'Content-Disposition': 'attachment; filename="\u00c3\u00a4\\".jpg"', 'Content-Language': 'de' },
  { 'x-amz-meta-by': 'me' },
  { 'X-Backpack-Expires-At': farAhead },
]

describe.each(Object.entries(ways))('a write by %s', (way, wayOf) => {
  it('with an unsupported header is rejected, and changes nothing', async () => {
    const gateway = await sharedGateway()
    const [port, target, odd] = wayOf(gateway)
    expect((await send(port, 'PUT', target, { body: 'the old photo' })).status).toBeLessThan(300)
    const isStore = port === gateway.node('11').port
    const all = [...refused, ...conditions.map((each) => [each, isStore ? 412 : 400] as const)]
    for (const [headers, status] of all) {
      const response = await send(port, 'PUT', target, { headers: { ...headers, ...odd }, body })
      expect([headers, response.status]).toEqual([headers, status])
      expect(response.body.length, 'it says why').toBeGreaterThan(20)
    }
    expect((await gateway.node('11').read('a'))?.toString()).toBe('the old photo')
  })

  it('with any other header stores the body', async () => {
    const gateway = await sharedGateway()
    const [port, target, odd] = wayOf(gateway)
    for (const [at, headers] of taken.entries()) {
      const suffix = `${at} ${way}`
      const response = await send(port, 'PUT', target + encodeURIComponent(suffix), {
        headers: { ...headers, ...odd },
        body,
      })
      expect([headers, response.status < 300, response.body.toString()]).toEqual([
        headers,
        true,
        expect.anything(),
      ])
      expect(response.headers['x-backpack-version']).toMatch(/^[0-9a-f]{16}$/)
      expect((await gateway.node('11').read(`a${suffix}`))?.toString()).toBe(body)
    }
  })

  it('stores the photo’s metadata', async () => {
    const gateway = await sharedGateway()
    const [port, target, odd] = wayOf(gateway)
    for (const headers of kept) {
      const response = await send(port, 'PUT', target, { headers: { ...headers, ...odd }, body })
      expect([headers, response.status < 300]).toEqual([headers, true])
      const stored = await send(gateway.node('11').port, 'GET', '/a')
      const lowerCase = Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value])
      expect(stored.headers).toMatchObject(Object.fromEntries(lowerCase))
      expect(stored.body.toString()).toBe(body)
    }
  })
})

it('a name that is not ASCII comes back byte for byte', async () => {
  const gateway = await smallGateway({ nodesPerShard: [1] })
  const disposition = 'attachment; filename="\u00c3\u00a4\u00ff.jpg"; x=\u00c3\u00a0'
  for (const [port, target] of Object.values(ways).map((wayOf) => wayOf(gateway))) {
    const lines = `Host: x\r\nContent-Length: 1\r\nContent-Disposition: ${disposition}`
    expect((await requestOnce(port, `PUT ${target} HTTP/1.1\r\n${lines}\r\n\r\nx`)).status).toBeLessThan(300)
    for (const [readPort, address] of [
      [gateway.node('11').port, '/a'],
      [gateway.port, '/1:a'],
      [gateway.gatewayPort, '/get/1/a'],
    ] as const) {
      const response = await requestOnce(readPort, `GET ${address} HTTP/1.1\r\nHost: x\r\n\r\n`)
      expect([target, address, headerOf(response, 'Content-Disposition')]).toEqual([
        target,
        address,
        disposition,
      ])
    }
  }
})

it.each([
  ['Transfer-Encoding: gzip, chunked', 501],
  ['Trailer: Content-Digest\r\nTransfer-Encoding: chunked', 400],
])('a chunked body with %j is rejected', async (lines, status) => {
  const gateway = await sharedGateway()
  for (const [port, target] of Object.values(ways).map((wayOf) => wayOf(gateway))) {
    const request = `PUT ${target} HTTP/1.1\r\nHost: x\r\n${lines}\r\n\r\n1\r\nx\r\n0\r\n\r\n`
    expect((await requestOnce(port, request)).status, target).toBe(status)
  }
})

it('a digest is compared with a large body too, and with one of unknown length', async () => {
  const gateway = await sharedGateway()
  const large = Buffer.alloc(2_000_000, 'photo')
  const digest = `sha-512=:${createHash('sha512').update(large).digest('base64')}:`
  for (const [port, target] of Object.values(ways).map((wayOf) => wayOf(gateway))) {
    for (const [damaged, isWhole] of [
      [Buffer.concat([large.subarray(1), Buffer.from('x')]), false],
      [large, true],
    ] as const) {
      const headers = { 'Content-Digest': digest }
      const { status } = await send(port, 'PUT', target, { headers, body: damaged })
      expect([target, status < 300, status === 400]).toEqual([target, isWhole, !isWhole])
    }
  }
  const chunked = { 'Content-Digest': digest, 'Transfer-Encoding': 'chunked' }
  expect((await send(gateway.port, 'PUT', '/b', { headers: chunked, body: 'another' })).status).toBe(400)
  expect(await gateway.node('11').read('b')).toBeUndefined()
})

it('a deletion with a condition that cannot be checked deletes nothing', async () => {
  const gateway = await sharedGateway()
  const { port, gatewayPort } = gateway
  const store = gateway.node('11')
  expect((await send(port, 'PUT', '/a', { body })).status).toBe(200)
  for (const headers of [{ 'If-Match': '"another"' }, { 'If-Unmodified-Since': longAgo }]) {
    expect((await send(port, 'DELETE', '/1:a', { headers })).status).toBe(400)
    expect((await send(store.port, 'DELETE', '/a', { headers })).status).toBe(412)
    expect((await send(gatewayPort, 'POST', '/delete/1/a', { headers })).status).toBe(400)
    const keys = JSON.stringify({ keys: ['a'] })
    expect((await send(gatewayPort, 'POST', '/bulk_delete/1', { headers, body: keys })).status).toBe(400)
  }
  expect((await store.read('a'))?.toString()).toBe(body)
})

it('a request may use an absolute URL, as sent to a proxy', async () => {
  const gateway = await smallGateway({ nodesPerShard: [1] })
  const absolute = (target: string) => `http://photos.example:80${target}`
  expect((await send(gateway.port, 'PUT', absolute('/a'), { body })).status).toBe(200)
  for (const [port, target] of [
    [gateway.port, '/1:a'],
    [gateway.gatewayPort, '/get/1/a'],
    [gateway.node('11').port, '/a'],
  ] as const) {
    expect((await send(port, 'GET', absolute(target))).body.toString(), target).toBe(body)
  }
})
