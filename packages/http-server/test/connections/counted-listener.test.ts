// Which client gets a connection at the connection limit. Each client has its own address.
// @module-tag linux
import { type ServerResponse } from 'node:http'
import { expect, onTestFinished, test, vi } from 'vitest'
import { headerOf, RawConnection, type RawResponse } from '@backpack/test-cluster/raw-http'
import { until } from '@backpack/test-cluster/until'
import { CountedListener } from '../../src/connections/counted-listener.js'
import { makeServer } from '../../src/connections/make-server.js'
import { RequestRules } from '../../src/requests/request-rules.js'
import { serverLimits } from '../server-limits.js'

const greedy = '127.0.0.2'
const others = ['127.0.0.3', '127.0.0.4'] as const
const get = (path: string) => `GET ${path} HTTP/1.1\r\nHost: a\r\n\r\n`

interface Rig {
  readonly port: number
  readonly listener: CountedListener
  /** Pending responses to /wait. */
  readonly waiting: ServerResponse[]
  /** A connection that has received a response. */
  idle(from: string): Promise<RawConnection>
  /** A connection with a request in flight. */
  busy(from: string): Promise<RawConnection>
  ask(from: string, path: string): Promise<RawResponse | undefined>
}

async function rig(
  connectionsMax: number,
  {
    headers = () => [],
    checkEveryMs = 10,
  }: { headers?: () => [string, string][]; checkEveryMs?: number } = {},
): Promise<Rig> {
  const limits = { ...serverLimits, connectionsMax, spareRatio: 0.5, checkEveryMs }
  const rules = new RequestRules(limits)
  const waiting: ServerResponse[] = []
  const server = makeServer((request, response) => {
    rules.admit(request, response, () => {
      if (request.url === '/wait') waiting.push(response)
      else response.end('here')
    })
  }, limits)
  rules.watch(server)
  const log = { error: () => undefined, warn: () => undefined }
  const listener = new CountedListener(server, { limits, log, headers, rules })
  onTestFinished(async () => {
    for (const response of waiting) response.end()
    await listener.drain()
    server.close()
  })
  const port = await listener.listen({ host: '127.0.0.1', port: 0 })
  return {
    port,
    listener,
    waiting,
    async idle(from) {
      const connection = await RawConnection.open(port, { from })
      connection.write(get('/'))
      expect((await connection.read())?.status).toBe(200)
      return connection
    },
    async busy(from) {
      const before = waiting.length
      const connection = await RawConnection.open(port, { from })
      connection.write(get('/wait'))
      await until(() => waiting.length > before, 'it is under way')
      return connection
    },
    async ask(from, path) {
      const connection = await RawConnection.open(port, { from })
      connection.write(get(path))
      return connection.read()
    },
  }
}

test('the longest-idle connection of the client with the most connections is evicted', async () => {
  // No other interval in this process has this length, so the test controls its timer.
  const checkEveryMs = 1_003
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  onTestFinished(() => void vi.useRealTimers())
  const { idle, ask, listener } = await rig(4, { checkEveryMs })
  const other = await idle(others[0])
  const used = await idle(greedy)
  const silent = await idle(greedy)
  const late = await idle(greedy)
  vi.advanceTimersByTime(checkEveryMs)
  for (const connection of [used, late]) {
    connection.write(get('/'))
    expect((await connection.read())?.status).toBe(200)
  }
  vi.advanceTimersByTime(4 * checkEveryMs)
  expect((await ask(others[1], '/'))?.status).toBe(200)
  await silent.ended()
  expect(listener.connections).toBe(4)
  for (const connection of [other, used, late]) {
    connection.write(get('/'))
    expect((await connection.read())?.status).toBe(200)
  }
})

test('a single client is served on every connection it opens: its own idle ones are evicted', async () => {
  const { ask, listener } = await rig(3)
  for (let count = 0; count < 10; count++) {
    await until(async () => (await ask(greedy, '/'))?.status === 200, 'there is room')
  }
  expect(listener.connections).toBe(3)
})

test('connections that are about to send a request are not evicted', async () => {
  const { port, listener } = await rig(100, { checkEveryMs: 3_600_000 })
  const all = await Promise.all(Array.from({ length: 100 }, () => RawConnection.open(port, { from: greedy })))
  await until(() => listener.connections === 100, 'all are connected')
  await Promise.all([others[0], others[1]].map((from) => RawConnection.open(port, { from })))
  for (const connection of all) connection.write(get('/'))
  const responses = await Promise.all(all.map((connection) => connection.read()))
  expect(responses.filter((reply) => reply?.status !== 200)).toEqual([])
})

test('when one client keeps all connections busy, other clients and its own health checks are served', async () => {
  let headers: [string, string][] = [
    ['X-Everywhere', 'yes'],
    ['Cache-Control', 'max-age=600'],
  ]
  const { busy, ask } = await rig(4, { headers: () => headers })
  for (let count = 0; count < 4; count++) await busy(greedy)
  const refused = await ask(greedy, '/')
  expect([refused?.status, headerOf(refused!, 'Retry-After')]).toEqual([503, '1'])
  expect([headerOf(refused!, 'X-Everywhere'), headerOf(refused!, 'Connection')]).toEqual(['yes', 'close'])
  expect(headerOf(refused!, 'Cache-Control')).toBe('no-store')
  headers = []
  expect(headerOf((await ask(greedy, '/'))!, 'X-Everywhere')).toBeUndefined()
  for (const path of ['/-/live', '/-/ready?x'])
    expect((await ask(greedy, path))?.body.toString()).toBe('here')
  await busy(others[0])
  expect((await ask(others[1], '/'))?.status).toBe(200)
})
