// The contract of a Transport, for each of them.
import { until } from '@backpack/test-cluster/until'
import type { IncomingMessage, RequestListener } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { SentBody } from '../../src/dispatch/sent-body.js'
import { SocketTransport } from '../../src/transports/socket-transport.js'
import {
  ownBytesOf,
  type ResponseChunk,
  type ResponseHead,
  type Transport,
  type TransportHandler,
  type TransportRequest,
} from '../../src/transports/transport.js'
import { UndiciTransport } from '../../src/transports/undici-transport.js'
import { httpNode } from '../listening-node.js'

const limits = { connectionsPerNodeMax: 2, connectMs: 60_000 }
const get = { method: 'GET', path: '/a', headers: {} } as const
const large = Buffer.alloc(3_000_000, 'abcdefg')

class Recorder implements TransportHandler {
  /** Without repetitions. */
  readonly events: string[] = []
  readonly chunks: Buffer[] = []
  head: ResponseHead | undefined
  target: Buffer | undefined
  error: unknown
  pauses = false
  progress = 0

  onStart = () => this.#record('start')
  onEnd = () => this.#record('end')
  onUnsupported = () => this.#record('unsupported')
  onProgress = () => void this.progress++

  onHead(head: ResponseHead): Buffer | undefined {
    this.head = head
    this.#record('head')
    return this.target
  }

  onData(chunk: ResponseChunk): boolean {
    this.chunks.push(ownBytesOf(chunk))
    if (this.events.at(-1) !== 'data') this.#record('data')
    return !this.pauses
  }

  onError(error: unknown): void {
    this.error = error
    this.#record('error')
  }

  reaches(event: string): Promise<unknown> {
    return until(() => this.events.includes(event), `the handler has seen: ${event}`)
  }

  #record(event: string): void {
    this.events.push(event)
  }
}

function sender(transport: Transport, url: string) {
  return (request: TransportRequest = get, handler = new Recorder()) => ({
    handler,
    controller: transport.send(url, request, handler),
  })
}

