// A client of a fast lane that gets a photo part by part.
import type { FastPathConnection } from '@backpack/http-server'
import type { PlainClient } from '@backpack/store-client'
import type { FastPathContext } from './fast-path-context.js'

type ClientParts = Pick<FastPathContext, 'limits' | 'answers' | 'connections'>

export class ReadingClient implements PlainClient {
  status = 200
  readonly #parts: ClientParts
  readonly #connection: FastPathConnection
  /** Since when a part waits for the client. */
  #waitsSinceMs: number | undefined
  /** How long parts have waited in this window, and how many bytes they had. */
  #waitedMs = 0
  #takenBytes = 0

  constructor(parts: ClientParts, connection: FastPathConnection) {
    this.#parts = parts
    this.#connection = connection
  }

  isGone(): boolean {
    return this.#connection.socket.destroyed
  }

  headOf(status: number, headers: Readonly<Record<string, string>>): string {
    this.status = status
    return this.#parts.answers.head(status, headers)
  }

  write(bytes: Buffer, onTaken: () => void): boolean {
    const { socket } = this.#connection
    this.#parts.connections.write(this.#connection, bytes, () => {
      if (this.#waitsSinceMs !== undefined) this.#noteTaken(bytes.length, this.#waitsSinceMs)
      onTaken()
    })
    const isTaken = socket.writableLength === 0
    if (!isTaken) this.#waitsSinceMs = performance.now()
    return isTaken
  }

  /** Ends the connection of a client that takes part after part, but too slowly. */
  #noteTaken(bytes: number, sinceMs: number): void {
    const { answerWindowMs, answerBytesPerSecondMin } = this.#parts.limits
    this.#waitsSinceMs = undefined
    this.#waitedMs += performance.now() - sinceMs
    this.#takenBytes += bytes
    if (this.#waitedMs < answerWindowMs) return
    if (this.#takenBytes < (answerBytesPerSecondMin * this.#waitedMs) / 1000) this.breakOff()
    this.#waitedMs = 0
    this.#takenBytes = 0
  }

  breakOff(): void {
    this.#connection.socket.destroy()
  }
}
