// The messages of node:http, with the sizes of their bodies. The counters of a socket would include heads and pipelined requests.
import { IncomingMessage, ServerResponse } from 'node:http'

export class CountedRequest extends IncomingMessage {
  /** On the clock of performance.now(). */
  readonly startedAtMs = performance.now()
  /** What has arrived so far. */
  bodyBytes = 0

  override push(chunk: unknown, encoding?: BufferEncoding): boolean {
    this.bodyBytes += sizeOf(chunk)
    return super.push(chunk, encoding)
  }
}

export class CountedResponse<
  Request extends IncomingMessage = CountedRequest,
> extends ServerResponse<Request> {
  /** When the first bytes were written, on the clock of performance.now(). Undefined if the client has left before. */
  begunAtMs: number | undefined
  /** What the connection has been given so far. */
  bodyBytes = 0
  /** Whether the server has broken it off. */
  isBroken = false

  override destroy(error?: Error): this {
    this.isBroken ||= !this.writableEnded && this.socket?.destroyed === false
    return super.destroy(error)
  }

  override write(...args: unknown[]): boolean {
    this.#count(args[0])
    return super.write(...(args as [unknown]))
  }

  override end(...args: unknown[]): this {
    this.#count(args[0])
    return super.end(...(args as [unknown]))
  }

  #count(chunk: unknown): void {
    if (this.destroyed) return
    this.begunAtMs ??= performance.now()
    if (this.req.method !== 'HEAD') this.bodyBytes += sizeOf(chunk)
  }
}

function sizeOf(chunk: unknown): number {
  if (typeof chunk === 'string') return Buffer.byteLength(chunk)
  return chunk instanceof Uint8Array ? chunk.length : 0
}
