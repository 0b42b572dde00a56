// The body of a PUT that comes in several pieces on a connection of a fast lane. They are read straight into their place behind the
// head of the request, so nothing is copied together.
import type { BodyReader, BodyWatch } from '../body-reader.js'

export interface FastPathBodyContext {
  readonly readInto: (place: Buffer | undefined) => void
  readonly bodies: BodyReader
  /** Room for the whole request. */
  readonly request: Buffer
  /** How much of the request is there already. */
  readonly receivedBytes: number
  /** Gets what comes, in order. */
  readonly onPart: (bytes: Buffer) => void
  /** When node:http gets the rest. */
  readonly untilMs: number
}

/** More would keep other clients waiting. */
const readBytesMax = 512 * 1024

export class FastPathBody {
  /** Resolves when everything is there. Rejects if the body is too slow, or was given up. */
  readonly whole: Promise<void>
  readonly #parts: FastPathBodyContext
  readonly #watch: BodyWatch
  #receivedBytes: number
  #isOver = false
  #settle: (error?: Error) => void = () => undefined

  constructor(parts: FastPathBodyContext) {
    this.#parts = parts
    this.#receivedBytes = parts.receivedBytes
    this.#watch = parts.bodies.watch((error) => this.stop(error))
    this.whole = new Promise((resolve, reject) => {
      this.#settle = (error) => (error === undefined ? resolve() : reject(error))
    })
    // The daemon may refuse the upload before it asks for the body.
    this.whole.catch(() => undefined)
    this.#readOn()
  }

  /** What has come of the request. */
  get received(): Buffer {
    return this.#parts.request.subarray(0, this.#receivedBytes)
  }

  /** Whether nothing more is read into the request. */
  get isOver(): boolean {
    return this.#isOver
  }

  isOverdue(nowMs: number): boolean {
    return !this.#isOver && nowMs > this.#parts.untilMs
  }

  get isWhole(): boolean {
    return this.#receivedBytes === this.#parts.request.length
  }

  /** `bytes` stand in their place. Ignores them after an error. */
  add(bytes: Buffer): void {
    if (this.#isOver) return
    this.#receivedBytes += bytes.length
    this.#watch.add(bytes.length)
    this.#parts.onPart(bytes)
    if (this.isWhole) this.stop()
    else this.#readOn()
  }

  stop(error?: Error): void {
    if (this.#isOver) return
    this.#isOver = true
    this.#watch.end()
    this.#parts.readInto(undefined)
    this.#settle(error)
  }

  #readOn(): void {
    const at = this.#receivedBytes
    this.#parts.readInto(this.#parts.request.subarray(at, at + readBytesMax))
  }
}
