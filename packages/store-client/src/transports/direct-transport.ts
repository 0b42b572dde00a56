// The transport to a store of this process. A request is a method call: no socket, no HTTP syntax and no signature. The store runs it
// through the same handlers as a request from its port.
import { type Fence, trimHeaderValue } from '@backpack/protocol'
import {
  bodyBuffers,
  isSendableHeader,
  type RequestController,
  type ResponseChunk,
  type ResponseHead,
  type Transport,
  type TransportBody,
  type TransportHandler,
  type TransportRequest,
} from './transport.js'

/** By the URL that the cluster configuration has for the store. */
export type DirectStores = ReadonlyMap<string, DirectStore>

export interface DirectStore {
  readonly storeUuid: string | undefined
  /** False once the store's port accepts no connections. */
  readonly isOpen: boolean
  /** True only if a lookup of the name with this fence would find nothing now. False says nothing. See NodeClient.lacks(). */
  lacks(name: string, fence: Fence | undefined, fences: boolean): boolean
  /** Must not respond before it returns. */
  serve(call: DirectCall): void
}

/** A request as its store sees it. The methods do nothing once the call is over. */
export interface DirectCall {
  readonly method: TransportRequest['method']
  readonly target: string
  /** As node:http would give them: names in lower case, and trimmed values. */
  readonly headers: Readonly<Record<string, string>>
  /** What a signature would say about the body. */
  readonly checksum: string | undefined
  /** The caller's memory. The store must copy what it needs, and must not read it once the call is over. */
  readonly body: TransportBody | undefined
  readonly isOver: boolean
  /** Called once, when the response has been taken, or the call has failed or was aborted. */
  onOver: () => void
  /** For TransportBody.outgoing(). */
  noteProgress(isWaiting: boolean): void
  /** Returns memory for the body or for its next chunk, which then needs no copy. The store must not use it after write(). */
  takeMemory(bytes: number): Buffer
  /** `body` is what a single write() is going to get. */
  writeHead(status: number, headers: Readonly<Record<string, string | string[]>>, body?: Buffer): void
  /**
   * Copies the bytes, unless they are from takeMemory(). If it returns false, no others may follow before `onTaken` is called, which a
   * failed call never does.
   */
  write(bytes: Buffer, onTaken?: () => void): boolean
  /** May be called before the last chunk has been taken. */
  end(): void
  /** Like a broken connection. */
  fail(error: unknown): void
}

interface StoreAddress {
  readonly url: string
  readonly storeUuid?: string | undefined
}

/** Undefined unless the node is an open store of this process. */
export function directStoreOf(
  stores: DirectStores | undefined,
  { url, storeUuid }: StoreAddress,
): DirectStore | undefined {
  const store = stores?.get(url)
  return store?.isOpen === true && (storeUuid === undefined || storeUuid === store.storeUuid)
    ? store
    : undefined
}

export class DirectTransport implements Transport {
  readonly #stores: DirectStores
  readonly #calls = new Set<Call>()

  constructor(stores: DirectStores) {
    this.#stores = stores
  }

