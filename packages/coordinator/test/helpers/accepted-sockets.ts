// Connections as the servers of this process see them: a client that does not read does not notice that the server
// has closed.
import { EventEmitter } from 'node:events'
import { Server, type Socket } from 'node:net'
import { onTestFinished } from 'vitest'

/** Ports of clients. */
export interface Accepted {
  readonly ever: ReadonlySet<number>
  /** Those that the server has not closed. */
  readonly open: ReadonlySet<number>
}

/** Starts recording, and returns the connections accepted on a port. */
export function watchAccepted(): (port: number) => Accepted {
  const sockets: {
    readonly localPort: number | undefined
    readonly peer: number
    readonly socket: Socket
  }[] = []
  // Before any other listener sees the socket: the fast path moves its connection to another socket, and this one
  // loses its ports.
  const emit = EventEmitter.prototype.emit
  Server.prototype.emit = function (this: Server, event: string | symbol, ...args: unknown[]) {
    const [socket] = args as [Socket]
    if (event === 'connection')
      sockets.push({ localPort: socket.localPort, peer: socket.remotePort ?? 0, socket })
    return emit.call(this, event, ...args)
  }
  onTestFinished(() => {
    delete (Server.prototype as Partial<Server>).emit
  })
  return (port) => {
    const here = sockets.filter(({ localPort }) => localPort === port)
    const open = here.filter(({ socket }) => !socket.destroyed)
    return { ever: new Set(here.map(({ peer }) => peer)), open: new Set(open.map(({ peer }) => peer)) }
  }
}
