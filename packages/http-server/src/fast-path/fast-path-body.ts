// The body of a PUT that arrives in several chunks on a fast path connection. The chunks are read directly into position after the
// request head, so they need not be concatenated.
import type { BodyReader, BodyWatch } from '../bodies/body-reader.js'
import type { ChunkedBody } from './chunked-body.js'

export interface FastPathBodyContext {
  readonly readInto: (place: Buffer | undefined) => void
  readonly bodies: BodyReader
  /** The buffer for the whole request. */
  readonly request: Buffer
  /** For a chunked body. Then `request` is larger than needed. */
  readonly chunked?: ChunkedBody | undefined
  /** How many bytes of the request have already arrived. */
  readonly receivedBytes: number
  /** Receives each chunk, in order. */
  readonly onPart: (bytes: Buffer) => void
  /** The time at which the rest is handed over to node:http. */
  readonly untilMs: number
}

/** More would keep other clients waiting. */
const readBytesMax = 512 * 1024

export class FastPathBody {
  /** Resolves when the body is complete. Rejects if it is too slow, or was aborted. */
  readonly whole: Promise<void>
  readonly #context: FastPathBodyContext
  readonly #watch: BodyWatch
  #receivedBytes: number
  #isOver = false
  #settle: (error?: Error) => void = () => undefined

  constructor(context: FastPathBodyContext) {
    this.#context = context
    this.#receivedBytes = context.receivedBytes
    this.#watch = context.bodies.watch((error) => this.stop(error))
    this.whole = new Promise((resolve, reject) => {
      this.#settle = (error) => (error === undefined ? resolve() : reject(error))
    })
    // The daemon may reject the upload before it requests the body.
    this.whole.catch(() => undefined)
    this.#readOn()
  }

  /** The bytes of the request received so far. */
  get received(): Buffer {
    return this.#context.request.subarray(0, this.#receivedBytes)
  }

  /** Whether nothing more is read into the request. */
  get isOver(): boolean {
    return this.#isOver
  }

  isOverdue(nowMs: number): boolean {
    return !this.#isOver && nowMs > this.#context.untilMs
  }

  get isWhole(): boolean {
    return this.#context.chunked === undefined ? this.#isFull : this.#context.chunked.state === 'whole'
  }

  /** Whether node:http must take over at once. */
  get isUnusual(): boolean {
    const state = this.#context.chunked?.state
    return state === 'unusual' || (state === 'partial' && this.#isFull)
  }

  get #isFull(): boolean {
    return this.#receivedBytes === this.#context.request.length
  }

  /** `bytes` are already in position. Ignores them after an error. */
  add(bytes: Buffer): void {
    if (this.#isOver) return
    this.#receivedBytes += bytes.length
    this.#watch.add(bytes.length)
    this.#context.onPart(bytes)
    this.#context.chunked?.scan(this.received)
    if (this.isWhole) this.stop()
    else if (!this.isUnusual) this.#readOn()
  }

  stop(error?: Error): void {
    if (this.#isOver) return
    this.#isOver = true
    this.#watch.end()
    this.#context.readInto(undefined)
    this.#settle(error)
  }

  #readOn(): void {
    const at = this.#receivedBytes
    this.#context.readInto(this.#context.request.subarray(at, at + readBytesMax))
  }
}
