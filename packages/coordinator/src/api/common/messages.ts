// A request and its response, whichever path carries them.
import type { Requester } from '@backpack/http-server'
import type { Readable } from 'node:stream'
import type { TrafficSubject } from '../../core/index.js'

/** By lower-case name. Each character of a value is a byte. A header that came several times has commas between its values. */
export type RequestHeaders = ReadonlyMap<string, string>

export interface ApiRequest {
  readonly method: string
  readonly target: string
  readonly headers: RequestHeaders
  /** Identifies the client among those that share a limit. Behind a trusted proxy, it is the client that the proxy names. */
  readonly client: string
  /** Whether the connection to this server has TLS. */
  readonly isTls?: boolean
  readonly body: RequestBody
  /** Undefined for a GET or HEAD. */
  readonly requester?: Requester | undefined
  /** For a GET or HEAD: whether the client has closed the connection, or its own side of it. */
  readonly hasEnded?: (() => boolean) | undefined
  /** Like `hasEnded`, but false for a client that has ended its side together with its request, and still waits. */
  readonly isAbandoned?: (() => boolean) | undefined
}

/** A client that waits for 100 Continue gets it when its body is first requested. */
export interface RequestBody {
  /** All bytes as they were sent. Undefined if the body is too large for memory, or its size is unknown: then use parts(). */
  hold(): Promise<HeldBytes> | undefined
  parts(): AsyncIterable<Buffer>
  /** For the file of a form, whose size is unknown: the size of the whole form. */
  readonly bytesMax?: number | undefined
}

export interface HeldBytes {
  readonly bytes: Buffer
  /** Idempotent. */
  readonly release: () => void
}

export type ResponseHeaders = Record<string, string>

export interface ApiResponse {
  readonly status: number
  /** The fast path writes them unchecked. handleS3Request() adds Content-Length. */
  readonly headers: ResponseHeaders
  readonly body?: Buffer | Readable | undefined
  /** The size of a stream, or of the body that a HEAD omits. A stream without Content-Length is sent in chunks. */
  readonly sizeBytes?: number | undefined
  /** Called once for a body that is a Buffer, when it no longer waits for the client. */
  readonly onSent?: (() => void) | undefined
  /** Whether this is the error for work that was dropped because the client had left. See isDropped(). */
  readonly isDropped?: boolean | undefined
  /** Without it, the request does not count as traffic. */
  readonly subject?: TrafficSubject | undefined
}

/** Converts query text to a header value: one character for each byte of its UTF-8. */
export function asHeaderValue(text: string): string {
  return Buffer.from(text).toString('latin1')
}

/** Whether a name and a text from a query or a form can become a header. */
export function isHeaderLine(name: string, text: string): boolean {
  return /^[\w!#$%&'*+.^`|~-]+$/.test(name) && !/[\0-\x08\n-\x1f\x7f]/.test(text)
}
