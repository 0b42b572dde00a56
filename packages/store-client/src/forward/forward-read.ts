// One attempt to serve a read from one node. The client gets nothing before the node's first body byte has arrived. Until
// then another node can take over. If the node fails later, the connection is closed, so that there is never a short 200.
import {
  documentPolicyFor,
  documentPolicyHeader,
  type PhotoCaching,
  photoCachingOf,
  type PhotoLifetime,
} from '@backpack/protocol'
import type { ServerResponse } from 'node:http'
import type { IncomingHttpHeaders } from 'undici/types/header.js'
import type { Dispatcher } from 'undici'
import { endsTurn } from './fair-scheduling.js'
import { addCacheHeaders, type SetHeaders } from './cache-headers.js'
import { hasMetadata, storedHeadersIn } from '../node-responses.js'
import type { StoreNode } from '../node-client.js'
import type { PassedOnRequest, StoreRequests } from '../dispatch/store-requests.js'

export interface ReadRequest extends PassedOnRequest {
  readonly stores: StoreRequests
  readonly node: StoreNode
  /** If absent, the client gets the node's response unchanged. */
  readonly shape?: ResponseShape
  /** The node is paused while this much is buffered for the client. */
  readonly bufferBytesMax: number
  readonly lifetime: PhotoLifetime
}

/**
 * Changes or refuses a response before the client sees any of it. Called only for responses that another node would not
 * improve. If it returns a 'refused' result, the body is discarded.
 */
export type ResponseShape = (
  status: number,
  headers: Record<string, string>,
) => ShapedResponse | Extract<ReadEnd, { outcome: 'refused' }>

export interface ShapedResponse {
  readonly headers: Record<string, string>
  readonly undecided?: UndecidedHeaders
}

/** Headers that depend on the body. The node waits until they are known. */
export interface UndecidedHeaders {
  /** How much of the body is needed, if it is that long. */
  readonly sampleBytes: number
  /** Returns more headers. Must not reject. */
  decide(sample: Buffer): Promise<Record<string, string>>
}

export type ReadEnd =
  /** The client got its response, as far as the node sent it. */
  | { readonly outcome: 'sent' /** False if the node failed in the middle. */; readonly whole: boolean }
  /** The client disconnected first. */
  | { readonly outcome: 'gone' }
  | { readonly outcome: 'missing' }
  /** Decided by the shape; the client has no response yet. */
  | {
      readonly outcome: 'refused'
      readonly status: number
      readonly headers: Readonly<Record<string, string>>
    }
  /** There was no response, or another node may have a better one. */
  | {
      readonly outcome: 'failed'
      readonly status: number | undefined
      readonly cause: unknown
      /** The node's copy of the blob is damaged. */
      readonly damaged?: boolean
    }

/** How much of a failing node's error body is read. */
export const explanationBytesMax = 4_096

const passedOn: ReadonlySet<string> = new Set([
  'content-type',
  'content-length',
  'content-range',
  'etag',
  'last-modified',
  'accept-ranges',
  'x-content-type-options',
  'x-backpack-version',
  'x-backpack-expires-at',
])

/** Resolves when the attempt is over. Never rejects. */
export function proxyRead(
  { stores, node, method, path, headers, shape, bufferBytesMax, lifetime }: ReadRequest,
  response: ServerResponse,
): Promise<ReadEnd> {
  return new Promise((resolve) => {
    const attempt = new ReadAttempt({ response, bufferBytesMax, shape, lifetime, resolve })
    stores.passOn(node, { method, path, headers }, attempt)
  })
}

interface AttemptParts {
  readonly response: ServerResponse
  readonly bufferBytesMax: number
  readonly shape: ResponseShape | undefined
  readonly lifetime: PhotoLifetime
  readonly resolve: (end: ReadEnd) => void
}

class ReadAttempt implements Dispatcher.DispatchHandler {
  readonly #response: ServerResponse
  readonly #bufferBytesMax: number
  readonly #shape: ResponseShape | undefined
  readonly #lifetime: PhotoLifetime
  readonly #resolve: (end: ReadEnd) => void
  readonly #onClose = () => this.#clientIsGone()
  /** Reached only if responding itself fails. */
  readonly #onFault = () => this.#response.destroy()
  #controller: Dispatcher.DispatchController | undefined
  /** The result of the attempt if the node's response is not passed on to the client. */
  #unwanted: ReadEnd | undefined
  #status = 0
  #headers: Record<string, string> = {}
  #caching: PhotoCaching = {}
  #undecided: UndecidedHeaders | undefined
  /** The beginning of a body whose headers are undecided, or of a failing node's error body. */
  #held: Buffer = Buffer.alloc(0)
  #over = false

