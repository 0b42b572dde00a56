// Counts the bytes of each request and its response. The announced length of a body counts only as far as it arrived.
import type { IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'

interface Counted {
  readonly received: number
  readonly sent: number
}

const nothing: Counted = { received: 0, sent: 0 }

export class ConnectionTraffic {
  /** For each connection, the bytes of earlier requests. */
  readonly #counted = new WeakMap<Socket, Counted>()

  /**
   * Returns how many bytes of the request's body arrived and how many bytes of its response were sent, including the head.
   * Call it once per request, in their order, when the response is complete. Bytes of the next request may have arrived by then.
   */
  bytesOf({ socket, headers }: IncomingMessage): number {
    const before = this.#counted.get(socket) ?? nothing
    const now = { received: socket.bytesRead, sent: socket.bytesWritten }
    this.#counted.set(socket, now)
    const receivedBytes = now.received - before.received
    return Math.min(announcedBytes(headers), receivedBytes) + now.sent - before.sent
  }
}

function announcedBytes({
  'content-length': length,
  'transfer-encoding': coding,
}: IncomingMessage['headers']): number {
  return coding === undefined ? Number(length ?? 0) : Infinity
}
