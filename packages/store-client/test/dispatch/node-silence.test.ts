// Nodes that stall midway, slow sources, and aborted requests.
import { DeadlineClock, deadlineMs } from '@backpack/test-cluster/deadline-clock'
import { until } from '@backpack/test-cluster/until'
import dns from 'node:dns'
import { once } from 'node:events'
import type { ServerResponse } from 'node:http'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { StoreRequests } from '../../src/dispatch/store-requests.js'
import type { HttpNodeClient } from '../../src/http-node-client.js'
import { httpNode, socketNode } from '../listening-node.js'
import { openClient } from '../open-client.js'

/** For nodes that never respond. */
const idleMs = 50
/** For nodes that send something first or close the connection themselves: machine load must not cause a timeout. */
const longMs = 60_000
const etag = '"0196f0a1b2c30001-89abcdef"'
const away = { code: 'NODE_AWAY', details: { nodeId: '4' } }
const head = (bytes: number) => `HTTP/1.1 200 OK\r\nETag: ${etag}\r\nContent-Length: ${bytes}\r\n\r\n`

async function bodyOf(client: HttpNodeClient, node: Parameters<HttpNodeClient['get']>[0]): Promise<Readable> {
  const got = await client.get(node, '/a')
  if (got.outcome !== 'found') throw new Error(got.outcome)
  return got.body
}

/** Yields a chunk whenever `next` resolves, then ends. */
function pieces(count: number, bytes: number, next: () => Promise<unknown>): Readable {
  return Readable.from(
    (async function* () {
      for (let piece = 0; piece < count; piece++) {
        await next()
        yield Buffer.alloc(bytes, 'x')
      }
    })(),
  )
}

describe('a node that', () => {
  test('accepts and never responds is unreachable, for every kind of request', async () => {
    const clock = new DeadlineClock()
    let requests = 0
    const node = await socketNode((socket) => socket.once('data', () => requests++))
    const client = openClient({ idleMs: deadlineMs })
    const options = { sizeBytes: 1, contentType: undefined }
    for (const send of [
      () => client.get(node, '/a'),
      () => client.head(node, '/a'),
      () => client.delete(node, '/a'),
      () => client.put(node, '/a', Buffer.from('x'), options),
      () => client.put(node, '/a', () => Readable.from([Buffer.from('x')]), options),
      () => client.getJson(node, '/-/stats'),
    ]) {
      const before = requests
      const sent: Promise<unknown> = send()
      await until(() => requests > before, 'the node has the request')
      await expect(clock.expire(sent)).rejects.toMatchObject(away)
    }
    await until(() => node.ended() >= 6, 'the connections are ended')
  })

  test('never responds delays requests queued for its one connection no longer than the first', async () => {
    const node = await socketNode((socket) => socket.resume())
    const client = openClient({ idleMs, connectionsPerNodeMax: 1 })
    const requested = await Promise.allSettled(Array.from({ length: 10 }, () => client.get(node, '/a')))
    for (const result of requested) expect(result).toMatchObject({ status: 'rejected', reason: away })
  })

  test('works through many requests gets more time, until it stops responding to all of them', async () => {
    const clock = new DeadlineClock()
    const waiting: ServerResponse[] = []
    const node = await httpNode((_request, response) => waiting.push(response))
    const client = openClient({ idleMs: deadlineMs, connectionsPerNodeMax: 150 })
    let [served, failed] = [0, 0]
    for (let count = 0; count < 150; count++)
      client.head(node, '/a').then(
        () => served++,
        () => failed++,
      )
    await until(() => waiting.length === 150, 'the node has the requests')
    await clock.advance(0.9 * deadlineMs)
    waiting[0]?.writeHead(404).end()
    await until(() => served === 1, 'one is served')
    await clock.advance(0.1 * deadlineMs)
    expect(failed).toBe(0)
    await clock.advance(deadlineMs)
    expect(failed).toBe(149)
  })

  test('leaves many requests waiting, and responds only to new ones, gets no more time', async () => {
    const clock = new DeadlineClock()
    let stuck = 0
    const node = await httpNode((request, response) =>
      request.url === '/in-memory' ? response.writeHead(404).end() : stuck++,
    )
    const client = openClient({ idleMs: deadlineMs, connectionsPerNodeMax: 151 })
    let failed = 0
    for (let count = 0; count < 150; count++) client.head(node, '/a').catch(() => failed++)
    await until(() => stuck === 150, 'the node has the requests')
    await clock.advance(0.9 * deadlineMs)
    await client.head(node, '/in-memory')
    await clock.advance(0.1 * deadlineMs)
    expect(failed).toBe(150)
  })

  test('resets the connection is unreachable', async () => {
    const node = await socketNode((socket) => socket.once('data', () => socket.resetAndDestroy()))
    await expect(openClient({ idleMs: longMs }).get(node, '/a')).rejects.toMatchObject(away)
  })

  test('responds with something other than HTTP is unreachable', async () => {
    const node = await socketNode((socket) => socket.end('SSH-2.0-OpenSSH_9.2\r\n'))
    await expect(openClient({ idleMs: longMs }).get(node, '/a')).rejects.toMatchObject(away)
  })

  test('stops in the middle of a body fails the stream', async () => {
    const node = await socketNode((socket) => socket.once('data', () => socket.write(`${head(100)}half`)))
    const clock = new DeadlineClock()
    const body = await bodyOf(openClient({ idleMs: deadlineMs }), node)
    await expect(clock.expire(buffer(body))).rejects.toMatchObject(away)
  })

  test.each([
    { how: 'resets', end: 'resetAndDestroy' as const },
    { how: 'closes', end: 'destroySoon' as const },
  ])('$how the connection in the middle of a body fails the stream', async ({ end }) => {
    const node = await socketNode((socket) => {
      socket.once('data', () => socket.write(`${head(100)}half`, () => socket[end]()))
    })
    const body = await bodyOf(openClient({ idleMs: longMs }), node)
    await expect(buffer(body)).rejects.toMatchObject(away)
  })

  test('fails before its body is read does not crash the process', async () => {
    const node = await socketNode((socket) => {
      socket.once('data', () =>
        socket.write(`${head(100)}half`, () => setTimeout(() => socket.destroy(), 20)),
      )
    })
    const body = await bodyOf(openClient({ idleMs: longMs }), node)
    await until(() => body.destroyed, 'the stream has failed')
    await expect(buffer(body)).rejects.toThrow()
  })

  test('sends slowly but steadily does not time out', async () => {
    const clock = new DeadlineClock()
    const node = await socketNode((socket) => socket.once('data', () => socket.write(`${head(10)}x`)))
    let received = 0
    for await (const piece of await bodyOf(openClient({ idleMs: deadlineMs }), node)) {
      received += (piece as Buffer).length
      await clock.advance(deadlineMs * 0.75)
      if (received < 10) for (const socket of node.sockets) socket.write('x')
    }
    expect(received).toBe(10)
  })

  test('is faster than its reader is not blamed for the delay', async () => {
    const bytes = 4_000_000
    const node = await httpNode((_request, response) => {
      response.writeHead(200, { ETag: etag, 'Content-Length': bytes }).end(Buffer.alloc(bytes))
    })
    const clock = new DeadlineClock()
    const body = await bodyOf(openClient({ idleMs: deadlineMs }), node)
    await until(() => body.readableLength >= body.readableHighWaterMark, 'the body waits for its reader')
    await clock.advance(2 * deadlineMs)
    expect((await buffer(body)).length).toBe(bytes)
  })
})

