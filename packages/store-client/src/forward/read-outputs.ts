// Does the same as proxyRead() for a simple client request, without undici and node:http. The store's data is sent to the client
// directly from the read buffer, after a response head that is written into the buffer in front of it.
import { type PhotoCaching, photoCachingOf, type PhotoLifetime } from '@backpack/protocol'
import { endsTurn } from './fair-scheduling.js'
import { addCacheHeaders } from './cache-headers.js'
import type { StoreNode } from '../node-client.js'
import type { ResponseHead } from '../transports/response-head.js'
import type { KnownHead, KnownHeads } from './known-heads.js'
import type { ResponseChunk, ResponseHandler, NodeConnection } from '../transports/socket-connection.js'
import {
  addDocumentPolicy,
  explanationBytesMax,
  headersToPassOn,
  type ReadEnd,
  saysDamaged,
  unwantedResponse,
} from './forward-read.js'
import type { StoreRequests } from '../dispatch/store-requests.js'

export interface PlainClient {
  isGone(): boolean
  /** The head of a response, including its final line break. */
  headOf(status: number, headers: Readonly<Record<string, string>>): string
  /** Returns whether the bytes were flushed from the buffer. `onTaken` is called later in any case. */
  write(bytes: Buffer, onTaken: () => void): boolean
  /** Aborts the response: the rest of it will not arrive. */
  breakOff(): void
}

export interface PlainRead {
  readonly stores: StoreRequests
  readonly node: StoreNode
  readonly method: 'GET' | 'HEAD'
  readonly path: string
  readonly lifetime: Pick<PhotoLifetime, 'maxAgeSeconds'>
  /** The heads of earlier responses. */
  readonly heads: KnownHeads
}

const noHeaders = { getHeader: () => undefined }

/** Resolves with undefined if only proxyRead() can handle the read. The client has then received nothing. Never rejects. */
export function readPlainly(
  { stores, node, method, path, lifetime, heads }: PlainRead,
  client: PlainClient,
): Promise<ReadEnd | undefined> {
  return new Promise((resolve) => {
    const attempt = new PlainAttempt(client, { maxAgeSeconds: lifetime.maxAgeSeconds, heads, resolve })
    if (!stores.askPlainly(node, { method, path }, attempt)) resolve(undefined)
  })
}

interface AttemptContext {
  readonly maxAgeSeconds: number | undefined
  readonly heads: KnownHeads
  readonly resolve: (end: ReadEnd | undefined) => void
}

class PlainAttempt implements ResponseHandler {
  readonly #client: PlainClient
  readonly #maxAgeSeconds: number | undefined
  readonly #heads: KnownHeads
  readonly #resolve: (end: ReadEnd | undefined) => void
  #status = 0
  /** Sent to the client before the next chunk. */
  #head: Buffer | undefined
  #hasBegun = false
  /** The result of the attempt if the response is not passed on to the client. */
  #unwanted: ReadEnd | undefined
  #explanation: Buffer = Buffer.alloc(0)
  #connection: NodeConnection | undefined
  /** Why reading from the store is paused. */
  #awaited: 'client' | 'turn' | undefined

  constructor(client: PlainClient, { maxAgeSeconds, heads, resolve }: AttemptContext) {
    this.#client = client
    this.#maxAgeSeconds = maxAgeSeconds
    this.#heads = heads
    this.#resolve = resolve
  }

  onKnownHead({ memory, start, end }: ResponseChunk): KnownHead | undefined {
    const known = this.#heads.find(memory, { start, end }, this.#maxAgeSeconds)
    if (known === undefined) return undefined
    this.#status = 200
    // A chunk follows immediately, so no other response can change the head in between.
    this.#head = known.answer
    return known
  }

  onHead(head: ResponseHead): undefined {
    const { status, headers: given } = head
    this.#status = status
    this.#unwanted = unwantedResponse(status)
    if (this.#unwanted !== undefined) return
    const headers = headersToPassOn(given)
    const caching: PhotoCaching = photoCachingOf(given)
    addDocumentPolicy(noHeaders, headers)
    addCacheHeaders(noHeaders, headers, {
      status,
      lifetime: { maxAgeSeconds: this.#maxAgeSeconds },
      caching,
    })
    this.#head = Buffer.from(this.#client.headOf(status, headers), 'latin1')
    // How long a response may be cached can depend on the current time.
    const { expiresAtMs, ownExpires } = caching
    if (status === 200 && !head.closes && expiresAtMs === undefined && ownExpires === undefined)
      this.#heads.note(head, Buffer.from(this.#head), this.#maxAgeSeconds)
  }

  onPart({ memory, start, end }: ResponseChunk, connection: NodeConnection): boolean {
    if (this.#unwanted !== undefined) {
      if (this.#explanation.length < explanationBytesMax)
        this.#explanation = Buffer.concat([this.#explanation, memory.subarray(start, end)])
      return true
    }
    if (this.#client.isGone()) {
      connection.fail(new Error('The client is gone'))
      return true
    }
    const headAt = start - (this.#head?.length ?? 0)
    if (this.#head !== undefined) memory.set(this.#head, headAt)
    this.#head = undefined
    this.#hasBegun = true
    this.#connection = connection
    if (!this.#client.write(memory.subarray(headAt, end), this.#onTaken)) this.#awaited = 'client'
    else if (endsTurn(end - start, this.#resume)) this.#awaited = 'turn'
    return this.#awaited === undefined
  }

  readonly #onTaken = (): void => {
    if (this.#awaited === 'client') this.#resume()
  }

  readonly #resume = (): void => {
    this.#awaited = undefined
    if (this.#client.isGone()) this.#connection?.fail(new Error('The client is gone'))
    else this.#connection?.goOn()
  }

  onEnd(): void {
    if (this.#unwanted !== undefined) {
      this.#resolve(this.#explained(this.#unwanted))
      return
    }
    if (this.#head !== undefined) this.#client.write(this.#head, this.#onTaken)
    this.#resolve(this.#client.isGone() ? { outcome: 'gone' } : { outcome: 'sent', whole: true })
  }

  #explained(end: ReadEnd): ReadEnd {
    const isDamaged = end.outcome === 'failed' && end.status === 500 && saysDamaged(this.#explanation)
    return isDamaged ? { ...end, damaged: true } : end
  }

  onFailure(cause: Error | undefined): void {
    if (this.#client.isGone()) this.#resolve({ outcome: 'gone' })
    else if (cause === undefined) this.#resolve(undefined)
    else if (this.#hasBegun) {
      this.#client.breakOff()
      this.#resolve({ outcome: 'sent', whole: false })
    } else this.#resolve({ outcome: 'failed', status: this.#status === 0 ? undefined : this.#status, cause })
  }
}
