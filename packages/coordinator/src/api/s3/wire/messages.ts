// A request and its answer, whichever lane carries them.
import type { Readable } from 'node:stream'

/** By lower-case name. Each character of a value is a byte. A header that came several times has commas between its values. */
export type RequestHeaders = ReadonlyMap<string, string>

export interface S3Request {
  readonly method: string
  readonly target: string
  readonly headers: RequestHeaders
  /** Tells the clients apart that share a limit. */
  readonly client: string
  readonly body: RequestBody
}

/** A client that waits for 100 Continue gets it when its body is first asked for. */
export interface RequestBody {
  /** All bytes as they were sent. Undefined if they are too many for the memory, or nobody knows how many: then use parts(). */
  hold(): Promise<HeldBytes> | undefined
  parts(): AsyncIterable<Buffer>
}

export interface HeldBytes {
  readonly bytes: Buffer
  /** Idempotent. */
  readonly release: () => void
}

export type ResponseHeaders = Record<string, string>

export interface S3Response {
  readonly status: number
  /** The fast lane writes them unchecked. handleS3Request() adds Content-Length. */
  readonly headers: ResponseHeaders
  readonly body?: Buffer | Readable | undefined
  /** Of a stream, or of what a HEAD leaves out. */
  readonly sizeBytes?: number | undefined
}

/** Text from a query as a header has it: a character for each byte of its UTF-8. */
export function asHeaderValue(text: string): string {
  return Buffer.from(text).toString('latin1')
}
