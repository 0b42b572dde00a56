// Uploads from memory to a node that says how long its answers are. They take another way than the rest, with the same results.
import { DeadlineClock, deadlineMs } from '@backpack/test-cluster/deadline-clock'
import { until } from '@backpack/test-cluster/until'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import type { HttpNodeClientOptions } from '../src/http-node-client.js'
import type { PutNodeOptions } from '../src/node-client.js'
import { httpNode, socketNode } from './listening-node.js'
import { openClient } from './open-client.js'

const version = '0196f0a1b2c30001'
const etag = `"${version}-89abcdef"`
const stored = { outcome: 'stored', created: true, version, etag }
const away = { code: 'NODE_AWAY', details: { nodeId: '4' } }
/** For nodes that end it themselves: a busy machine is no silence. */
const longMs = 60_000

type Listener = (request: IncomingMessage, response: ServerResponse, body: Buffer) => void

const take: Listener = (_request, response) =>
  response.writeHead(201, { ETag: etag, 'Content-Length': 0 }).end()

/** The node has taken one upload before it does what `listener` says. */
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

test.each([0, 20_000, 3_000_000])('%d bytes arrive as they are, one after the other', async (bytes) => {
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

test('a refusal has the code of the store', async () => {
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

test('a refusal before the end of the body ends the connection, and the next upload gets another one', async () => {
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

test('a connection that the node has closed meanwhile costs no upload', async () => {
  const { node, put } = await start(take)
  for (let count = 0; count < 3; count++) {
    expect(await put()).toEqual(stored)
    for (const socket of node.sockets) socket.destroy()
  }
  expect(node.connections()).toBe(4)
})

test('an answer that breaks off is a failure of the node', async () => {
  const { put } = await start((_request, response) => {
    response.writeHead(507, { 'Content-Length': 10 }).write('{', () => response.destroy())
  })
  await expect(put()).rejects.toMatchObject(away)
})

test('a node that falls silent is away, and is asked once', async () => {
  const asked: IncomingMessage[] = []
  const clock = new DeadlineClock()
  const { put } = await start((request) => asked.push(request), { idleMs: deadlineMs })
  const unanswered = put()
  await until(() => asked.length > 0, 'the node has the upload')
  await expect(clock.expire(unanswered)).rejects.toMatchObject(away)
  expect(asked).toHaveLength(1)
  const takesNothing = put(Buffer.alloc(20_000_000), { version: undefined })
  await until(() => asked.length > 1, 'the node has the head of the upload')
  await expect(clock.expire(takesNothing)).rejects.toMatchObject(away)
  // A socket that is not read does not notice its end.
  for (const request of asked) request.on('error', () => undefined).resume()
  await until(() => asked.every(({ socket }) => socket.destroyed), 'the connections have ended')
})

test('whoever gives up gets the reason, and the connection ends', async () => {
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

test('a header that is none is refused, and not sent', async () => {
  let seen = 0
  const { put } = await start(() => seen++)
  const refused = { code: 'NODE_REFUSED', details: { status: 400 } }
  await expect(put(undefined, { contentType: 'a/b\r\nX: y' })).rejects.toMatchObject(refused)
  await expect(put(undefined, { contentType: 'a/\u{1f408}' })).rejects.toMatchObject(refused)
  expect(seen).toBe(0)
})

test('a node that begins to answer in chunks still gets every upload', async () => {
  let seen = 0
  const { put } = await start((_request, response) => {
    seen++
    response.writeHead(201, { ETag: etag }).end()
  })
  for (let count = 0; count < 3; count++) expect(await put()).toEqual(stored)
  // Only the first one came twice.
  expect(seen).toBe(4)
})

test('more uploads than connections wait for their turn', async () => {
  const sockets = new Set<unknown>()
  const { put } = await start(
    (request, response, body) => {
      if (request.method === 'PUT') sockets.add(request.socket)
      setImmediate(() => take(request, response, body))
    },
    { connectionsPerNodeMax: 3 },
  )
  expect(await Promise.all(Array.from({ length: 100 }, () => put()))).toEqual(Array(100).fill(stored))
  // As many again are those of undici.
  expect(sockets.size).toBeLessThanOrEqual(6)
})
