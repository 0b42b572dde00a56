// How node responses are interpreted, and what is sent. Against node:http; the coordinator's tests use real stores.
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { describe, expect, test } from 'vitest'
import { httpNode, nodeAt } from './listening-node.js'
import { openClient } from './open-client.js'

const version = '0196f0a1b2c30001'
const etag = `"${version}-89abcdef"`
const responded = { ETag: etag, 'X-Backpack-Version': version }

describe('interpreting responses', () => {
  test('a 200 is a blob with its version, size and type', async () => {
    const node = await httpNode((_request, response) => {
      response.setHeader('ETag', etag).setHeader('Content-Type', 'image/png').setHeader('Content-Length', 5)
      response.setHeader('Last-Modified', 'Thu, 01 Jan 1970 00:00:00 GMT').end('hello')
    })
    const client = openClient()
    const blob = {
      version,
      etag,
      sizeBytes: 5,
      contentType: 'image/png',
      lastModified: 'Thu, 01 Jan 1970 00:00:00 GMT',
    }
    expect(await client.head(node, '/a')).toEqual({ outcome: 'found', blob })
    const got = await client.get(node, '/a')
    expect(got).toMatchObject({ outcome: 'found', blob })
    expect(got.outcome === 'found' && (await buffer(got.body)).toString()).toBe('hello')
  })

  test.each([
    { status: 404, headers: {}, result: { outcome: 'missing' } },
    { status: 410, headers: { 'X-Backpack-Version': version }, result: { outcome: 'deleted', version } },
    { status: 410, headers: {}, result: { outcome: 'deleted', version: undefined } },
  ])('a $status of a GET or HEAD is $result.outcome', async ({ status, headers, result }) => {
    const node = await httpNode((_request, response) => response.writeHead(status, headers).end('{}'))
    const client = openClient()
    expect(await client.get(node, '/a')).toEqual(result)
    expect(await client.head(node, '/a')).toEqual(result)
  })

  test.each([
    { status: 201, headers: { ETag: etag }, result: { outcome: 'stored', created: true, version, etag } },
    { status: 204, headers: { ETag: etag }, result: { outcome: 'stored', created: false, version, etag } },
    { status: 409, headers: { 'X-Backpack-Version': version }, result: { outcome: 'older', version } },
    { status: 409, headers: {}, result: { outcome: 'older', version: undefined } },
  ])('a $status of a PUT is $result.outcome', async ({ status, headers, result }) => {
    const node = await httpNode((request, response) => {
      request.resume().on('end', () => response.writeHead(status, headers).end())
    })
    const put = openClient().put(node, '/a', Buffer.from('x'), { sizeBytes: 1, contentType: undefined })
    expect(await put).toEqual(result)
  })

  test.each([
    { status: 204, headers: { 'X-Backpack-Version': version }, result: { outcome: 'deleted', version } },
    { status: 404, headers: {}, result: { outcome: 'missing' } },
    { status: 409, headers: { 'X-Backpack-Version': version }, result: { outcome: 'older', version } },
  ])('a $status of a DELETE is $result.outcome', async ({ status, headers, result }) => {
    const node = await httpNode((_request, response) => response.writeHead(status, headers).end())
    expect(await openClient().delete(node, '/a', version)).toEqual(result)
  })

  test('a 503 means the node is unreachable; any other status is an error with the code of the store', async () => {
    const node = await httpNode((request, response) => {
      const status = Number(request.url?.slice(1))
      response.writeHead(status).end(JSON.stringify({ error: 'The disk is full', code: 'DISK_FULL' }))
    })
    const client = openClient()
    const put = (status: number) =>
      client.put(node, `/${status}`, Buffer.from('x'), { sizeBytes: 1, contentType: undefined })
    await expect(put(503)).rejects.toMatchObject({
      code: 'NODE_AWAY',
      details: { nodeId: '4', status: 503, code: 'DISK_FULL' },
    })
    await expect(put(507)).rejects.toMatchObject({
      code: 'NODE_REFUSED',
      details: { nodeId: '4', status: 507, code: 'DISK_FULL' },
      message: expect.stringContaining('The disk is full') as string,
    })
    await expect(client.get(node, '/503')).rejects.toMatchObject({ code: 'NODE_AWAY' })
    await expect(client.get(node, '/500')).rejects.toMatchObject({ code: 'NODE_REFUSED' })
    await expect(client.delete(node, '/400')).rejects.toMatchObject({ code: 'NODE_REFUSED' })
  })

  test('a redirect is not followed', async () => {
    const requested: (string | undefined)[] = []
    const node = await httpNode((request, response) => {
      requested.push(request.url)
      response.writeHead(302, { Location: '/elsewhere' }).end()
    })
    await expect(openClient().get(node, '/a')).rejects.toMatchObject({ details: { status: 302 } })
    expect(requested).toEqual(['/a'])
  })

  test('a 200 that does not come from a store is an error', async () => {
    const node = await httpNode((_request, response) => response.end('<html>It works!</html>'))
    const client = openClient()
    await expect(client.get(node, '/a')).rejects.toMatchObject({ code: 'NODE_REFUSED' })
    await expect(client.getJson(node, '/-/stats')).rejects.toMatchObject({ code: 'NODE_REFUSED' })
  })
})

