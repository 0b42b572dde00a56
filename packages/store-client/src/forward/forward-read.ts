// One attempt to serve a read from one node. The client gets nothing before the node's first body byte has arrived. Until
// then another node can take over. If the node fails later, the connection is closed, so that there is never a short 200.
import { parseJson } from '@backpack/system'
import type { PhotoLifetime } from '@backpack/protocol'
import type { ServerResponse } from 'node:http'
import type { StoreRequest } from '../dispatch/exchange.js'
import type { StoreRequests } from '../dispatch/store-requests.js'
import type { ResponseHeaders, StoreNode } from '../node-client.js'
import { hasMetadata, storedHeadersIn } from '../node-responses.js'
import {
  ownBytesOf,
  type RecognizedHead,
  type RequestController,
  type ResponseChunk,
  type ResponseHandler,
  type ResponseHead,
} from '../transports/transport.js'
import { yieldsAfter } from './fair-scheduling.js'
import type { KnownHeads } from './known-heads.js'
import { HttpOutput, type RawClient, RawOutput, type ReadOutput } from './read-outputs.js'

interface Read {
  readonly stores: StoreRequests
  readonly node: StoreNode
  readonly method: 'GET' | 'HEAD'
  readonly path: string
}

export interface HttpRead extends Read {
  readonly headers: Readonly<Record<string, string>>
  /** If absent, the client gets the node's response unchanged. */
  readonly shape?: ResponseShape
  /** The node is paused while this much is buffered for the client. */
  readonly bufferBytesMax: number
  readonly lifetime: PhotoLifetime
}

export interface RawRead extends Read {
  readonly lifetime: Pick<PhotoLifetime, 'maxAgeSeconds'>
  /** The heads of earlier responses. */
  readonly heads: KnownHeads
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
const explanationBytesMax = 4_096
const noHeaders = {}
const nothing = Buffer.alloc(0)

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

/** For a client of node:http. Resolves when the attempt is over. Never rejects. */
export function forwardRead(
  { stores, node, method, path, headers, shape, bufferBytesMax, lifetime }: HttpRead,
  response: ServerResponse,
): Promise<ReadEnd> {
  return new Promise((resolve) => {
    const onClose = () => attempt.abort({ outcome: 'gone' })
    const attempt = new ReadAttempt(new HttpOutput(response, bufferBytesMax, lifetime), shape, (end) => {
      response.off('close', onClose)
      // An HttpOutput accepts every head.
      resolve(end as ReadEnd)
    })
    response.on('close', onClose)
    attempt.start(stores, node, { method, path, headers, mayQueue: true })
  })
}

/**
 * For a client of a fast path. Resolves with undefined if the response has no length, so that only forwardRead() can forward it. The
 * client has then received nothing. Never rejects.
 */
export function forwardRawRead(
  { stores, node, method, path, lifetime, heads }: RawRead,
  client: RawClient,
): Promise<ReadEnd | undefined> {
  return new Promise((resolve) => {
    const attempt = new ReadAttempt(new RawOutput(client, heads, lifetime), undefined, resolve)
    attempt.start(stores, node, { method, path, headers: noHeaders, mayQueue: true, mayRepeat: 'freely' })
  })
}

class ReadAttempt implements ResponseHandler {
  readonly #output: ReadOutput
  readonly #shape: ResponseShape | undefined
  readonly #resolve: (end: ReadEnd | undefined) => void
  #controller: RequestController | undefined
  #status: number | undefined
  /** The result of the attempt if the node's response is not passed on to the client. */
  #unwanted: ReadEnd | undefined
  /** While headers are undecided: how much of the body they need, and what sets the head from it. */
  #undecided: { readonly sampleBytes: number; setHead(): Promise<unknown> } | undefined
  /** The beginning of a body whose headers are undecided, or of a failing node's error body. */
  #held: Buffer = nothing
  #isOver = false

  constructor(
    output: ReadOutput,
    shape: ResponseShape | undefined,
    resolve: (end: ReadEnd | undefined) => void,
  ) {
    this.#output = output
    this.#shape = shape
    this.#resolve = resolve
  }