test('data that a node sent while this process was busy counts', async () => {
  let sendRest: () => void = () => undefined
  const node = await httpNode((_request, response) => {
    response.writeHead(200, { ETag: etag, 'Content-Length': 10 }).write('hello')
    sendRest = () => response.end('world')
  })
  const clock = new DeadlineClock()
  const body = await bodyOf(openClient({ idleMs: deadlineMs }), node)
  const read = buffer(body)
  // From here on, this runs in the timers phase, as a real deadline does: the socket is read next.
  await delay(1)
  expect(clock.pending).toBe(1)
  sendRest()
  await clock.advance(deadlineMs)
  expect((await read).toString()).toBe('helloworld')
})

test('a pause of this process before it has connected is not the silence of the node', async () => {
  const node = await httpNode((_request, response) => response.end('{}'))
  const limitMs = 3_000
  const { lookup } = dns
  const lookUpAfterPause = (_host: string, options: dns.LookupOptions, done: () => void) =>
    void setImmediate(() => {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, limitMs)
      setTimeout(() => lookup('127.0.0.1', options, done), 20)
    })
  using _ = vi.spyOn(dns, 'lookup').mockImplementationOnce(lookUpAfterPause as never)
  const requests = new StoreRequests({
    connectionsPerNodeMax: 1,
    connectMs: limitMs,
    silenceMsMax: limitMs,
    diskWatch: () => undefined,
  })
  onTestFinished(() => requests.close())
  const named = { id: node.id, url: node.url.replace('127.0.0.1', 'localhost') }
  const request = { method: 'GET', path: '/-/live', headers: {}, mayRepeat: 'freely' } as const
  expect((await requests.requestWhole(named, request, 100)).status).toBe(200)
})

