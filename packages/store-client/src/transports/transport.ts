// What carries a request to a store and its response back. A transport does not sign, and has no deadline for the response: dispatch/
// does both for all of them. test/transports/transports.test.ts is the contract for any HTTP server, and test/http/transports.slow.test.ts of the
// store package that for a real store.
import { ReusedBuffers } from '@backpack/system'
import type { ResponseHeaders } from '../node-client.js'
import type { OpenProxied } from './load-proxy.js'
import type { ExpectedPeer } from './peer-proof.js'

export interface Transport {
  /**
   * Returns undefined, without calling the handler, if it cannot carry this request now. `url` has no trailing slash. The handler may
   * get an error before this returns.
   */
  send(url: string, request: TransportRequest, handler: TransportHandler): RequestController | undefined
  /** Requests in flight fail. Idempotent. */
  close(): void | Promise<void>
}

export interface ConnectionLimits {
  readonly connectionsPerNodeMax: number
  readonly connectMs: number
  /** Only the transport of undici uses it. */
  readonly proxy?: OpenProxied | undefined
}

export interface TransportRequest {
  readonly method: 'GET' | 'HEAD' | 'PUT' | 'POST' | 'DELETE'
  /** Sent unchanged: nothing is resolved, merged or decoded. */
  readonly path: string
  readonly headers: Readonly<Record<string, string>>
  readonly body?: TransportBody | undefined
  /** CRC-32 of the body, as eight hex digits. Over HTTP it is a part of the signature. */
  readonly checksum?: string | undefined
  /** The request is sent only on a connection whose peer has proved this. */
  readonly peer?: ExpectedPeer | undefined
}

export interface TransportBody {
  /** Undefined if the body is not in memory. */
  readonly pieces: readonly Buffer[] | undefined
  /** The bytes, or chunks as fast as they are taken. `onProgress` is called as TransportHandler.onProgress() must be. */
  outgoing(onProgress: (isWaiting: boolean) => void): Buffer | AsyncIterable<Buffer>
}

/** Both methods do nothing once the request is over. */
export interface RequestController {
  /** Continues after onData() has returned false. */
  resume(): void
  /** The handler gets `reason` in onError(). */
  abort(reason: Error): void
}

/** Receives one response: onHead(), onData() for each chunk, then onEnd(). onError() may end that at any point. */
export interface ResponseHandler {
  /**
   * A transport that has the head as bytes may offer them first: `chunk` begins with them. If the handler recognizes the head, onHead()
   * is not called.
   */
  onKnownHead?(chunk: ResponseChunk): RecognizedHead | undefined
  /** May return a buffer of `head.bodyBytes`. The body is then read into it, and onData() is not called. */
  onHead(head: ResponseHead, controller: RequestController): Buffer | undefined
  /** False pauses the response, including its end, until resume(). */
  onData(chunk: ResponseChunk): boolean
  onEnd(): void
  onError(error: unknown): void
}

export interface TransportHandler extends ResponseHandler {
  /** The request has left the transport's queue. */
  onStart(): void
  /** The store has sent or accepted something, and more is awaited. False: the source of the request's body is awaited instead. */
  onProgress(isWaiting: boolean): void
  /** Instead of onHead(): the transport cannot encode the request or parse the response. The store may have received the request. */
  onUnsupported(cause: Error): void
}

/** The memory of whole responses. A buffer passes from a store to a client's socket without a copy. */
export const bodyBuffers = new ReusedBuffers({ freeBytesMax: 16 * 1024 * 1024, freeMax: 64 })

export interface ResponseHead {
  /** The whole body, if it is in `bodyBuffers` already. A handler that returns it from onHead() owns its memory. */
  readonly body?: Buffer | undefined
  readonly status: number
  /** Names in lower case. */
  readonly headers: ResponseHeaders
  /** The size of the body that follows, so 0 for a HEAD. Undefined if it is not announced. */
  readonly bodyBytes: number | undefined
  /** The whole head, if one like it may be offered to onKnownHead() later. Valid only during onHead(). */
  readonly bytes: Buffer | undefined
}

export interface RecognizedHead {
  readonly headBytes: number
  readonly sizeBytes: number
}

/** The bytes `memory[start..end)`. */
export interface ResponseChunk {
  readonly memory: Buffer
  readonly start: number
  readonly end: number
  /**
   * If true, the memory is overwritten as soon as the response continues, but never if it fails first. Until then the handler may write into the memory before
   * `start`. If false, the chunk is all of `memory`, and the handler may keep it.
   */
  readonly isReused: boolean
}

const headerNamePattern = /^[\w!#$%&'*+.^`|~-]+$/
const headerValuePattern = /^[\t\u0020-\u007e\u0080-\u00ff]*$/

/** For any other header, undici reports what is wrong. */
export function isSendableHeader(name: string, value: string): boolean {
  return headerNamePattern.test(name) && headerValuePattern.test(value)
}

/** The bytes of a chunk, in memory that the handler may keep. */
export function ownBytesOf({ memory, start, end, isReused }: ResponseChunk): Buffer {
  return isReused ? Buffer.from(memory.subarray(start, end)) : memory
}
