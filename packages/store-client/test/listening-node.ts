// Well-behaved and faulty peers for a node client: real sockets on a free port, closed when the test ends.
import { identityTarget, protocolNumber, proveIdentity, type Secret } from '@backpack/protocol'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { createServer as createHttpServer, type RequestListener } from 'node:http'
import { createServer as createNetServer, type Server, type Socket } from 'node:net'
import type { StoreNode } from '../src/node-client.js'

export interface ListeningNode extends StoreNode {
  readonly sockets: ReadonlySet<Socket>
  /** How many connections were made, and how many of them have ended. */
  connections(): number
  ended(): number
}

/** Serves HTTP with `listener`. */
export async function httpNode(listener: RequestListener): Promise<ListeningNode> {
  return listen(createHttpServer(listener))
}

/** Like httpNode(), for a client with the cluster secret. `listener` does not get the requests for a proof. */
export function provingNode(
  secret: Secret,
  uuidOf: () => string | undefined,
  listener: RequestListener,
): Promise<ListeningNode> {
  return httpNode((request, response) => {
    const [, challenge] = request.url!.split(`${identityTarget}?challenge=`)
    if (challenge === undefined) return listener(request, response)
    const uuid = uuidOf()
    // In chunks, as from a proxy.
    const text = JSON.stringify({
      uuid,
      proof: proveIdentity(secret, uuid ?? '', challenge),
      protocol: protocolNumber,
    })
    response.write(text.slice(0, 70))
    response.end(text.slice(70))
  })
}

/** Hands each raw connection to the test. */
export async function socketNode(onConnection: (socket: Socket) => void): Promise<ListeningNode> {
  return listen(createNetServer(onConnection))
}

async function listen(server: Server): Promise<ListeningNode> {
  const sockets = new Set<Socket>()
  let connections = 0
  let ended = 0
  server.on('connection', (socket: Socket) => {
    connections++
    sockets.add(socket)
    socket.on('error', () => undefined)
    socket.on('close', () => {
      ended++
      sockets.delete(socket)
    })
  })
  const port = await listenOnFreePort(server)
  return nodeAt(port, { sockets, connections: () => connections, ended: () => ended })
}

export function nodeAt<More extends object>(port: number, more: More): StoreNode & More {
  return { id: '4', host: '127.0.0.1', port, url: `http://127.0.0.1:${port}`, ...more }
}
