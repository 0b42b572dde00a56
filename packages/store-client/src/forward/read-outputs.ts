// Where a forwarded read goes: to a response of node:http, or directly to the connection of a fast path.
import {
  documentPolicyFor,
  documentPolicyHeader,
  photoCachingOf,
  type PhotoLifetime,
} from '@backpack/protocol'
import type { ServerResponse } from 'node:http'
import {
  ownBytesOf,
  type RecognizedHead,
  type ResponseChunk,
  type ResponseHead,
} from '../transports/transport.js'
import type { ChunkSink } from '../dispatch/streamed-body.js'
import { yieldsAfter } from './fair-scheduling.js'
import { addCacheHeaders, type SetHeaders } from './cache-headers.js'
import type { KnownHeads } from './known-heads.js'

const noHeaders = { getHeader: () => undefined }

export interface ReadOutput {
  /** Whether the client has received anything. */
  readonly hasBegun: boolean
  isGone(): boolean
  /** Instead of setHead(), if `chunk` begins with a head like an earlier one. */
  setKnownHead?(chunk: ResponseChunk): RecognizedHead | undefined
  /** The head is sent with the first chunk, or at the end. Returns false if this output cannot send such a response. */
  setHead(head: ResponseHead, headers: Record<string, string>): boolean
  /** Returns false if the node must pause. `resume` is then called later. */
  write(chunk: ResponseChunk, resume: () => void): boolean
  end(): void
  /** Aborts the response: the rest of it will not arrive. */
  breakOff(): void
}

export interface RawClient {
  isGone(): boolean
  /** The head of a response, including its final line break. */
  headOf(status: number, headers: Readonly<Record<string, string>>): string
  /** Returns whether the bytes were flushed from the buffer. `onFlushed` is called later in any case. The body begins after `headBytes`. */
  write(bytes: Buffer, onFlushed: () => void, headBytes?: number): boolean
  /** Aborts the response: the rest of it will not arrive. */
  breakOff(): void
}

/** For forwardBody(). A chunk is taken when the kernel has it. `onGone` must destroy the body. */
export function sinkOf(client: Pick<RawClient, 'isGone' | 'write'>, onGone: () => void): ChunkSink {
  return (bytes, resume) => {
    const goOn = () => {
      if (client.isGone()) onGone()
      resume()
    }
    const isFlushed: boolean = client.write(bytes, () => {
      if (!isFlushed) goOn()
      else if (client.isGone()) onGone()
    })
    return isFlushed && !yieldsAfter(bytes.length, goOn)
  }
}

export class HttpOutput implements ReadOutput {
  readonly #response: ServerResponse
  readonly #bufferBytesMax: number
  readonly #lifetime: PhotoLifetime
  #head: ResponseHead | undefined
  #headers: Record<string, string> | undefined

  constructor(response: ServerResponse, bufferBytesMax: number, lifetime: PhotoLifetime) {
    this.#response = response
    this.#bufferBytesMax = bufferBytesMax
    this.#lifetime = lifetime
  }

  get hasBegun(): boolean {
    return this.#response.headersSent
  }

  isGone(): boolean {
    return this.#response.destroyed
  }

  setHead(head: ResponseHead, headers: Record<string, string>): boolean {
    this.#head = head
    this.#headers = headers
    return true
  }

  write(chunk: ResponseChunk, resume: () => void): boolean {
    const response = this.#response
    this.#writeHead()
    // write() returns false even for a small photo whose headers are not sent yet. Only a full buffer pauses the node.
    if (response.write(ownBytesOf(chunk)) || response.writableLength < this.#bufferBytesMax) return true
    response.once('drain', resume)
    return false
  }

  end(): void {
    this.#writeHead()
    if (!this.#response.writableEnded) this.#response.end()
  }

  breakOff(): void {
    if (!this.#response.writableFinished) this.#response.destroy()
  }

  #writeHead(): void {
    const response = this.#response
    if (response.headersSent || this.#head === undefined || this.#headers === undefined) return
    const { status, headers: given } = this.#head
    // Caches replace headers by those of a 304. The policy that came with the blob must stay.
    if (status === 304) response.removeHeader(documentPolicyHeader)
    else addDocumentPolicy(response, this.#headers)
    addCacheHeaders(response, this.#headers, {
      status,
      lifetime: this.#lifetime,
      caching: photoCachingOf(given),
    })
    response.writeHead(status, this.#headers)
  }
}

/** Sends the store's data directly from the transport's buffer, after a head that is written into the buffer in front of it. */
export class RawOutput implements ReadOutput {
  hasBegun = false
  readonly #client: RawClient
  readonly #heads: KnownHeads
  readonly #maxAgeSeconds: number | undefined
  /** Sent to the client before the next chunk. */
  #head: Buffer | undefined
  /** Set while the client has not taken the last chunk. */
  #resume: (() => void) | undefined

  constructor(client: RawClient, heads: KnownHeads, { maxAgeSeconds }: PhotoLifetime) {
    this.#client = client
    this.#heads = heads
    this.#maxAgeSeconds = maxAgeSeconds
  }

  isGone(): boolean {
    return this.#client.isGone()
  }

  setKnownHead(chunk: ResponseChunk): RecognizedHead | undefined {
    const known = this.#heads.find(chunk.memory, chunk, this.#maxAgeSeconds)
    // A chunk follows immediately, so no other response can change the head in between.
    this.#head = known?.clientHead
    return known
  }

  setHead(head: ResponseHead, headers: Record<string, string>): boolean {
    if (head.bodyBytes === undefined) return false
    const { status } = head
    const maxAgeSeconds = this.#maxAgeSeconds
    const caching = photoCachingOf(head.headers)
    addDocumentPolicy(noHeaders, headers)
    addCacheHeaders(noHeaders, headers, { status, lifetime: { maxAgeSeconds }, caching })
    this.#head = Buffer.from(this.#client.headOf(status, headers), 'latin1')
    // How long a response may be cached can depend on the current time.
    if (status === 200 && caching.expiresAtMs === undefined && caching.ownExpires === undefined)
      this.#heads.note(head, Buffer.from(this.#head), maxAgeSeconds)
    return true
  }

  write(chunk: ResponseChunk, resume: () => void): boolean {
    this.hasBegun = true
    const headBytes = this.#head?.length ?? 0
    if (this.#client.write(this.#withHead(chunk), this.#onFlushed, headBytes)) return true
    this.#resume = resume
    return false
  }

  #withHead({ memory, start, end }: ResponseChunk): Buffer {
    const head = this.#head
    if (head === undefined) return memory.subarray(start, end)
    this.#head = undefined
    if (head.length > start) return Buffer.concat([head, memory.subarray(start, end)])
    memory.set(head, start - head.length)
    return memory.subarray(start - head.length, end)
  }

  readonly #onFlushed = (): void => {
    const resume = this.#resume
    this.#resume = undefined
    resume?.()
  }

  end(): void {
    if (this.#head !== undefined) this.#client.write(this.#head, this.#onFlushed, this.#head.length)
  }

  breakOff(): void {
    this.#client.breakOff()
  }
}

/** Not the store's own policy: a gateway may send another type than the stored one. */
function addDocumentPolicy(response: SetHeaders, headers: Record<string, string>): void {
  const type = headers['content-type']
  const policy = type === undefined ? undefined : documentPolicyFor(type)
  if (policy === undefined) return
  // A browser applies each policy in the header, so a configured one still holds.
  const configured = response.getHeader(documentPolicyHeader)
  headers[documentPolicyHeader] = configured === undefined ? policy : `${String(configured)}, ${policy}`
}
