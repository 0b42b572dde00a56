// Serves a direct GET or HEAD of a small, live blob as the fast path does, and a GET of a blob or a range of up to 256 KiB.
// Everything else, including every error, is left to the routes.
import {
  type ByteRange,
  type Fence,
  fenceHeader,
  formatContentRange,
  parseFence,
  parseRange,
} from '@backpack/protocol'
import type { DirectCall } from '@backpack/store-client'
import { isPlain, type NamePlace } from '../../engine/blob/hot-chunks.js'
import { type HotReader, hotNeedleBytesMax } from '../../engine/blob/hot-reader.js'
import { scheduleLargeRead } from '../../engine/disk/long-reads.js'
import type { TableEntry } from '../../engine/key-map/table-segments.js'
import { chunkBytes } from '../../engine/volume/needle-format.js'
import type { Store } from '../../store.js'
import { admitRequest } from '../admit-request.js'
import { decodeTarget, isReservedTarget } from '../blob-target.js'
import { type FastPathNeedle, type FastPathResponse, headRoomBytes } from '../fast-path/fast-path-response.js'

/** Sends a whole response, and adds its Content-Length. The memory of the body is free afterwards. */
export type Respond = (
  call: DirectCall,
  status: number,
  headers: Record<string, string>,
  body?: Buffer,
) => void

export interface DirectReadsContext {
  readonly store: Store
  readonly reader: HotReader
  readonly response: FastPathResponse
  readonly route: (call: DirectCall) => void
  readonly respond: Respond
}

/** The caller gets the memory, which does not count towards the store's memory for downloads. */
const needleBytesMax = 256 * 1024
/** All stores share it, because a response is copied out of it at once. */
const scratch = Buffer.allocUnsafeSlow(headRoomBytes + hotNeedleBytesMax)

export class DirectReads {
  readonly #context: DirectReadsContext

  constructor(context: DirectReadsContext) {
    this.#context = context
  }

  /** Returns false if the routes must take the call. */
  take(call: DirectCall): boolean {
    if (call.headers['range'] !== undefined) return this.#takeRange(call)
    const { reader } = this.#context
    const text = this.#mayServe(call) ? ordinaryNameIn(call.target) : undefined
    if (text === undefined) return false
    const name = Buffer.from(text)
    const startedAtMs = performance.now()
    const place = { bytes: name, start: 0, end: name.length }
    const header = reader.read(name, place, scratch, headRoomBytes)
    if (header !== undefined) this.#send(call, { bytes: scratch, header }, startedAtMs)
    else if (reader.fitsIn(name, hotNeedleBytesMax)) void this.#serveCold(call, name, startedAtMs)
    else if (call.method !== 'GET' || !reader.fitsIn(name, needleBytesMax)) return false
    else {
      const recent = this.#findWhole(place)
      if (recent === undefined) void this.#serveCold(call, name, startedAtMs)
      else scheduleLargeRead(() => this.#serveWhole(call, place, startedAtMs), recent.lengthBytes)
    }
    return true
  }

  #takeRange(call: DirectCall): boolean {
    const { store, reader, route } = this.#context
    const { range: text, 'if-match': _, ...headers } = call.headers
    const range = parseRange(text)
    if (range === undefined || 'last' in range) return false
    const { start, end = Number.POSITIVE_INFINITY } = range
    if (call.method !== 'GET' || end - start >= needleBytesMax || !this.#mayServe({ headers })) return false
    const name = ordinaryNameIn(call.target)
    if (name === undefined || !reader.isChunked(Buffer.from(name))) return false
    const chunk = store.downloads.tryLend(chunkBytes)
    if (chunk === undefined) return false
    void this.#serveRange(call, name, { start, end }, chunk)
      .catch(() => route(call))
      .finally(() => store.downloads.takeBack(chunk))
    return true
  }

  async #serveRange(call: DirectCall, name: string, range: ByteRange, chunk: Buffer): Promise<void> {
    const { store, response, respond, route } = this.#context
    const { start, end } = range
    const startedAtMs = performance.now()
    const blob = await store.openBlob(name, { withData: false, isAbandoned: () => call.isOver })
    // A blob without chunks may have replaced it.
    if (blob === undefined || blob.partBytes(0) > chunkBytes) return route(call)
    const { info, needle } = blob
    const isWanted = (call.headers['if-match'] ?? info.etag) === info.etag && end < info.sizeBytes
    if (!isWanted || !isPlain(needle.bytes, 0, needle.header)) return route(call)
    store.lineage.requireVerified(info.location)
    const body = call.takeMemory(headRoomBytes + end + 1 - start).subarray(headRoomBytes)
    for (let at = start; at <= end;)
      at += (await blob.readInto({ start: at, end }, chunk)).copy(body, at - start)
    const headers = response.headersOf(needle.bytes, 0, needle.header)
    headers['content-range'] = formatContentRange(range, info.sizeBytes)
    store.gets.add(body.length, performance.now() - startedAtMs)
    respond(call, 206, headers, body)
  }

  #findWhole(name: NamePlace): TableEntry | undefined {
    const entry = this.#context.reader.chunks.find(name)
    return entry !== undefined && entry.lengthBytes <= needleBytesMax ? entry : undefined
  }

  /** The call may have waited for its turn, so it is admitted and looked up again. */
  #serveWhole(call: DirectCall, name: NamePlace, startedAtMs: number): void {
    const { reader, route } = this.#context
    const entry = !call.isOver && this.#mayServe(call) ? this.#findWhole(name) : undefined
    const bytes = entry && tryTakeMemory(call, headRoomBytes + entry.lengthBytes)
    const header = entry && bytes && reader.chunks.readFirst(entry, name, bytes, headRoomBytes)?.header
    if (bytes === undefined || header === undefined) route(call)
    else this.#send(call, { bytes, header }, startedAtMs)
  }

  #mayServe({ headers }: Pick<DirectCall, 'headers'>): boolean {
    let fence: Fence | undefined
    for (const name in headers) {
      fence = name === fenceHeader ? parseFence(headers[name] as string) : undefined
      if (fence === undefined) return false
    }
    return admitRequest(this.#context.store, 'read', fence) === 'admitted'
  }

  async #serveCold(call: DirectCall, name: Buffer, startedAtMs: number): Promise<void> {
    const { reader, route } = this.#context
    const needle = await reader
      .readCold(name, headRoomBytes, {
        isAbandoned: () => call.isOver,
        allocate: (bytes) => call.takeMemory(bytes),
      })
      .catch(() => undefined)
    if (needle === undefined) route(call)
    else this.#send(call, needle, startedAtMs)
  }

  #send(call: DirectCall, { bytes, header }: FastPathNeedle, startedAtMs: number): void {
    const { store, response, respond } = this.#context
    const start = headRoomBytes + header.prefixBytes
    if (call.method === 'GET') store.gets.add(header.dataLength, performance.now() - startedAtMs)
    respond(
      call,
      200,
      response.headersOf(bytes, headRoomBytes, header),
      bytes.subarray(start, start + header.dataLength),
    )
  }
}

/** If the memory cannot be allocated, the routes report the shortage. */
function tryTakeMemory(call: DirectCall, bytes: number): Buffer | undefined {
  try {
    return call.takeMemory(bytes)
  } catch {
    return undefined
  }
}

/** Undefined unless the target is an ordinary name. With a query, it may be a link. */
export function ordinaryNameIn(target: string): string | undefined {
  if (isReservedTarget(target) || target.includes('?')) return undefined
  try {
    return target.includes('%') ? decodeTarget(target) : target.slice(1)
  } catch {
    return undefined
  }
}
