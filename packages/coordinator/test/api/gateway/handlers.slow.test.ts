// Each handler's success path, and the requests it rejects as Backrunner did; keys of every kind.
import { pathOfName } from '@backpack/protocol'
import { describe, expect, test } from 'vitest'
import { requestOnce } from '@backpack/test-cluster/raw-http'
import { jsonOf, send } from '@backpack/test-cluster/http-request'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { namesIn } from './names-in.js'
import { aclLine, authorizationOf, type SmallGateway, smallGateway } from './small-gateway.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'

interface UploadResponse {
  readonly bucket: string
  readonly key: string
  readonly reply: {
    readonly info: readonly Readonly<Record<string, unknown>>[]
    readonly 'success-groups': readonly number[]
    readonly 'error-groups': readonly number[]
  }
}

/** Tests leave both without blobs. */
const redirectingGateway = sharedFixture(() =>
  smallGateway({
    nodesPerShard: [1],
    proxy: { 'redirect-port': 'node', 'redirect-token': 'of the redirects' },
  }),
)

const emptyGateway = sharedFixture(() => smallGateway({ nodesPerShard: [1] }))

function upload({ gatewayPort }: SmallGateway, target: string, body: Buffer | string = 'meow') {
  return send(gatewayPort, 'POST', target, { body })
}

describe('an upload', () => {
  test.each(['POST', 'PUT'])('by %s to a bucket returns the location of the blob', async (method) => {
    const gateway = await smallGateway({ nodesPerShard: [2, 1], options: { copies: 2 } })
    const headers = { 'Content-Type': 'image/webp' }
    const response = await send(gateway.gatewayPort, method, '/upload/1/cat.jpg', { body: 'meow', headers })
    expect([response.status, response.headers['x-backpack-copies']]).toEqual([200, '2'])
    const { bucket, key, reply } = jsonOf<UploadResponse>(response)
    expect([bucket, key, [...reply['success-groups']].sort(), reply['error-groups']]).toEqual([
      '1',
      'cat.jpg',
      [11, 12],
      [],
    ])
    expect(reply.info[0]).toMatchObject({ backend: 0, size: 4, filename: '/cat.jpg', error: null })
    for (const id of ['11', '12']) {
      const stored = await gateway.node(id).store.get('cat.jpg')
      expect([stored?.data.toString(), stored?.info.contentType]).toEqual(['meow', 'image/webp'])
    }
    expect(await namesIn(gateway, '21')).toEqual([])
  })

  test('without a bucket goes to one that accepts it', async () => {
    const gateway = await smallGateway({ nodesPerShard: [1, 1] })
    const response = await upload(gateway, '/nobucket_upload/folder/cat.jpg')
    const { bucket, key } = jsonOf<UploadResponse>(response)
    expect([response.status, key]).toEqual([200, 'folder/cat.jpg'])
    expect(await namesIn(gateway, `${bucket}1`)).toEqual(['folder/cat.jpg'])
  })

  test('without a bucket never goes where its user may not write', async () => {
    const acl = (user: string) => [aclLine(user, 'write'), aclLine(user === 'wendy' ? 'walter' : 'wendy')]
    const gateway = await smallGateway({
      nodesPerShard: [1, 1, 1],
      acls: { 1: acl('wendy'), 2: acl('walter'), 3: acl('walter') },
    })
    const chosen = new Set<string>()
    for (let at = 0; at < 20; at++) {
      const path = `/nobucket_upload/${at}`
      const headers = { Authorization: authorizationOf({ user: 'wendy', method: 'POST', path }) }
      const response = await send(gateway.gatewayPort, 'POST', path, { body: 'meow', headers })
      expect(response.status).toBe(200)
      chosen.add(jsonOf<UploadResponse>(response).bucket)
    }
    expect([...chosen]).toEqual(['1'])
    expect([await namesIn(gateway, '21'), await namesIn(gateway, '31')]).toEqual([[], []])
  })

  test('of a large body is stored unchanged', async () => {
    const gateway = await smallGateway({ nodesPerShard: [1] })
    const bytes = patternBytes(1_100_001)
    expect((await upload(gateway, '/upload/1/large', bytes)).status).toBe(200)
    expect((await gateway.node('11').read('large'))?.equals(bytes)).toBe(true)
  })

  test.each<[string, number, string, Record<string, string>?]>([
    ['without a bucket', 400, '/upload'],
    ['with only a slash', 400, '/upload/'],
    ['without a key', 400, '/upload/1'],
    ['with an empty key', 400, '/upload/1/'],
    ['with an empty bucket name', 400, '/upload//cat.jpg'],
    ['to an unknown bucket', 400, '/upload/9/cat.jpg'],
    ['to any bucket without a key', 400, '/nobucket_upload'],
    ['to any bucket with an empty key', 400, '/nobucket_upload/'],
    ['with a range', 400, '/upload/1/cat.jpg', { Range: 'bytes=10-' }],
    ['to any bucket with a range', 400, '/nobucket_upload/cat.jpg', { Range: 'bytes=0-' }],
    ['with an offset', 400, '/upload/1/cat.jpg?offset=10'],
    ['with If-None-Match', 400, '/upload/1/cat.jpg', { 'If-None-Match': '*' }],
    ['with If-Match', 400, '/upload/1/cat.jpg', { 'If-Match': '"x"' }],
    ['with a key of 1,025 bytes', 414, `/upload/1/${'k'.repeat(1_025)}`],
    ['with a NUL in its key', 400, '/upload/1/a%00b'],
    ['with a key that is not UTF-8', 400, '/upload/1/%ff'],
  ])('%s gets %i, and stores nothing', async (_case, status, target, headers = {}) => {
    const gateway = await emptyGateway()
    expect((await send(gateway.gatewayPort, 'POST', target, { headers, body: 'meow' })).status).toBe(status)
    expect(await namesIn(gateway, '11')).toEqual([])
  })

  test.each([
    ['without a body', '\r\n'],
    ['with a chunked body', 'Transfer-Encoding: chunked\r\n\r\n4\r\nmeow\r\n0\r\n\r\n'],
  ])('%s and no Content-Length gets 400, and stores nothing', async (_case, rest) => {
    const gateway = await emptyGateway()
    const request = `PUT /upload/1/cat.jpg HTTP/1.1\r\nHost: a\r\n${rest}`
    expect((await requestOnce(gateway.gatewayPort, request)).status).toBe(400)
    expect(await namesIn(gateway, '11')).toEqual([])
  })

  test('that no node accepts gets 503 with a plain message', async () => {
    const gateway = await smallGateway({ nodesPerShard: [1] })
    await gateway.node('11').stop()
    const response = await upload(gateway, '/upload/1/cat.jpg')
    expect([response.status, response.headers['content-type']]).toEqual([503, 'text/plain; charset=utf-8'])
    expect(response.headers['retry-after']).toBeDefined()
    expect((await upload(gateway, '/nobucket_upload/cat.jpg')).status).toBe(503)
  })
})

