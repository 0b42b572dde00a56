// A direct call as the request and the response of node:http, as far as fastify and the routes use them.
import type { DirectCall } from '@backpack/store-client'
import type { OutgoingHttpHeader, OutgoingHttpHeaders } from 'node:http'
import { Readable, Writable } from 'node:stream'
import type { HttpLimits } from '../http-limits.js'

/** The client whose share of the upload memory a call uses. A local coordinator has the same one on the port. */
export const directClient = '127.0.0.1'

export class CallRequest extends Readable {
  readonly method: string
  readonly headers: DirectCall['headers']
  readonly rawHeaders: readonly string[] = []
  readonly httpVersion = '1.1'
  readonly socket = { remoteAddress: directClient, destroyed: false }
  /** Stands for a valid signature. See AccessRequest. */
  readonly direct: Pick<DirectCall, 'checksum'>
  url: string
  readonly #call: DirectCall
  #chunks: AsyncIterator<Buffer> | undefined

  constructor(call: DirectCall) {
    super()
    this.method = call.method
    this.headers = call.headers
    this.url = call.target
    this.direct = this.#call = call
  }

  /** Every chunk is copied: a write may outlive its call, and the caller then reuses its memory. */
  override _read(): void {
    const call = this.#call
    if (this.#chunks === undefined) {
      const body = call.body?.outgoing((isWaiting) => call.noteProgress(isWaiting))
      if (body === undefined || Buffer.isBuffer(body)) {
        if (body !== undefined) this.push(Buffer.from(body))
        this.push(null)
        return
      }
      this.#chunks = body[Symbol.asyncIterator]()
    }
    this.#chunks.next().then(
      (next) => {
        if (call.isOver) return
        // After an empty chunk a stream does not ask for another.
        if (next.done !== true && next.value.length === 0) this._read()
        else this.push(next.done === true ? null : Buffer.from(next.value))
      },
      (error: unknown) => call.fail(error),
    )
  }

  override _destroy(_error: Error | null, done: () => void): void {
    this.#chunks?.return?.().catch(() => undefined)
    done()
  }
}

/** A write calls back when the caller has taken the bytes, as one of node:http does when the kernel has them. */
export class CallResponse extends Writable {
  statusCode = 200
  headersSent = false
  readonly #call: DirectCall
  readonly #limits: HttpLimits
  readonly #headers: Record<string, string | string[]> = {}
  #stalled: NodeJS.Timeout | undefined
  #isFinishing = false

  constructor(call: DirectCall, limits: HttpLimits) {
    super()
    this.#call = call
    this.#limits = limits
    this.on('error', (error) => call.fail(error))
  }

  setHeader(name: string, value: OutgoingHttpHeader): this {
    this.#headers[name.toLowerCase()] = Array.isArray(value) ? value : String(value)
    return this
  }

  getHeader(name: string): string | string[] | undefined {
    return this.#headers[name.toLowerCase()]
  }

  getHeaders(): OutgoingHttpHeaders {
    return { ...this.#headers }
  }

  hasHeader(name: string): boolean {
    return this.getHeader(name) !== undefined
  }

  removeHeader(name: string): void {
    delete this.#headers[name.toLowerCase()]
  }

  writeHead(status: number, headers: OutgoingHttpHeaders = {}): this {
    for (const name in headers) this.setHeader(name, headers[name] ?? '')
    this.statusCode = status
    this.headersSent = true
    this.#call.writeHead(status, this.#headers)
    return this
  }

  /** Like a closed connection. A response that has ended closes by itself. */
  onCallOver(): void {
    if (!this.#isFinishing) this.destroy()
  }

  override _write(bytes: Buffer, _encoding: string, done: () => void): void {
    if (!this.headersSent) this.writeHead(this.statusCode)
    const onTaken = () => {
      clearTimeout(this.#stalled)
      done()
    }
    if (this.#call.write(bytes, onTaken)) done()
    else if (!this.destroyed) this.#stalled = failIfStalled(this.#call, bytes.length, this.#limits)
  }

  override _final(done: () => void): void {
    if (!this.headersSent) this.writeHead(this.statusCode)
    this.#isFinishing = true
    this.#call.end()
    done()
  }

  override _destroy(error: Error | null, done: () => void): void {
    clearTimeout(this.#stalled)
    if (!this.#call.isOver) this.#call.fail(error ?? new Error('The store has ended the response early'))
    done()
  }
}

/** For a caller that has paused the response. It gets as long as the slowest reader that the port accepts. */
export function failIfStalled(call: DirectCall, waitingBytes: number, limits: HttpLimits): NodeJS.Timeout {
  const waitMs = limits.stalledMs + (waitingBytes / limits.answerBytesPerSecondMin) * 1000
  return setTimeout(() => call.fail(new Error('The response was not read in time')), waitMs).unref()
}
