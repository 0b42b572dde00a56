// One client sends many requests at once, each on its own connection. Another client's request, which arrives after all of
// them, is among the first to be served.
// @module-tag linux
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { CountedListener } from '../../src/connections/counted-listener.js'
import { makeServer } from '../../src/connections/make-server.js'
import { RequestRules } from '../../src/requests/request-rules.js'
import { serverLimits } from '../server-limits.js'

const greedy = '127.0.0.2'
const honest = '127.0.0.3'
const greedyRequests = 60

interface Rig {
  /** The clients of all requests, in the order in which they were served. */
  readonly served: string[]
  connect(from: string): Socket
}

async function rig(): Promise<Rig> {
  const rules = new RequestRules(serverLimits)
  const served: string[] = []
  const server = makeServer((request, response) => {
    rules.admit(request, response, () => {
      served.push(request.socket.remoteAddress ?? '')
      response.end()
    })
  }, serverLimits)
  rules.watch(server)
  const log = { error: () => undefined, warn: () => undefined }
  const listener = new CountedListener(server, { limits: serverLimits, log, rules })
  const port = await listener.listen({ host: '127.0.0.1', port: 0 })
  onTestFinished(async () => {
    await listener.drain()
    server.close()
  })
  return {
    served,
    connect(from) {
      const socket = connect({ port, host: '127.0.0.1', localAddress: from }).resume()
      onTestFinished(() => void socket.destroy())
      return socket
    },
  }
}

function send(socket: Socket): void {
  socket.write('GET / HTTP/1.1\r\nHost: x\r\n\r\n')
}

const clients = [...Array.from({ length: greedyRequests }, () => greedy), honest]

async function expectFairOrder({ served }: Rig): Promise<void> {
  await until(() => served.length === clients.length, 'all requests are served')
  expect(served.indexOf(honest)).toBeLessThan(greedyRequests / 2)
}

test('on connections that are open already', async () => {
  const it = await rig()
  const sockets = clients.map((client) => it.connect(client))
  await Promise.all(sockets.map((socket) => once(socket, 'connect')))
  for (const socket of sockets) send(socket)
  await expectFairOrder(it)
})

test('on new connections', async () => {
  const it = await rig()
  for (const client of clients) send(it.connect(client))
  await expectFairOrder(it)
})
