// Uploads from memory to a node whose responses have a Content-Length. They use a separate code path, with the same results.
import { DeadlineClock, deadlineMs } from '@backpack/test-cluster/deadline-clock'
import { until } from '@backpack/test-cluster/until'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import type { HttpNodeClientOptions } from '../../src/http-node-client.js'
import type { PutNodeOptions } from '../../src/node-client.js'
import { httpNode, socketNode } from '../listening-node.js'
import { openClient } from '../open-client.js'

const version = '0196f0a1b2c30001'
const etag = `"${version}-89abcdef"`
const stored = { outcome: 'stored', created: true, version, etag }
const away = { code: 'NODE_AWAY', details: { nodeId: '4' } }
/** For nodes that close the connection themselves: machine load must not cause a timeout. */
const longMs = 60_000

type Listener = (request: IncomingMessage, response: ServerResponse, body: Buffer) => void

const take: Listener = (_request, response) =>
  response.writeHead(201, { ETag: etag, 'Content-Length': 0 }).end()

/** The node accepts one upload before `listener` takes over. */
async function start(listener: Listener, options: HttpNodeClientOptions = { idleMs: longMs }) {
  let listens: Listener = take
  const node = await httpNode((request, response) => {
    if (listens === listener && request.headers['x-backpack-version'] === undefined) {
      listener(request, response, Buffer.alloc(0))
      return
    }
    buffer(request).then(
      (body) => listens(request, response, body),
      () => undefined,
    )
  })
  const client = openClient(options)
  const put = (body: Buffer = Buffer.from('meow'), more: Partial<PutNodeOptions> = {}) =>
    client.put(node, '/a', body, { sizeBytes: body.length, contentType: 'image/png', version, ...more })
  expect(await put()).toEqual(stored)
  listens = listener
  return { node, put }
}

test.each([0, 20_000, 3_000_000])('%d bytes arrive unchanged, one upload after the other', async (bytes) => {
  const seen: unknown[] = []
  const { node, put } = await start((request, response, body) => {
    const { 'content-length': length, 'content-type': type } = request.headers
    seen.push([request.method, request.url, length, type, body.equals(Buffer.alloc(bytes, 'abc'))])
    take(request, response, body)
  })
  for (let count = 0; count < 3; count++) expect(await put(Buffer.alloc(bytes, 'abc'))).toEqual(stored)
  const one = ['PUT', '/a', String(bytes), 'image/png', true]
  expect(seen).toEqual([one, one, one])
  expect(node.connections()).toBe(2)
})

test.each([
  { status: 204, headers: { ETag: etag }, result: { ...stored, created: false } },
  { status: 409, headers: { 'X-Backpack-Version': version }, result: { outcome: 'older', version } },
])('a $status is $result.outcome', async ({ status, headers, result }) => {
  const { node, put } = await start((_request, response) => {
    response.writeHead(status, status === 204 ? headers : { ...headers, 'Content-Length': 2 })
    response.end(status === 204 ? undefined : '{}')
  })
  for (let count = 0; count < 3; count++) expect(await put()).toEqual(result)
  expect(node.connections()).toBe(2)
})

test('an error response has the code of the store', async () => {
  const text = JSON.stringify({ error: 'The disk is full', code: 'DISK_FULL' })
  let status = 507
  const { put } = await start((_request, response) => {
    response.writeHead(status, { 'Content-Length': text.length }).end(text)
  })
  const details = { nodeId: '4', status, code: 'DISK_FULL' }
  await expect(put()).rejects.toMatchObject({ code: 'NODE_REFUSED', details })
  status = 503
  await expect(put()).rejects.toMatchObject({ code: 'NODE_AWAY', details: { ...details, status } })
})

