// The reads of the fast path that take longer than a few microseconds: blobs that are large, or may not be in the page cache.
import { type FastPathConnection, type FastPathMethod, watchAbandonment } from '@backpack/http-server'
import type { TableEntry } from '../../engine/key-map/table-segments.js'
import { HotChunks, type NamePlace } from '../../engine/blob/hot-chunks.js'
import { type HotReader, hotNeedleBytesMax } from '../../engine/blob/hot-reader.js'
import { scheduleLargeRead, tryLargeRead } from '../../engine/disk/long-reads.js'
import { admitRequest } from '../admit-request.js'
import { HotDownload } from './hot-download.js'
import { sendLarge, type DownloadContext } from './large-download.js'
import { headRoomBytes, type FastPathNeedle } from './fast-path-response.js'
import type { StoreRequest } from './store-request.js'

/** A response in progress. `onTaken` is called when it is no longer buffered: the kernel has it, or the client is gone. */
export interface PendingResponse {
  readonly method: FastPathMethod
  readonly request: Buffer
  readonly onTaken?: (() => void) | undefined
}

export interface FastPathReadsContext extends DownloadContext {
  readonly reader: HotReader
  readonly send: (connection: FastPathConnection, needle: FastPathNeedle, responding: PendingResponse) => void
  /** Reads no more from the connection until finish(). */
  readonly begin: (connection: FastPathConnection) => void
  /** Resumes reading after a response. If none was sent, pass the request as `unserved`: node:http then takes over the connection. */
  readonly finish: (connection: FastPathConnection, unserved: Buffer | undefined) => void
}

interface HotOrder {
  readonly entry: TableEntry
  readonly name: NamePlace
  readonly request: Buffer
  readonly memory: Buffer
}

export class FastPathReads {
  readonly #context: FastPathReadsContext

  constructor(context: FastPathReadsContext) {
    this.#context = context
  }

  /** Handles the GET or HEAD that was parsed last. `bytes` is valid only during this call. */
  serve(connection: FastPathConnection, bytes: Buffer, request: StoreRequest): void {
    if (request.method === 'GET' && this.#respondHot(connection, bytes, request)) return
    void this.serveCold(connection, Buffer.from(bytes), request)
  }

  /** Returns false if the blob is not recent, or if too many responses wait for their clients. */
  #respondHot(connection: FastPathConnection, bytes: Buffer, request: StoreRequest): boolean {
    const { reader, store, begin, finish } = this.#context
    const name = { bytes: request.name, start: request.nameStart, end: request.nameEnd }
    const entry = reader.chunks.find(name)
    const memory = entry && store.downloads.tryLend(HotChunks.firstBytesMax(entry))
    if (memory === undefined) return false
    if (tryLargeRead())
      return this.#sendHot(connection, { entry: entry as TableEntry, name, request: bytes, memory })
    const requestCopy = Buffer.from(bytes)
    const nameBytes = Buffer.from(name.bytes.subarray(name.start, name.end))
    const nameCopy = { bytes: nameBytes, start: 0, end: nameBytes.length }
    begin(connection)
    scheduleLargeRead(() => {
      const present = reader.chunks.find(nameCopy)
      const order = present && { entry: present, name: nameCopy, request: requestCopy, memory }
      if (order === undefined || connection.socket.destroyed) store.downloads.takeBack(memory)
      else if (this.#sendHot(connection, order)) return
      finish(connection, requestCopy)
    })
    return true
  }

  /** Reads and sends the first chunk now, and the others later. Returns false if that is not possible. Then nothing was sent. */
  #sendHot(connection: FastPathConnection, { entry, name, request, memory }: HotOrder): boolean {
    const { reader, store, send, begin, finish } = this.#context
    const { chunks } = reader
    const startedAtMs = performance.now()
    const blob = chunks.readFirst(entry, name, memory, headRoomBytes)
    if (blob === undefined) {
      store.downloads.takeBack(memory)
      return false
    }
    const { header, firstBytes } = blob
    const dataAt = headRoomBytes + header.prefixBytes
    const needle = { bytes: memory.subarray(0, dataAt + firstBytes), header }
    if (firstBytes === header.dataLength) {
      send(connection, needle, { method: 'GET', request, onTaken: () => store.downloads.takeBack(memory) })
      if (connection.busy) finish(connection, undefined)
    } else {
      if (!connection.busy) begin(connection)
      const prefix = Buffer.from(memory.subarray(headRoomBytes, dataAt))
      const onEnd = () => {
        store.downloads.takeBack(memory)
        finish(connection, undefined)
      }
      const rest = new HotDownload(this.#context, { chunks, connection, blob, prefix, memory, onEnd })
      send(connection, needle, { method: 'GET', request, onTaken: rest.sendNext })
    }
    store.gets.add(header.dataLength, performance.now() - startedAtMs)
    return true
  }

  /**
   * Reads a blob that may not be in the page cache through the thread pool. If it is not a live blob, node:http responds. A read that
   * must wait for a replicator's verdict waits here, so that its connection stays on the fast path.
   */
  async serveCold(connection: FastPathConnection, request: Buffer, parsed: StoreRequest): Promise<void> {
    const { store, reader, send, begin, finish } = this.#context
    const startedAtMs = performance.now()
    const { method, name, nameStart, nameEnd } = parsed
    const nameBytes = Buffer.from(name.subarray(nameStart, nameEnd))
    const text = parsed.nameText()
    const fence = parsed.own?.fence
    const isAbandoned = watchAbandonment(connection.socket)
    begin(connection)
    if (admitRequest(store, 'read', fence) === 'wait') await store.lineage.verdictAwaited
    if (admitRequest(store, 'read', fence) !== 'admitted') {
      finish(connection, request)
      return
    }
    if (method === 'GET' && text !== undefined && reader.isChunked(nameBytes)) {
      const sendChunk = (needle: FastPathNeedle, onTaken: () => void) =>
        send(connection, needle, { method, request, onTaken })
      const hasResponded = await sendLarge({
        ...this.#context,
        connection,
        name: text,
        send: sendChunk,
        isAbandoned,
      })
      if (!hasResponded && isAbandoned()) connection.socket.destroy()
      finish(connection, hasResponded ? undefined : request)
      return
    }
    const read = await reader.readCold(nameBytes, headRoomBytes, { isAbandoned }).catch(() => undefined)
    if (read === undefined && isAbandoned()) connection.socket.destroy()
    if (connection.socket.destroyed) return
    const responding = read && this.#mayWait(read.bytes, { method, request })
    if (read !== undefined && responding !== undefined) {
      send(connection, read, responding)
      if (method === 'GET') store.gets.add(read.header.dataLength, performance.now() - startedAtMs)
    }
    finish(connection, responding === undefined ? request : undefined)
  }

  /** A large response needs memory to be buffered for its client. Returns undefined if there is none. */
  #mayWait({ length }: Buffer, responding: PendingResponse): PendingResponse | undefined {
    const { downloads } = this.#context.store
    if (length <= headRoomBytes + hotNeedleBytesMax) return responding
    return downloads.tryHold(length) ? { ...responding, onTaken: () => downloads.release(length) } : undefined
  }
}
