// The building blocks of a greedy client.
import { connect, type Socket } from 'node:net'
import type { Listener } from './listener.js'

export interface GreedyClient {
  /** What it does, such as 'slow headers'. */
  readonly name: string
  /** Resolves when the client misbehaves. It goes on until its connections are closed. */
  begin(listener: Listener, connections: GreedyConnections): Promise<void>
}

/** Daemons distinguish clients by address. All of 127.0.0.0/8 is local. */
const greedyAddress = '127.0.0.2'

/** The connections of one greedy client. */
export class GreedyConnections {
  readonly #sockets = new Set<Socket>()
  readonly #port: number
  #closed = false

  constructor(port: number) {
    this.#port = port
  }

  /** The daemon may close it at any time. Responses are discarded as they arrive, unless the socket is paused. */
  async open(): Promise<Socket> {
    const socket = connect({
      ...{ port: this.#port, host: '127.0.0.1', localAddress: greedyAddress },
      allowHalfOpen: true,
    })
    this.#sockets.add(socket)
    socket.on('error', () => socket.destroy())
    socket.on('end', () => socket.destroy())
    socket.on('close', () => this.#sockets.delete(socket))
    socket.resume()
    await happened(socket, 'connect')
    return socket
  }

  /** Opens this many connections, and first sends the same bytes on each. */
  async openMany(count: number, bytes: string): Promise<readonly Socket[]> {
    const sockets = await Promise.all(Array.from({ length: count }, () => this.open()))
    for (const socket of sockets) socket.write(bytes)
    return sockets
  }

  /** On this many connections, sends the bytes as fast as the daemon reads them. A closed connection is reopened. */
  flood(count: number, bytes: string): void {
    this.#repeat(count, async (socket) => {
      while (socket.writable) {
        if (socket.write(bytes)) await new Promise((resolve) => setImmediate(resolve))
        else await happened(socket, 'drain')
      }
    })
  }

  /** With the given concurrency: sends a request that closes its connection, reads the response, and repeats. */
  ask(count: number, request: string): void {
    this.#repeat(count, async (socket) => {
      socket.write(request)
      await happened(socket, 'close')
    })
  }

  /** Sends the bytes on all open connections again and again. */
  drip(bytes: string, everyMs: number): void {
    const timer = setInterval(() => {
      if (this.#closed) clearInterval(timer)
      for (const socket of this.#sockets) if (socket.writable) socket.write(bytes)
    }, everyMs)
  }

  /** Resolves when the kernel has closed them all. */
  async close(): Promise<void> {
    this.#closed = true
    const closed = [...this.#sockets].map((socket) => happened(socket, 'close'))
    for (const socket of this.#sockets) socket.destroy()
    await Promise.all(closed)
  }

  #repeat(count: number, use: (socket: Socket) => Promise<void>): void {
    const go = async () => {
      while (!this.#closed) await use(await this.open())
    }
    for (let at = 0; at < count; at++) void go()
  }
}

/** Resolves also when the connection is closed instead. */
function happened(socket: Socket, event: 'connect' | 'drain' | 'close'): Promise<void> {
  return new Promise((resolve) => {
    const done = () => {
      socket.off(event, done).off('close', done)
      resolve()
    }
    socket.on(event, done).on('close', done)
  })
}