test('an error response before the end of the body closes the connection, and the next upload gets a new one', async () => {
  const node = await socketNode((socket) => {
    socket.on('data', (bytes: Buffer) => {
      if (bytes.toString('latin1', 0, 4) === 'PUT ')
        socket.write('HTTP/1.1 507 Full\r\nContent-Length: 2\r\n\r\n{}')
    })
  })
  const client = openClient({ idleMs: longMs })
  for (const sizeBytes of [4, 20_000_000, 20_000_000, 4]) {
    const refused = client.put(node, '/a', Buffer.alloc(sizeBytes), { sizeBytes, contentType: undefined })
    await expect(refused).rejects.toMatchObject({ code: 'NODE_REFUSED', details: { status: 507 } })
  }
})

test('no upload fails because the node has closed an idle connection', async () => {
  const { node, put } = await start(take)
  for (let count = 0; count < 3; count++) {
    expect(await put()).toEqual(stored)
    for (const socket of node.sockets) socket.destroy()
  }
  expect(node.connections()).toBe(4)
})

test('a truncated response is a node failure', async () => {
  const { put } = await start((_request, response) => {
    response.writeHead(507, { 'Content-Length': 10 }).write('{', () => response.destroy())
  })
  await expect(put()).rejects.toMatchObject(away)
})

test('a node that stops responding is unreachable, and is not retried', async () => {
  const requested: IncomingMessage[] = []
  const clock = new DeadlineClock()
  const { put } = await start((request) => requested.push(request), { idleMs: deadlineMs })
  const unanswered = put()
  await until(() => requested.length > 0, 'the node has the upload')
  await expect(clock.expire(unanswered)).rejects.toMatchObject(away)
  expect(requested).toHaveLength(1)
  const takesNothing = put(Buffer.alloc(20_000_000), { version: undefined })
  await until(() => requested.length > 1, 'the node has the head of the upload')
  await expect(clock.expire(takesNothing)).rejects.toMatchObject(away)
  // A socket that is not read does not notice that it was closed.
  for (const request of requested) request.on('error', () => undefined).resume()
  await until(() => requested.every(({ socket }) => socket.destroyed), 'the connections have ended')
})

test('an aborted upload rejects with the reason, and the connection is closed', async () => {
  const { node, put } = await start(() => undefined)
  const reason = new Error('the client went away')
  await expect(put(undefined, { signal: AbortSignal.abort(reason) })).rejects.toBe(reason)
  const abort = new AbortController()
  const ended = expect(put(undefined, { signal: abort.signal })).rejects.toBe(reason)
  await until(() => node.connections() === 2, 'the upload is under way')
  abort.abort(reason)
  await ended
  await until(() => node.ended() > 0, 'the connection has ended')
})

test('an invalid header is rejected and not sent', async () => {
  let seen = 0
  const { put } = await start(() => seen++)
  const refused = { code: 'NODE_REFUSED', details: { status: 400 } }
  await expect(put(undefined, { contentType: 'a/b\r\nX: y' })).rejects.toMatchObject(refused)
  await expect(put(undefined, { contentType: 'a/\u{1f408}' })).rejects.toMatchObject(refused)
  expect(seen).toBe(0)
})

test('a node that switches to chunked responses still gets every upload', async () => {
  let seen = 0
  const { put } = await start((_request, response) => {
    seen++
    response.writeHead(201, { ETag: etag }).end()
  })
  for (let count = 0; count < 3; count++) expect(await put()).toEqual(stored)
  // Only the first one was sent twice.
  expect(seen).toBe(4)
})

test('uploads beyond the number of connections are queued', async () => {
  const sockets = new Set<unknown>()
  const { put } = await start(
    (request, response, body) => {
      if (request.method === 'PUT') sockets.add(request.socket)
      setImmediate(() => take(request, response, body))
    },
    { connectionsPerNodeMax: 3 },
  )
  expect(await Promise.all(Array.from({ length: 100 }, () => put()))).toEqual(Array(100).fill(stored))
  // undici has the same number again.
  expect(sockets.size).toBeLessThanOrEqual(6)
})
