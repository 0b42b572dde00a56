// Data that a client sends while its request is in flight waits, whichever path handles that request.
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { until } from '@backpack/test-cluster/until'
import { createServer } from 'node:http'
import { createServer as createPlainServer, type Socket } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { type FastPathConnection, FastPathConnections } from '../../src/fast-path/fast-path-connections.js'
import { serverLimits } from '../server-limits.js'

interface Begun {
  readonly connection: FastPathConnection
  readonly request: Buffer
}

/** The fast path accepts every request and leaves the response to the test. */
async function run() {
  const begun: Begun[] = []
  const server = createServer((request, response) => response.end(`slow ${request.url}`))
  const connections = new FastPathConnections({
    ...{ server, limits: serverLimits },
    onBytes: (connection, bytes) => {
      begun.push({ connection, request: Buffer.from(bytes) })
      connections.begin(connection)
    },
    errorOf: () => new Error('unused'),
  })
  const accepting = createPlainServer({ allowHalfOpen: true, pauseOnConnect: true }, (socket: Socket) =>
    connections.accept(socket),
  )
  const port = await listenOnFreePort(accepting)
  // Before the server, which waits for its connections.
  onTestFinished(() => connections.close())
  return { port, begun, connections }
}

function get(target: string): string {
  return `GET ${target} HTTP/1.1\r\nHost: x\r\n\r\n`
}

const reply = Buffer.from('HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nfast')

async function bytesRead(begun: readonly Begun[], count: number): Promise<void> {
  await until(() => begun[0]?.connection.socket.bytesRead === count, 'the server has read everything')
}

test('a pipelined request starts after the response to the previous one', async () => {
  const { port, begun, connections } = await run()
  const client = await RawConnection.open(port)
  client.write(get('/1'))
  await until(() => begun.length === 1, 'the first request is under way')
  client.write(get('/2'))
  await bytesRead(begun, 2 * get('/1').length)
  expect(begun).toHaveLength(1)
  for (const [at, target] of ['/1', '/2', '/3'].entries()) {
    await until(() => begun.length === at + 1, `${target} is under way`)
    const { connection, request } = begun[at] as Begun
    expect(request.toString()).toBe(get(target))
    connections.write(connection, reply)
    connections.finish(connection, undefined)
    expect((await client.read())?.body.toString()).toBe('fast')
    if (target === '/2') client.write(get('/3'))
  }
})

test('node:http receives a request with all data that follows it', async () => {
  const { port, begun, connections } = await run()
  const client = await RawConnection.open(port)
  client.write(get('/1'))
  await until(() => begun.length === 1, 'the first request is under way')
  client.write(get('/2'))
  await bytesRead(begun, 2 * get('/1').length)
  client.socket.end(get('/3'))
  const { connection, request } = begun[0] as Begun
  connections.finish(connection, request)
  for (const target of ['/1', '/2', '/3'])
    expect((await client.read())?.body.toString()).toBe(`slow ${target}`)
  expect(await client.ended()).toHaveLength(0)
})

test.each(['fast', 'slow'])(
  'a client that has half-closed the connection gets its response (%s)',
  async (httpPath) => {
    const { port, begun, connections } = await run()
    const client = await RawConnection.open(port)
    client.write(get('/1'))
    await until(() => begun.length === 1, 'the request is under way')
    client.socket.end()
    // Another connection is served meanwhile, so the FIN has arrived too.
    const other = await RawConnection.open(port)
    other.write(get('/2'))
    await until(() => begun.length === 2, 'another request is under way')
    const { connection, request } = begun[0] as Begun
    if (httpPath === 'fast') connections.write(connection, reply)
    connections.finish(connection, httpPath === 'fast' ? undefined : request)
    expect((await client.read())?.body.toString()).toBe(httpPath === 'fast' ? 'fast' : 'slow /1')
    expect(await client.ended()).toHaveLength(0)
  },
)
