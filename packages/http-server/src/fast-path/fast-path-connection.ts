// A fast path connection, and its timeouts.
import type { Socket } from 'node:net'
import type { ServerLimits } from '../server-limits.js'
import type { FastPathBody } from './fast-path-body.js'
import type { SharedRead } from './shared-read.js'

export interface FastPathConnection {
  readonly socket: Socket
  readonly reading: SharedRead
  readonly onEnd: () => void
  /** Since when the connection has been waiting for a request, or for its client to read a response. */
  sinceMs: number
  requests: number
  /** A request is in flight. Nothing is read meanwhile, except its body. */
  busy: boolean
  /** Receives all incoming bytes. */
  body: FastPathBody | undefined
}

/** Call this often. Returns true if the client has not sent a request in time, or reads its response too slowly. */
export function isOverdue(connection: FastPathConnection, nowMs: number, limits: ServerLimits): boolean {
  const { socket, requests, busy } = connection
  const waitingBytes = socket.writableLength
  if (waitingBytes > 0) {
    // How much the kernel has accepted is unknown until it has accepted everything.
    const slowestMs = (waitingBytes / limits.answerBytesPerSecondMin) * 1000
    return nowMs - connection.sinceMs > limits.answerWindowMs + slowestMs
  }
  if (busy || socket.timeout) connection.sinceMs = nowMs
  if (!busy && socket.timeout) socket.setTimeout(0)
  return nowMs - connection.sinceMs > (requests === 0 ? limits.headersMs : limits.keepAliveMs)
}