describe.each([
  { name: 'undici', open: (): Transport => new UndiciTransport(limits) },
  { name: 'socket', open: (): Transport => new SocketTransport(limits) },
])('the $name transport', ({ open }) => {
  async function start(listener: RequestListener) {
    const node = await httpNode(listener)
    const transport = open()
    onTestFinished(() => transport.close())
    return { node, transport, send: sender(transport, node.url) }
  }

  test('delivers the request unchanged, and the response in order', async () => {
    const seen: unknown[] = []
    const { send } = await start((request, response) => {
      seen.push(request.method, request.url, request.headers['x-a'])
      void buffer(request).then((body) => response.setHeader('X-B', 'c').end(body))
    })
    const headers = { 'Content-Length': String(large.length), 'X-A': 'b' }
    const { handler } = send({ method: 'PUT', path: '/a/../%2f?b', headers, body: new SentBody(large) })
    await handler.reaches('end')
    expect(seen).toEqual(['PUT', '/a/../%2f?b', 'b'])
    expect(handler.events).toEqual(['start', 'head', 'data', 'end'])
    expect(handler.head).toMatchObject({ status: 200, headers: { 'x-b': 'c' }, bodyBytes: large.length })
    expect(Buffer.concat(handler.chunks).equals(large)).toBe(true)
  })

  test('announces no body for a HEAD', async () => {
    const { send } = await start((_request, response) => response.setHeader('Content-Length', 7).end())
    const { handler } = send({ ...get, method: 'HEAD' })
    await handler.reaches('end')
    expect(handler.head).toMatchObject({ headers: { 'content-length': '7' }, bodyBytes: 0 })
  })

  test("reads the body into the handler's buffer, and reports the progress", async () => {
    const { send } = await start((_request, response) => response.end(large))
    const { handler } = send(get, Object.assign(new Recorder(), { target: Buffer.alloc(large.length) }))
    await handler.reaches('end')
    expect(handler.events).toEqual(['start', 'head', 'end'])
    expect(handler.target?.equals(large)).toBe(true)
    expect(handler.progress).toBeGreaterThan(2)
  })

  test.each([4, large.length])(
    'delivers nothing of %i bytes while paused, not even the end',
    async (size) => {
      const { send } = await start((_request, response) => response.end(large.subarray(0, size)))
      const { handler, controller } = send(get, Object.assign(new Recorder(), { pauses: true }))
      await handler.reaches('data')
      await send().handler.reaches('end')
      expect([handler.chunks.length, handler.events.at(-1)]).toEqual([1, 'data'])
      handler.pauses = false
      controller?.resume()
      await handler.reaches('end')
      expect(Buffer.concat(handler.chunks).equals(large.subarray(0, size))).toBe(true)
    },
  )

  test('reports an abort once, and closes the connection', async () => {
    const { node, send } = await start((_request, response) =>
      response.setHeader('Content-Length', 9).write('a'),
    )
    const { handler, controller } = send()
    await handler.reaches('data')
    const reason = new Error('Not wanted')
    controller?.abort(reason)
    await until(() => node.ended() > 0, 'the connection has ended')
    expect(handler.events).toEqual(['start', 'head', 'data', 'error'])
    expect(handler.error).toBe(reason)
  })

  test('sends no byte of a body that is overwritten after an abort', async () => {
    const requests: IncomingMessage[] = []
    const { send } = await start((request) => void requests.push(request))
    // More than the kernel buffers.
    const bytes = Buffer.alloc(16_000_000)
    const headers = { 'Content-Length': String(bytes.length) }
    const { controller } = send({ method: 'PUT', path: '/a', headers, body: new SentBody(bytes) })
    await until(() => (requests[0]?.readableLength ?? 0) > 0, 'the body has begun')
    controller?.abort(new Error('Too late'))
    bytes.fill(1)
    let isOverwritten = false
    const request = requests[0]!.on('data', (chunk: Buffer) => (isOverwritten ||= chunk.includes(1)))
    await until(() => request.destroyed, 'the request has ended')
    expect([isOverwritten, request.complete]).toEqual([false, false])
  })

  test('reuses a connection, which a late abort does not disturb', async () => {
    const { node, send } = await start((_request, response) => response.end('a'))
    const first = send()
    await first.handler.reaches('end')
    await nextTurn()
    const second = send()
    first.controller?.abort(new Error('Too late'))
    await second.handler.reaches('end')
    expect([first.handler.events.at(-1), node.connections()]).toEqual(['end', 1])
  })

  test('reports a truncated body', async () => {
    const { send } = await start((_request, response) => {
      response.setHeader('Content-Length', 9).write('a', () => response.destroy())
    })
    const { handler } = send()
    await handler.reaches('error')
    expect(handler.events).not.toContain('end')
  })

  test('does not send a header with a line break', async () => {
    const { node, send } = await start((_request, response) => response.end())
    const { handler, controller } = send({ ...get, headers: { 'X-A': 'a\r\nX-B: b' } })
    if (controller !== undefined) await handler.reaches('unsupported')
    expect([handler.head, node.connections()]).toEqual([undefined, 0])
  })

  test('fails the requests in flight when it is closed', async () => {
    const { node, transport, send } = await start(() => undefined)
    const { handler } = send()
    await until(() => node.connections() === 1, 'the node is connected')
    await transport.close()
    await handler.reaches('error')
  })
})

test('an undici pool unused for a minute is closed when another is used; requests in flight complete', async () => {
  const responses: (() => void)[] = []
  const node = await httpNode((_request, response) => responses.push(() => response.end('late')))
  const other = await httpNode((_request, response) => response.end())
  const transport = new UndiciTransport(limits)
  onTestFinished(() => transport.close())
  const { handler } = sender(transport, node.url)()
  await until(() => responses.length > 0, 'the node has the request')
  const now = performance.now.bind(performance)
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + 30_000)
  onTestFinished(() => clock.mockRestore())
  sender(transport, other.url)()
  expect(transport.size).toBe(2)

  clock.mockImplementation(() => now() + 180_000)
  sender(transport, other.url)()
  expect(transport.size).toBe(1)
  for (const respond of responses) respond()
  await handler.reaches('end')
  expect(String(handler.chunks)).toBe('late')
  sender(transport, node.url)()
  expect(transport.size).toBe(2)
})
