import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { endUnread } from '../../src/bodies/end-unread.js'
import { makeServer } from '../../src/connections/make-server.js'
import { serverLimits } from '../server-limits.js'

const mebibyte = 1024 * 1024

// The linger time of a rejected connection passes only when a test advances it.
beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }))
afterEach(() => void vi.useRealTimers())

interface Refuser {
  readonly port: number
  /** Targets of the requests that came through. */
  readonly asked: string[]
}

/** Rejects every request as soon as it has its head, or the first chunk of its body. */
async function startRefuser({ readsFirst = false } = {}): Promise<Refuser> {
  const asked: string[] = []
  const server = makeServer((request, response) => {
    asked.push(request.url ?? '')
    const refuse = () => {
      endUnread(request, response)
      response.writeHead(403, { 'Content-Length': 3 }).end('no\n')
    }
    if (readsFirst) void request.iterator({ destroyOnReturn: false }).next().then(refuse)
    else refuse()
  }, serverLimits)
  return { port: await listenOnFreePort(server), asked }
}

/** Stays half-open when the peer ends its side. */
function connected(port: number): Socket {
  const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true })
  onTestFinished(() => void socket.destroy())
  return socket
}

/** Everything received until the peer ends the connection. */
async function textOf(socket: Socket): Promise<string> {
  const pieces: Buffer[] = []
  socket.on('data', (piece: Buffer) => pieces.push(piece))
  await once(socket, 'end')
  return Buffer.concat(pieces).toString('latin1')
}

const announced = `Content-Length: ${20 * mebibyte}\r\n\r\n`

test.each([
  ['announced', announced, false],
  ['announced, and begun', announced, true],
  ['in chunks', 'Transfer-Encoding: chunked\r\n\r\n', false],
])(
  'a client that sends all of a large body first receives its response (%s)',
  async (kind, head, readsFirst) => {
    const { port } = await startRefuser({ readsFirst })
    const socket = connected(port).pause()
    socket.write(`PUT /a HTTP/1.1\r\nHost: x\r\n${head}`)
    for (let sentBytes = 0; sentBytes < 20 * mebibyte; sentBytes += mebibyte) {
      if (kind === 'in chunks') socket.write(`${mebibyte.toString(16)}\r\n`)
      if (!socket.write(Buffer.alloc(mebibyte))) await once(socket, 'drain')
      if (kind === 'in chunks') socket.write('\r\n')
    }
    const text = await textOf(socket.resume())
    expect(text).toMatch(/^HTTP\/1\.1 403 .*\r\nConnection: close\r\n/s)
  },
)

test('a small body is read, and the connection stays open', async () => {
  const { port, asked } = await startRefuser()
  const socket = connected(port)
  socket.write(`PUT /a HTTP/1.1\r\nHost: x\r\nContent-Length: 1000\r\n\r\n${'x'.repeat(1_000)}`)
  socket.write('GET /b HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n')
  expect((await textOf(socket)).match(/HTTP\/1\.1 403/g)).toHaveLength(2)
  expect(asked).toEqual(['/a', '/b'])
})

test('a client that never stops is cut off after a while', async () => {
  const { port } = await startRefuser()
  const socket = connected(port)
  socket.on('error', () => undefined)
  socket.write(`PUT /a HTTP/1.1\r\nHost: x\r\nContent-Length: ${1024 * mebibyte}\r\n\r\n`)
  const drip = setInterval(() => socket.write('x'), 5)
  onTestFinished(() => clearInterval(drip))
  const closed = new Promise<void>((resolve) => void socket.once('close', () => resolve()))
  expect(await textOf(socket)).toContain(' 403 ')
  vi.advanceTimersByTime(5_000)
  await closed
})