describe('a key', () => {
  test.each([
    ['a/b/c.jpg', 'a/b/c.jpg'],
    ['a%2Fb', 'a/b'],
    ['a%252Fb', 'a%2Fb'],
    ['100%25', '100%'],
    ['100%2525', '100%25'],
    ['what%3Fx=1', 'what?x=1'],
    ['a%23b', 'a#b'],
    ['a+b', 'a+b'],
    ['a%2Bb', 'a+b'],
    ['a b'.replace(' ', '%20'), 'a b'],
    ['//a//b//', '//a//b//'],
    ['a/../b', 'a/../b'],
    ['%2e%2e/b', '../b'],
    ['caf%C3%A9', 'caf\u00e9'],
    ['%F0%9F%90%88.jpg', '\u{1f408}.jpg'],
    ["a;b=c,d:e@f&g=h!$'()*~", "a;b=c,d:e@f&g=h!$'()*~"],
    ['a?x=1', 'a'],
  ])('%s is decoded once, to %s, wherever it is used', async (written, name) => {
    const gateway = await redirectingGateway()
    const { gatewayPort: port } = gateway
    const uploaded = await upload(gateway, `/upload/1/${written}`)
    expect([uploaded.status, jsonOf<UploadResponse>(uploaded).key]).toEqual([200, name])
    expect(await namesIn(gateway, '11')).toEqual([name])
    const fetched = await send(port, 'GET', `/get/1/${written}`)
    expect([fetched.status, fetched.body.toString()]).toEqual([200, 'meow'])
    expect((await send(port, 'HEAD', `/get/1/${written}`)).headers['content-length']).toBe('4')
    const looked = await send(port, 'GET', `/lookup/1/${written}`)
    expect(jsonOf<UploadResponse['reply']>(looked)['success-groups']).toEqual([11])
    const { status, headers } = await send(port, 'GET', `/redirect/1/${written}`)
    const [location] = (headers.location ?? '').split('?')
    // Whoever follows a link resolves `..` in it.
    const followable = !name.split('/').includes('..')
    const expected = followable ? [302, gateway.node('11').url + pathOfName(name)] : [400, '']
    expect([status, location]).toEqual(expected)
    expect((await send(port, 'POST', `/delete/1/${written}`)).status).toBe(200)
    expect(await namesIn(gateway, '11')).toEqual([])
  })

  test('that is reserved by the stores is rejected', async () => {
    const gateway = await emptyGateway()
    for (const key of ['stats', '-/live', '-/x', '%2d/live']) {
      expect((await upload(gateway, `/upload/1/${key}`)).status).toBe(400)
      expect((await send(gateway.gatewayPort, 'GET', `/get/1/${key}`)).status).toBe(400)
      expect((await send(gateway.gatewayPort, 'POST', `/delete/1/${key}`)).status).toBe(400)
    }
  })
})