describe('what is sent', () => {
  test.each([
    '//a',
    '/a/../b',
    '/a%2Fb',
    '/%2e%2e/x',
    '/a?w=1&h=2',
    '/?',
    '/a#b',
    '/a:b',
    '/%F0%9F%90%88',
    '/a;b=c',
  ])('the target %s arrives unchanged', async (path) => {
    const requested: (string | undefined)[] = []
    const node = await httpNode((request, response) => {
      requested.push(`${request.method} ${request.url}`)
      request.resume()
      response.writeHead(404).end()
    })
    const client = openClient()
    await client.get(node, path)
    await client.head(node, path)
    await client.delete(node, path)
    expect(requested).toEqual([`GET ${path}`, `HEAD ${path}`, `DELETE ${path}`])
  })

  test.each(['a', '', '/a b', '/a\r\nX: y', '/\u00e9', '/\u{1f408}'])(
    'the target %j is rejected and not sent',
    async (path) => {
      const node = await httpNode((_request, response) => response.end())
      const refused = { code: 'NODE_REFUSED', details: { status: 400 } }
      await expect(openClient().get(node, path)).rejects.toMatchObject(refused)
      expect(node.connections()).toBe(0)
    },
  )

  test('a content type that is not a valid header value is rejected', async () => {
    const node = await httpNode((_request, response) => response.end())
    const put = openClient().put(node, '/a', Buffer.from('x'), { sizeBytes: 1, contentType: 'a/b\r\nX: y' })
    await expect(put).rejects.toMatchObject({ code: 'NODE_REFUSED', details: { status: 400 } })
  })

  async function receive(request: IncomingMessage) {
    const { headers } = request
    return { bytes: await buffer(request), headers }
  }

  test.each([
    { what: 'a small Buffer', bytes: Buffer.alloc(1000, 'x'), body: (bytes: Buffer) => bytes },
    { what: 'a large Buffer', bytes: Buffer.alloc(3_000_000, 'x'), body: (bytes: Buffer) => bytes },
    {
      what: 'a stream',
      bytes: Buffer.alloc(3_000_000, 'y'),
      body: (bytes: Buffer) => () => Readable.from([bytes.subarray(0, 1), bytes.subarray(1)]),
    },
  ])('$what is sent with its length, type and version', async ({ bytes, body }) => {
    let received: Awaited<ReturnType<typeof receive>> | undefined
    const node = await httpNode((request, response) => {
      void receive(request).then((all) => {
        received = all
        response.writeHead(201, { ETag: etag }).end()
      })
    })
    const options = { sizeBytes: bytes.length, contentType: 'image/gif', version }
    await openClient().put(node, '/a', body(bytes), options)
    expect(received?.bytes.equals(bytes)).toBe(true)
    expect(received?.headers).toMatchObject({
      'content-length': String(bytes.length),
      'content-type': 'image/gif',
      'x-backpack-version': version,
    })
    expect(received?.headers['transfer-encoding']).toBeUndefined()
  })

  test('connections are reused, also after HEADs and error responses', async () => {
    const node = await httpNode((request, response) => {
      request.resume().on('end', () => {
        response.writeHead(request.method === 'PUT' ? 507 : 404).flushHeaders()
        setTimeout(() => response.end('{}'), 5)
      })
    })
    const client = openClient({ connectionsPerNodeMax: 1 })
    for (let round = 0; round < 5; round++) {
      await client.head(node, '/a')
      await client.get(node, '/a')
      await client.delete(node, '/a')
      const put = client.put(node, '/a', Buffer.from('x'), { sizeBytes: 1, contentType: undefined })
      await expect(put).rejects.toMatchObject({ code: 'NODE_REFUSED' })
    }
    // One of them is for deletes.
    expect(node.connections()).toBe(2)
  })

  // A store has a fast path for photos, which a connection leaves with the first request for anything else.
  test('photos use dedicated connections', async () => {
    const kinds = new Map<unknown, Set<string>>()
    const node = await httpNode((request, response) => {
      const { method = '', url = '', socket } = request
      const kind = url === '/a' && method !== 'DELETE' ? 'photo' : 'other'
      kinds.set(socket, (kinds.get(socket) ?? new Set()).add(kind))
      request.resume().on('end', () => response.writeHead(method === 'PUT' ? 201 : 404, responded).end())
    })
    const client = openClient()
    const put = { sizeBytes: 1, contentType: undefined }
    for (let round = 0; round < 3; round++) {
      await client.getJson(node, '/-/stats').catch(() => undefined)
      await client.put(node, '/a', Buffer.from('a'), put)
      await client.delete(node, '/a')
      await client.head(node, '/a')
    }
    expect([...kinds.values()].map((each) => [...each].join()).sort()).toEqual(['other', 'photo'])
  })

  test('requests beyond the number of connections are queued', async () => {
    const node = await httpNode((_request, response) => setImmediate(() => response.writeHead(404).end()))
    const client = openClient({ connectionsPerNodeMax: 3 })
    const results = await Promise.all(Array.from({ length: 100 }, () => client.get(node, '/a')))
    expect(new Set(results.map(({ outcome }) => outcome))).toEqual(new Set(['missing']))
    expect(node.connections()).toBe(3)
  })

  test('when nothing listens, each of many requests reports it', async () => {
    const node = nodeAt(await freePort(), {})
    const client = openClient({ connectionsPerNodeMax: 2 })
    const requested = await Promise.allSettled(Array.from({ length: 20 }, () => client.get(node, '/a')))
    for (const result of requested) {
      expect(result).toMatchObject({ status: 'rejected', reason: { code: 'NODE_AWAY' } })
    }
  })

  test('a closed client reports the node as unreachable, also for requests in flight', async () => {
    const node = await httpNode(() => undefined)
    const client = openClient()
    const requested = client.get(node, '/a')
    const refused = expect(requested).rejects.toMatchObject({ code: 'NODE_AWAY' })
    while (node.sockets.size === 0) await new Promise(setImmediate)
    await client.close()
    await refused
    await expect(client.get(node, '/a')).rejects.toMatchObject({ code: 'NODE_AWAY' })
    await Promise.all([...node.sockets].map((socket) => once(socket, 'close')))
  })
})
