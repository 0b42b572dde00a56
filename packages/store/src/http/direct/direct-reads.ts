// Serves a direct GET or HEAD of a small, live blob as the fast path does, and a GET of a blob of up to 256 KiB or with chunks.
// Everything else, including every error before the first byte, is left to the routes.
import { fenceHeader, parseFence, protocolHeader } from '@backpack/protocol'
import type { DirectCall } from '@backpack/store-client'
import type { NamePlace } from '../../engine/blob/hot-chunks.js'
import { type HotReader, hotNeedleBytesMax } from '../../engine/blob/hot-reader.js'
import { scheduleLargeRead } from '../../engine/disk/long-reads.js'
import type { TableEntry } from '../../engine/key-map/table-segments.js'
import { admitRequest } from '../admit-request.js'
import { decodeTarget, isReservedTarget } from '../blob-target.js'
import { type FastPathNeedle, headRoomBytes } from '../fast-path/fast-path-response.js'
import { otherProtocolOf } from '../request-protocol.js'
import { type DirectDownloadContext, tryDownload } from './direct-download.js'

/** Sends a whole response, and adds its Content-Length. The memory of the body is free afterwards. */
export type Respond = (
  call: DirectCall,
  status: number,
  headers: Record<string, string>,
  body?: Buffer,
) => void

export interface DirectReadsContext extends DirectDownloadContext {
  readonly reader: HotReader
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
    if (call.headers['range'] !== undefined) return this.#takeChunked(call)
    const { reader } = this.#context
    const text = this.#mayServe(call) ? ordinaryNameIn(call.target) : undefined
    if (text === undefined) return false
    const name = Buffer.from(text)
    const startedAtMs = performance.now()
    const place = { bytes: name, start: 0, end: name.length }
    const header = reader.read(name, place, scratch, headRoomBytes)
    if (header !== undefined) this.#send(call, { bytes: scratch, header }, startedAtMs)
    else if (reader.fitsIn(name, hotNeedleBytesMax)) void this.#serveCold(call, name, startedAtMs)
    else if (call.method !== 'GET' || !reader.fitsIn(name, needleBytesMax)) return this.#takeChunked(call)
    else {
      const recent = this.#findWhole(place)
      if (recent === undefined) void this.#serveCold(call, name, startedAtMs)
      else scheduleLargeRead(() => this.#serveWhole(call, place, startedAtMs), recent.lengthBytes)
    }
    return true
  }

  #takeChunked(call: DirectCall): boolean {
    const { range: _range, 'if-match': _match, ...headers } = call.headers
    const name =
      call.method === 'GET' && this.#mayServe({ headers }) ? ordinaryNameIn(call.target) : undefined
    if (name === undefined || !this.#context.reader.isChunked(Buffer.from(name))) return false
    return tryDownload(this.#context, call, name)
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
    for (const name in headers) if (name !== fenceHeader && name !== protocolHeader) return false
    const text = headers[fenceHeader]
    const fence = text === undefined ? undefined : parseFence(text)
    if (text !== undefined && fence === undefined) return false
    if (otherProtocolOf((name) => headers[name]) !== undefined) return false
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