describe('the read handlers', () => {
  test.each(['get', 'lookup', 'redirect', 'delete'])('/%s rejects an incomplete path', async (handler) => {
    const gateway = await emptyGateway()
    const method = handler === 'delete' ? 'POST' : 'GET'
    const status = async (target: string) => (await send(gateway.gatewayPort, method, target)).status
    for (const target of ['', '/', '/1', '/1/', '//x', '/9/x', '/1/%ff']) {
      expect([target, await status(`/${handler}${target}`)]).toEqual([target, 400])
    }
  })

  test('respond to a bad range with 416 on /get and 400 on /redirect', async () => {
    const gateway = await smallGateway({
      nodesPerShard: [1],
      proxy: { 'redirect-port': 'node', 'redirect-token': 'of the redirects' },
    })
    await upload(gateway, '/upload/1/a')
    const headers = { Range: 'bytes=100-' }
    expect((await send(gateway.gatewayPort, 'GET', '/get/1/a', { headers })).status).toBe(416)
    expect((await send(gateway.gatewayPort, 'GET', '/redirect/1/a', { headers })).status).toBe(400)
  })

  test('respond with 404 for a missing blob', async () => {
    const gateway = await redirectingGateway()
    for (const handler of ['get', 'lookup', 'redirect']) {
      const response = await send(gateway.gatewayPort, 'GET', `/${handler}/1/nothing`)
      expect([response.status, response.headers['content-type']]).toEqual([404, 'text/plain; charset=utf-8'])
    }
    expect((await send(gateway.gatewayPort, 'POST', '/delete/1/nothing')).status).toBe(404)
  })
})

test('/ping responds, and configured headers are on every response, errors included', async () => {
  const gateway = await smallGateway({ nodesPerShard: [1], proxy: { headers: { 'X-Everywhere': 'yes' } } })
  const { gatewayPort: port } = gateway
  expect((await send(port, 'GET', '/ping')).status).toBe(200)
  expect((await send(port, 'GET', '/ping/')).status).toBe(200)
  await upload(gateway, '/upload/1/a')
  for (const [method, target] of [
    ['GET', '/ping/'],
    ['GET', '/get/1/a'],
    ['HEAD', '/get/1/a'],
    ['GET', '/get/1/nothing'],
    ['GET', '/get/9/a'],
    ['GET', '/nothing'],
    ['POST', '/get/1/a'],
    ['GET', '/stat/'],
  ] as const) {
    const { headers } = await send(port, method, target)
    expect([method, target, headers['x-everywhere']]).toEqual([method, target, 'yes'])
  }
  for (const [bytes, status] of [
    ['garbage\r\n\r\n', 400],
    ['GET / HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n', 400],
    ['GET /ping/ HTTP/1.1\r\nHost: a\r\nExpect: wonders\r\n\r\n', 417],
  ] as const) {
    const response = await requestOnce(port, bytes)
    expect([bytes, response.status, response.headers]).toEqual([
      bytes,
      status,
      expect.arrayContaining([['X-Everywhere', 'yes']]),
    ])
  }
})