  constructor({ response, bufferBytesMax, shape, lifetime, resolve }: AttemptParts) {
    this.#response = response
    this.#bufferBytesMax = bufferBytesMax
    this.#shape = shape
    this.#lifetime = lifetime
    this.#resolve = resolve
    response.on('close', this.#onClose)
  }

  onRequestStart(controller: Dispatcher.DispatchController): void {
    this.#controller = controller
    if (this.#over || this.#response.destroyed) controller.abort(new Error('The client is gone'))
  }

  onResponseStart(
    controller: Dispatcher.DispatchController,
    status: number,
    headers: IncomingHttpHeaders,
  ): void {
    if (status < 200) return
    this.#unwanted = unwantedResponse(status)
    this.#status = status
    this.#headers = headersToPassOn(headers)
    this.#caching = photoCachingOf(headers)
    if (this.#shape !== undefined && this.#unwanted === undefined) this.#reshape(this.#shape, controller)
  }

  #reshape(shape: ResponseShape, controller: Dispatcher.DispatchController): void {
    const shaped = shape(this.#status, this.#headers)
    if (!('outcome' in shaped)) {
      this.#headers = shaped.headers
      this.#undecided = shaped.undecided
      return
    }
    this.#unwanted = shaped
    // An error response is short, so it may finish. An unwanted blob must not be transferred.
    if (this.#status >= 300) return
    this.#end(shaped)
    controller.abort(new Error('The answer is not wanted'))
  }

  onResponseData(controller: Dispatcher.DispatchController, chunk: Buffer): void {
    if (this.#over) return
    if (this.#unwanted !== undefined) {
      if (this.#held.length < explanationBytesMax) this.#held = Buffer.concat([this.#held, chunk])
      return
    }
    if (this.#undecided !== undefined) {
      this.#hold(controller, this.#undecided, chunk)
      return
    }
    const response = this.#response
    if (!response.headersSent) this.#writeHead(this.#headers)
    // write() returns false even for a small photo whose headers are not sent yet. Only a full buffer pauses the node.
    if (!response.write(chunk) && response.writableLength >= this.#bufferBytesMax) {
      controller.pause()
      response.once('drain', () => controller.resume())
    } else if (endsTurn(chunk.length, () => controller.resume())) controller.pause()
  }

  #hold(controller: Dispatcher.DispatchController, undecided: UndecidedHeaders, chunk: Buffer): void {
    this.#held = this.#held.length === 0 ? chunk : Buffer.concat([this.#held, chunk])
    if (this.#held.length < undecided.sampleBytes) return
    controller.pause()
    void this.#decide(undecided).then(() => controller.resume(), this.#onFault)
  }

  async #decide({ decide }: UndecidedHeaders): Promise<void> {
    const decided = await decide(this.#held)
    if (this.#over) return
    this.#undecided = undefined
    this.#writeHead({ ...this.#headers, ...decided })
    if (this.#held.length > 0) this.#response.write(this.#held)
  }

  onResponseEnd(): void {
    if (this.#unwanted !== undefined) {
      this.#end(this.#explained(this.#unwanted))
      return
    }
    if (this.#undecided === undefined) this.#finish()
    else void this.#decide(this.#undecided).then(() => this.#finish(), this.#onFault)
  }

  #writeHead(headers: Record<string, string>): void {
    const response = this.#response
    // Caches replace headers by those of a 304. The policy that came with the blob must stay.
    if (this.#status === 304) response.removeHeader(documentPolicyHeader)
    else addDocumentPolicy(response, headers)
    addCacheHeaders(response, headers, {
      status: this.#status,
      lifetime: this.#lifetime,
      caching: this.#caching,
    })
    response.writeHead(this.#status, headers)
  }

  #explained(end: ReadEnd): ReadEnd {
    return end.outcome === 'failed' && end.status === 500 && saysDamaged(this.#held)
      ? { ...end, damaged: true }
      : end
  }

  #finish(): void {
    if (this.#over) return
    const response = this.#response
    if (!response.headersSent) this.#writeHead(this.#headers)
    if (!response.writableEnded) response.end()
    this.#end({ outcome: 'sent', whole: true })
  }

  onResponseError(_controller: Dispatcher.DispatchController | undefined, cause: Error): void {
    if (this.#over) return
    if (!this.#response.headersSent) {
      this.#end({ outcome: 'failed', status: this.#status === 0 ? undefined : this.#status, cause })
      return
    }
    if (!this.#response.writableFinished) this.#response.destroy()
    this.#end({ outcome: 'sent', whole: false })
  }

  #clientIsGone(): void {
    if (this.#over) return
    this.#end({ outcome: 'gone' })
    this.#controller?.abort(new Error('The client is gone'))
  }

  #end(end: ReadEnd): void {
    if (this.#over) return
    this.#over = true
    this.#response.off('close', this.#onClose)
    this.#resolve(end)
  }
}

/** Not the store's own policy: a gateway may send another type than the stored one. */
export function addDocumentPolicy(response: SetHeaders, headers: Record<string, string>): void {
  const type = headers['content-type']
  const policy = type === undefined ? undefined : documentPolicyFor(type)
  if (policy === undefined) return
  // A browser applies each policy in the header, so a configured one still holds.
  const configured = response.getHeader(documentPolicyHeader)
  headers[documentPolicyHeader] = configured === undefined ? policy : `${String(configured)}, ${policy}`
}

/** The headers of a node that clients may see, without those about caches. */
export function headersToPassOn(headers: IncomingHttpHeaders): Record<string, string> {
  const chosen = hasMetadata(headers) ? storedHeadersIn(headers) : {}
  for (const name in headers) if (passedOn.has(name)) chosen[name] = headers[name] as string
  return chosen
}

/** Undefined if the response is for the client: found, unchanged, out of range, deleted, or an error in its request. */
export function unwantedResponse(status: number): ReadEnd | undefined {
  if (status === 404) return { outcome: 'missing' }
  // A 403 means that the store does not accept this coordinator's signature. Stores never redirect.
  const elsewhere = status >= 300 && status < 400 && status !== 304
  if (status >= 500 || status === 403 || status === 408 || status === 429 || elsewhere)
    return { outcome: 'failed', status, cause: undefined }
  return undefined
}

/** Stores describe their errors in JSON. */
export function saysDamaged(explanation: Buffer): boolean {
  try {
    return (JSON.parse(explanation.toString()) as { code?: unknown } | null)?.code === 'BLOB_DAMAGED'
  } catch {
    return false
  }
}