  start(stores: StoreRequests, node: StoreNode, request: StoreRequest): void {
    if (this.#output.isGone()) this.#end({ outcome: 'gone' })
    else this.#controller = stores.dispatch(node, request, this)
  }

  onKnownHead(chunk: ResponseChunk): RecognizedHead | undefined {
    const known = this.#output.setKnownHead?.(chunk)
    if (known !== undefined) this.#status = 200
    return known
  }

  onHead(head: ResponseHead): undefined {
    const { status } = head
    this.#status = status
    this.#unwanted = unwantedResponse(status)
    if (this.#unwanted !== undefined) return
    const headers = headersToPassOn(head.headers)
    const shaped = this.#shape?.(status, headers)
    if (shaped !== undefined && 'outcome' in shaped) {
      this.#unwanted = shaped
      // An error response is short, so it may finish. An unwanted blob must not be transferred.
      if (status < 300) this.abort(shaped)
    } else if (shaped?.undecided !== undefined) this.#awaitSample(head, shaped.headers, shaped.undecided)
    else if (!this.#output.setHead(head, shaped?.headers ?? headers)) this.abort(undefined)
  }

  #awaitSample(
    head: ResponseHead,
    headers: Record<string, string>,
    { sampleBytes, decide }: UndecidedHeaders,
  ): void {
    const setHead = async () => this.#output.setHead(head, { ...headers, ...(await decide(this.#held)) })
    this.#undecided = { sampleBytes, setHead }
  }

  onData(chunk: ResponseChunk): boolean {
    if (this.#unwanted !== undefined) {
      if (this.#held.length < explanationBytesMax) this.#hold(chunk)
      return true
    }
    if (this.#undecided !== undefined) {
      this.#hold(chunk)
      if (this.#held.length < this.#undecided.sampleBytes) return true
      void this.#decideThen(this.#resume)
      return false
    }
    if (!this.#output.isGone())
      return this.#output.write(chunk, this.#resume) && !yieldsAfter(chunk.end - chunk.start, this.#resume)
    this.abort({ outcome: 'gone' })
    return true
  }

  #hold(chunk: ResponseChunk): void {
    this.#held = this.#held.length === 0 ? ownBytesOf(chunk) : Buffer.concat([this.#held, ownBytesOf(chunk)])
  }

  readonly #resume = (): void => {
    if (this.#output.isGone()) this.abort({ outcome: 'gone' })
    else this.#controller?.resume()
  }

  /** Never rejects. */
  async #decideThen(next: () => void): Promise<void> {
    try {
      await this.#undecided?.setHead()
      if (this.#isOver) return
      this.#undecided = undefined
      const memory = this.#held
      const sample = { memory, start: 0, end: memory.length, isReused: false }
      if (memory.length === 0 || this.#output.write(sample, next)) next()
    } catch {
      // Responding itself has failed.
      this.#output.breakOff()
      this.abort({ outcome: 'gone' })
    }
  }

  onEnd(): void {
    if (this.#isOver) return
    const unwanted = this.#unwanted
    if (unwanted !== undefined) {
      const isDamaged = unwanted.outcome === 'failed' && unwanted.status === 500 && saysDamaged(this.#held)
      this.#end(isDamaged ? { ...unwanted, damaged: true } : unwanted)
    } else if (this.#undecided !== undefined) void this.#decideThen(() => this.onEnd())
    else {
      this.#output.end()
      this.#end(this.#output.isGone() ? { outcome: 'gone' } : { outcome: 'sent', whole: true })
    }
  }

  onError(cause: unknown): void {
    if (this.#isOver) return
    if (this.#output.isGone()) this.#end({ outcome: 'gone' })
    else if (this.#output.hasBegun) {
      this.#output.breakOff()
      this.#end({ outcome: 'sent', whole: false })
    } else this.#end({ outcome: 'failed', status: this.#status, cause })
  }

  abort(end: ReadEnd | undefined): void {
    this.#end(end)
    this.#controller?.abort(new Error('The response is no longer needed'))
  }

  #end(end: ReadEnd | undefined): void {
    if (this.#isOver) return
    this.#isOver = true
    this.#resolve(end)
  }
}

/** The headers of a node that clients may see, without those about caches. */
export function headersToPassOn(headers: ResponseHeaders): Record<string, string> {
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
function saysDamaged(explanation: Buffer): boolean {
  return (parseJson(explanation.toString()) as { code?: unknown } | null | undefined)?.code === 'BLOB_DAMAGED'
}
