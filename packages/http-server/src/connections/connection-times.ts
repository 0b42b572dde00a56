// When a connection was accepted, and when its client ended its side. Both are on the clock of performance.now().
import type { Socket } from 'node:net'

export interface ConnectionTimes {
  readonly openedAtMs: number
  endedAtMs: number | undefined
}

const times = new WeakMap<Socket, ConnectionTimes>()

/** Must be called for each connection, with the socket that its requests have. */
export function noteOpened(socket: Socket): void {
  times.set(socket, { openedAtMs: performance.now(), endedAtMs: undefined })
  socket.once('end', () => noteEnded(socket))
}

/** For readers that withhold the end from the stream. */
export function noteEnded(socket: Socket): void {
  const known = times.get(socket)
  if (known !== undefined) known.endedAtMs ??= performance.now()
}

export function timesOf(socket: Socket): Readonly<ConnectionTimes> | undefined {
  return times.get(socket)
}

/** Whether the connection is closed, or its client has ended its side. Unlike Requester.hasLeft(), it includes every half-close. */
export function hasEnded(socket: Socket): boolean {
  return socket.destroyed || times.get(socket)?.endedAtMs !== undefined
}

/** A client that ends its side within this time after its request still waits for the response. */
const halfCloseMs = 250

/** Call it when a read begins. The function tells whether its client has given up. Writes need the stricter Requester.hasLeft(). */
export function watchAbandonment(socket: Socket): () => boolean {
  const begunAtMs = performance.now()
  return () => socket.destroyed || (times.get(socket)?.endedAtMs ?? 0) > begunAtMs + halfCloseMs
}
