// A connection of a fast lane, and how long it may stay.
import type { Socket } from 'node:net'
import type { ServerLimits } from '../server-limits.js'
import type { FastPathBody } from './fast-path-body.js'
import type { SharedRead } from './shared-read.js'

export interface FastPathConnection {
  readonly socket: Socket
  readonly reading: SharedRead
  readonly onEnd: () => void
  /** Since when the connection has been waiting for a request, or for its client to read an answer. */
  sinceMs: number
  requests: number
  /** A request is under way. Nothing is read meanwhile, except its body. */
  busy: boolean
  /** Takes everything that comes. */
  body: FastPathBody | undefined
}

/** Call this often. Returns true if the client has not sent a request in time, or takes its answer too slowly. */
export function isOverdue(connection: FastPathConnection, nowMs: number, limits: ServerLimits): boolean {
  const { socket, requests, busy } = connection
  const waitingBytes = socket.writableLength
  if (waitingBytes > 0) {
    // How much of it the kernel has taken is not known before it has taken all.
    const slowestMs = (waitingBytes / limits.answerBytesPerSecondMin) * 1000
    return nowMs - connection.sinceMs > limits.answerWindowMs + slowestMs
  }
  if (busy || socket.timeout) connection.sinceMs = nowMs
  if (!busy && socket.timeout) socket.setTimeout(0)
  return nowMs - connection.sinceMs > (requests === 0 ? limits.headersMs : limits.keepAliveMs)
}
