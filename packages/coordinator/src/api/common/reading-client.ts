// A client of a fast path that receives a photo chunk by chunk.
import type { FastPathConnection } from '@backpack/http-server'
import type { PlainClient } from '@backpack/store-client'
import type { FastPathContext } from './fast-path-context.js'

type ClientContext = Pick<FastPathContext, 'limits' | 'answers' | 'connections'>

export class ReadingClient implements PlainClient {
  status = 200
  readonly #context: ClientContext
  readonly #connection: FastPathConnection
  /** When the pending chunk began to wait for the client. */
  #waitsSinceMs: number | undefined
  /** How long chunks have waited in this window, and their total size in bytes. */
  #waitedMs = 0
  #flushedBytes = 0

  constructor(context: ClientContext, connection: FastPathConnection) {
    this.#context = context
    this.#connection = connection
  }

  isGone(): boolean {
    return this.#connection.socket.destroyed
  }

  headOf(status: number, headers: Readonly<Record<string, string>>): string {
    this.status = status
    return this.#context.answers.head(status, headers)
  }

  write(bytes: Buffer, onFlushed: () => void): boolean {
    const { socket } = this.#connection
    this.#context.connections.write(this.#connection, bytes, () => {
      if (this.#waitsSinceMs !== undefined) this.#recordFlushed(bytes.length, this.#waitsSinceMs)
      onFlushed()
    })
    const isFlushed = socket.writableLength === 0
    if (!isFlushed) this.#waitsSinceMs = performance.now()
    return isFlushed
  }

  /** Closes the connection of a client that keeps reading chunks, but too slowly. */
  #recordFlushed(bytes: number, sinceMs: number): void {
    const { answerWindowMs, answerBytesPerSecondMin } = this.#context.limits
    this.#waitsSinceMs = undefined
    this.#waitedMs += performance.now() - sinceMs
    this.#flushedBytes += bytes
    if (this.#waitedMs < answerWindowMs) return
    if (this.#flushedBytes < (answerBytesPerSecondMin * this.#waitedMs) / 1000) this.breakOff()
    this.#waitedMs = 0
    this.#flushedBytes = 0
  }

  breakOff(): void {
    this.#connection.socket.destroy()
  }
}