  /** Any other request goes to the node's address, where a closed store is unreachable and another store refuses the signature. */
  reaches(node: StoreAddress): boolean {
    return directStoreOf(this.#stores, node) !== undefined
  }

  send(url: string, request: TransportRequest, handler: TransportHandler): RequestController | undefined {
    const store = this.#stores.get(url)
    const headers = receivedHeaders(request.headers)
    if (store?.isOpen !== true || headers === undefined) return undefined
    const call = new Call(request, headers, handler, this.#calls)
    handler.onStart()
    store.serve(call)
    return call
  }

  close(): void {
    for (const call of this.#calls) call.fail(new Error('The client is closed'))
  }
}

/** A small first chunk gets room for a head before it. */
const joinedBytesMax = 128 * 1024
const headRoomBytes = 2048
const noop = () => undefined

class Call implements DirectCall, RequestController {
  readonly method: TransportRequest['method']
  readonly target: string
  readonly headers: Readonly<Record<string, string>>
  readonly checksum: string | undefined
  readonly body: TransportBody | undefined
  isOver = false
  onOver: () => void = noop
  readonly #handler: TransportHandler
  readonly #calls: Set<Call>
  #head: ResponseHead | undefined
  /** The handler's buffer for the body. */
  #destination: Buffer | undefined
  /** What takeMemory() has returned, until it is written. */
  #memory: Buffer | undefined
  #sentBytes = 0
  /** Set while the handler has paused the response. */
  #onTaken: (() => void) | undefined
  #hasEnded = false

  constructor(
    request: TransportRequest,
    headers: Readonly<Record<string, string>>,
    handler: TransportHandler,
    calls: Set<Call>,
  ) {
    this.method = request.method
    this.target = request.path
    this.headers = headers
    this.checksum = request.checksum
    this.body = request.body
    this.#handler = handler
    this.#calls = calls.add(this)
  }

  noteProgress(isWaiting: boolean): void {
    if (!this.isOver && this.#head === undefined) this.#handler.onProgress(isWaiting)
  }

  takeMemory(bytes: number): Buffer {
    this.#memory = bodyBuffers.take(bytes)
    return this.#memory
  }

  writeHead(status: number, headers: Readonly<Record<string, string | string[]>>, body?: Buffer): void {
    if (this.isOver) return
    const hasNoBody = this.method === 'HEAD' || status === 204 || status === 304
    const length = hasNoBody ? 0 : headers['content-length']
    const bodyBytes = length === undefined ? undefined : Number(length)
    const offered = !hasNoBody && body?.buffer === this.#memory?.buffer ? body : undefined
    this.#head = { status, headers, bodyBytes, bytes: undefined, body: offered }
    this.#destination = this.#handler.onHead(this.#head, this)
  }

  write(bytes: Buffer, onTaken: () => void = noop): boolean {
    if (this.isOver || this.method === 'HEAD' || bytes.length === 0) return true
    const at = this.#sentBytes
    this.#sentBytes += bytes.length
    const bodyBytes = this.#head?.bodyBytes ?? Number.POSITIVE_INFINITY
    if (this.#sentBytes > bodyBytes) {
      this.fail(new Error('The store sent more than it had announced'))
      return true
    }
    const isOwn = bytes.buffer === this.#memory?.buffer
    if (isOwn) this.#memory = undefined
    if (this.#destination === bytes) return true
    if (this.#destination !== undefined) {
      this.#destination.set(bytes, at)
      if (isOwn) bodyBuffers.giveBack(bytes)
    } else if (!this.#offer(isOwn ? chunkInPlace(bytes) : this.#copyOf(bytes), onTaken)) return false
    if (this.#sentBytes < bodyBytes) this.#handler.onProgress(true)
    return true
  }

  /**
   * The handler gets a copy, because a client's socket may still be sending it after the call has failed. Such memory is never reused,
   * while the store needs its own back.
   */
  #copyOf(bytes: Buffer): ResponseChunk {
    const start = this.#sentBytes === bytes.length && bytes.length <= joinedBytesMax ? headRoomBytes : 0
    const memory = bodyBuffers.take(start + bytes.length)
    memory.set(bytes, start)
    return { memory, start, end: memory.length, isReused: true }
  }

  #offer(chunk: ResponseChunk, onTaken: () => void): boolean {
    const { memory } = chunk
    if (this.#handler.onData(chunk)) {
      if (!this.isOver) bodyBuffers.giveBack(memory)
      return true
    }
    this.#onTaken = () => {
      bodyBuffers.giveBack(memory)
      onTaken()
    }
    return false
  }

  resume(): void {
    const onTaken = this.#onTaken
    if (this.isOver || onTaken === undefined) return
    this.#onTaken = undefined
    if (this.#hasEnded) this.end()
    onTaken()
  }

  end(): void {
    this.#hasEnded = true
    if (this.isOver || this.#onTaken !== undefined) return
    if (this.#sentBytes < (this.#head?.bodyBytes ?? 0)) {
      this.fail(new Error('The store sent less than it had announced'))
      return
    }
    this.#close()
    this.#handler.onEnd()
    this.onOver()
  }

  abort(reason: Error): void {
    this.fail(reason)
  }

  fail(error: unknown): void {
    if (this.isOver) return
    this.#close()
    this.#handler.onError(error)
    this.onOver()
  }

  #close(): void {
    this.isOver = true
    this.#destination = undefined
    this.#calls.delete(this)
  }
}

/** The handler may write a head into the memory before the bytes. */
function chunkInPlace({ buffer, byteOffset: start, length }: Buffer): ResponseChunk {
  return { memory: Buffer.from(buffer, 0, start + length), start, end: start + length, isReused: true }
}

/** Undefined if HTTP could not carry one of them. */
function receivedHeaders(sent: TransportRequest['headers']): Record<string, string> | undefined {
  const headers: Record<string, string> = {}
  for (const name in sent) {
    const value = sent[name] as string
    if (!isSendableHeader(name, value)) return undefined
    headers[name.toLowerCase()] = trimHeaderValue(value)
  }
  return headers
}