describe('a body to send', () => {
  const sizeBytes = 20_000_000

  test('that the node does not read fails, and its source ends', async () => {
    const node = await socketNode((socket) => socket.once('data', () => socket.pause()))
    const clock = new DeadlineClock()
    const client = openClient({ idleMs: deadlineMs })
    const options = { sizeBytes, contentType: undefined }
    const source = pieces(20, sizeBytes / 20, async () => undefined)
    for (const body of [() => source, Buffer.alloc(sizeBytes)]) {
      const known = new Set(node.sockets)
      const put = client.put(node, '/a', body, options)
      const hasBegun = () => [...node.sockets].some((socket) => !known.has(socket) && socket.bytesRead > 0)
      await until(hasBegun, 'the upload has begun')
      await expect(clock.expire(put)).rejects.toMatchObject(away)
    }
    await until(() => source.destroyed, 'the source has ended')
  })

  test('whose source is slow is not the fault of the node', async () => {
    const node = await httpNode((request, response) => {
      request.resume().on('end', () => response.writeHead(201, { ETag: etag }).end())
    })
    const clock = new DeadlineClock()
    const pause = async () => {
      await until(() => clock.pending === 0, 'no deadline runs while the source is awaited')
      await clock.advance(2 * deadlineMs)
    }
    const source = () => pieces(2, 10, pause)
    const client = openClient({ idleMs: deadlineMs })
    const put = client.put(node, '/a', source, { sizeBytes: 20, contentType: undefined })
    expect(await put).toMatchObject({ outcome: 'stored', created: true })
  })

  test('whose source fails throws the error of the source', async () => {
    const node = await socketNode((socket) => socket.resume())
    const failure = new Error('no such spool file')
    const source = () => pieces(3, 10, () => Promise.reject(failure))
    const put = openClient({ idleMs: longMs }).put(node, '/a', source, {
      sizeBytes: 30,
      contentType: undefined,
    })
    await expect(put).rejects.toBe(failure)
    await until(() => node.ended() > 0, 'the connection is ended')
  })

  test('whose source never yields can be aborted, and the source ends', async () => {
    const node = await socketNode((socket) => socket.resume())
    const source = new Readable({ read: () => undefined })
    const abort = new AbortController()
    const options = { sizeBytes: 30, contentType: undefined, signal: abort.signal }
    const put = openClient({ idleMs: longMs }).put(node, '/a', () => source, options)
    const reason = new Error('the client went away')
    const ended = expect(put).rejects.toBe(reason)
    await until(() => source.readableFlowing !== null || source.listenerCount('readable') > 0, 'it is read')
    abort.abort(reason)
    await ended
    expect(source.destroyed).toBe(true)
  })

  test.each([
    { given: 'less', bytes: 29 },
    { given: 'more', bytes: 31 },
  ])('of $given bytes than announced is damaged', async ({ bytes }) => {
    const received: string[] = []
    const node = await httpNode((request, response) => {
      request.on('error', () => undefined).resume()
      request.on('end', () => {
        received.push('whole')
        response.writeHead(201, { ETag: etag }).end()
      })
    })
    const source = () => pieces(1, bytes, async () => undefined)
    const put = openClient({ idleMs: longMs }).put(node, '/a', source, {
      sizeBytes: 30,
      contentType: undefined,
    })
    await expect(put).rejects.toMatchObject({ code: 'COPY_DAMAGED' })
    expect(received).toEqual([])
  })

  test('that the node rejects before its end is aborted', async () => {
    const node = await httpNode((_request, response) => response.writeHead(507).end('{}'))
    let source: Readable | undefined
    const open = () => (source = pieces(1000, 100_000, () => delay(1)))
    const put = openClient({ idleMs: longMs }).put(node, '/a', open, {
      sizeBytes: 100_000_000,
      contentType: undefined,
    })
    await expect(put).rejects.toMatchObject({ code: 'NODE_REFUSED', details: { status: 507 } })
    await until(() => source?.destroyed === true, 'the source has ended')
  })
})

describe('a request that is aborted', () => {
  const reason = new Error('the client went away')

  test('before it began is not sent', async () => {
    const node = await socketNode((socket) => socket.resume())
    await expect(openClient({ idleMs }).get(node, '/a', AbortSignal.abort(reason))).rejects.toBe(reason)
    expect(node.connections()).toBe(0)
  })

  test('while it waits for a response, or is queued for a connection, ends with the reason', async () => {
    const node = await socketNode((socket) => socket.resume())
    const client = openClient({ connectionsPerNodeMax: 1, idleMs: longMs })
    const abort = new AbortController()
    const requested = [client.get(node, '/a', abort.signal), client.head(node, '/b', abort.signal)]
    const ended = requested.map((request) => expect(request).rejects.toBe(reason))
    await until(() => node.sockets.size === 1, 'the node is connected')
    abort.abort(reason)
    await Promise.all(ended)
    await until(() => node.ended() > 0, 'the connection is ended')
  })

  test('in the middle of a body fails the stream with the reason', async () => {
    const node = await socketNode((socket) => socket.once('data', () => socket.write(`${head(100)}half`)))
    const abort = new AbortController()
    const got = await openClient({ idleMs: longMs }).get(node, '/a', abort.signal)
    const read = expect(got.outcome === 'found' && buffer(got.body)).rejects.toBe(reason)
    abort.abort(reason)
    await read
    await until(() => node.ended() > 0, 'the connection is ended')
  })

  test('by destroying its body frees the connection, and others continue', async () => {
    const node = await httpNode((request, response) => {
      if (request.url !== '/a') response.writeHead(404).end()
      else response.writeHead(200, { ETag: etag, 'Content-Length': 1e9 }).write(Buffer.alloc(1e6))
    })
    const client = openClient({ connectionsPerNodeMax: 1, idleMs: longMs })
    const body = await bodyOf(client, node)
    const closed = once(body, 'close')
    body.destroy()
    await closed
    expect(await client.get(node, '/b')).toEqual({ outcome: 'missing' })
  })
})
