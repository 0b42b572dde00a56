// What can only be seen from the server's side of a fast-path connection.
import { BodyReader } from '@backpack/http-server'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { once } from 'node:events'
import { createServer as createHttpServer } from 'node:http'
import { createServer, type Socket } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { FastPath } from '../../../src/http/fast-path/fast-path.js'
import { type HttpLimits, httpLimits } from '../../../src/http/http-limits.js'
import { DaemonMetrics } from '../../../src/http/metrics.js'
import { RequestAccess } from '../../../src/http/auth/request-access.js'
import { silentLog } from '../../helpers/daemon.js'
import { openStore } from '../../helpers/open-store.js'
import { get, patternBytes } from '../corpus-request.js'

/** A connection that the fast path serves, seen from both sides, and a blob of 1 MB to request. */
async function fastPathConnection(changed: Partial<HttpLimits>) {
  const store = await openStore()
  await store.put('large', patternBytes(1_000_000))
  const limits = { ...httpLimits, checkEveryMs: 20, ...changed }
  const handedOver: Socket[] = []
  const server = createHttpServer()
  server.removeAllListeners('connection')
  server.on('connection', (socket) => {
    socket.on('error', () => socket.destroy())
    handedOver.push(socket)
  })
  const fail = (message: string) => new Error(message)
  const bodies = new BodyReader(limits, { cutShort: fail, tooSlow: fail, damaged: fail })
  const fastPath = new FastPath({
    store,
    reader: store.hotReader!,
    server,
    limits,
    metrics: new DaemonMetrics(store),
    log: silentLog,
    logRequest: undefined,
    access: new RequestAccess({}),
    bodies,
  })
  const listener = createServer({ allowHalfOpen: true, pauseOnConnect: true })
  const port = await listenOnFreePort(listener)
  const accepted = once(listener, 'connection') as Promise<[Socket]>
  const client = await RawConnection.open(port)
  const [paused] = await accepted
  const socket = fastPath.accept(paused)
  onTestFinished(() => {
    fastPath.close()
    bodies.close()
  })
  return { client, socket, fastPath, handedOver }
}

/** Sends requests without reading until the kernel buffers are full. */
async function fill({ client, socket }: { client: RawConnection; socket: Socket }): Promise<number> {
  client.socket.pause()
  for (let count = 1; count <= 100; count++) {
    const before = socket.bytesWritten
    client.write(get('/large'))
    await until(() => socket.bytesWritten > before, 'the request is answered')
    if (socket.writableLength > 0) return count
  }
  throw new Error('The kernel took 100 MB')
}

test('a client that stops reading is closed after the stall timeout', async () => {
  const { client, socket, fastPath, handedOver } = await fastPathConnection({ stalledMs: 200 })
  await fill({ client, socket })
  await until(() => socket.destroyed, 'the connection is closed')
  expect(handedOver).toEqual([])
  await until(() => fastPath.connections === 0, 'the fast path has let it go')
})

test('a client that pauses and resumes gets every response, and its connection stays open as an idle one', async () => {
  const { client, socket } = await fastPathConnection({ stalledMs: 3_600_000 })
  const requested = await fill({ client, socket })
  client.socket.resume()
  for (let count = 0; count < requested; count++) expect((await client.read())?.body.length).toBe(1_000_000)
  await until(() => !socket.timeout, 'the stall time is taken off')
  client.write(get('/large'))
  expect((await client.read())?.status).toBe(200)
})

test('a request that arrives while a response is being sent goes to node:http', async () => {
  const { client, socket, handedOver } = await fastPathConnection({})
  await fill({ client, socket })
  client.write(get('/large'))
  await until(() => handedOver.length === 1, 'the connection is handed over')
  expect(handedOver).toEqual([socket])
})
