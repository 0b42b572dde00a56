// Serves direct batches and plain PUTs whose body is in memory, as the fast path does. A write may outlive its call, and the caller then
// reuses its memory. So the body is borrowed, or else copied into a reused buffer.
import {
  batchBytesMax,
  batchHeadTarget,
  batchTarget,
  isStoredHeader,
  metadataOfUpload,
} from '@backpack/protocol'
import type { DirectCall } from '@backpack/store-client'
import { ReusedBuffers, tryBorrow } from '@backpack/system'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { Stored } from '../../engine/blob/blob-writer.js'
import { BodySums } from '../../engine/blob/incoming/body-sums.js'
import { SummedBody } from '../../engine/blob/incoming/receive-body.js'
import type { PutOptions } from '../../engine/blob/put-rules.js'
import { wholeChecksumBytesMax } from '../../engine/volume/needle-format.js'
import { StoreError } from '../../errors.js'
import { admitRequest, kindOfRequest } from '../admit-request.js'
import type { Permit } from '../auth/request-access.js'
import { type AdmittedBatch, type BatchContext, serveBatch } from '../batch/serve-batch.js'
import { hasRoomFor, putOptionsOf, putSmall } from '../fast-path/plain-put.js'
import { type StoreHeaders, storeHeaders } from '../fast-path/store-request.js'
import { createdHeadersOf, storeFailureOf } from '../put-result.js'
import { directClient } from './call-streams.js'
import { ordinaryNameIn, type Respond } from './direct-reads.js'

export interface DirectWritesContext extends BatchContext {
  readonly route: (call: DirectCall) => void
  readonly respond: Respond
}

/** `release` is called when the store has written the bytes. */
interface PutMemory {
  readonly buffer: Buffer
  readonly isFilled: boolean
  readonly release: () => void
}

const noRawHeaders: readonly string[] = []

export class DirectWrites {
  readonly #context: DirectWritesContext
  readonly #buffers = new ReusedBuffers({ freeBytesMax: 80 * 1024 * 1024, freeMax: 32 })

  constructor(context: DirectWritesContext) {
    this.#context = context
  }

  /** Returns false if the routes must take the call. */
  take(call: DirectCall): boolean {
    const { store } = this.#context
    const { method, target, headers } = call
    const pieces = call.body?.pieces
    const isBatch = method === 'POST' && (target === batchTarget || target === batchHeadTarget)
    const name = method === 'PUT' ? ordinaryNameIn(target) : undefined
    if (pieces === undefined || (!isBatch && name === undefined)) return false
    const sizeBytes = pieces.reduce((sum, { length }) => sum + length, 0)
    const own = sizeBytes > 0 && Number(headers['content-length']) === sizeBytes && ownHeadersIn(call)
    const permit = own && this.#permitOf(call)
    if (!own || !permit) return false
    const { fence } = own
    if (admitRequest(store, isBatch ? kindOfRequest(method, target) : 'write', fence) !== 'admitted')
      return false
    if (name !== undefined) {
      if (!hasRoomFor(store, sizeBytes, directClient)) return false
      const put = putOptionsOf(
        store,
        name,
        { contentType: headers['content-type'] ?? '', own },
        permit.checksum,
      )
      void this.#servePut(call, name, this.#memoryFor(pieces, sizeBytes), put)
      return true
    }
    if (sizeBytes > batchBytesMax) return false
    const buffer = this.#buffers.take(sizeBytes)
    const release = store.batches.writes.tryHold(sizeBytes, directClient)
    if (release === undefined) {
      this.#buffers.giveBack(buffer)
      return false
    }
    void this.#serveBatch(call, { target, permit, fence, buffer: copyBody(call, buffer) }, release)
    return true
  }

  #memoryFor(pieces: readonly Buffer[], sizeBytes: number): PutMemory {
    const whole = sizeBytes > wholeChecksumBytesMax ? joinedInPlace(pieces) : undefined
    const release = whole && tryBorrow(whole)
    if (whole !== undefined && release !== undefined) return { buffer: whole, isFilled: true, release }
    const buffer = this.#buffers.take(sizeBytes)
    return { buffer, isFilled: false, release: () => this.#buffers.giveBack(buffer) }
  }

  #permitOf(call: DirectCall): Permit | undefined {
    const { method, target, headers } = call
    try {
      return this.#context.access.permit({ method, target, headers, rawHeaders: noRawHeaders, direct: call })
    } catch {
      return undefined
    }
  }

  async #serveBatch(call: DirectCall, batch: AdmittedBatch, release: () => void): Promise<void> {
    const done = () => {
      release()
      this.#buffers.giveBack(batch.buffer)
    }
    const response = await serveBatch(this.#context, batch, this.#buffers, done, () => call.isOver).catch(
      (error: Error) => {
        done()
        this.#fail(call, error)
      },
    )
    if (response === undefined) return
    const { chunks, onTaken } = response
    const body = chunks.length === 1 ? chunks[0] : Buffer.concat(chunks)
    this.#context.respond(call, 200, { 'content-type': 'application/octet-stream' }, body)
    onTaken?.()
  }

  async #servePut(call: DirectCall, name: string, memory: PutMemory, put: PutOptions): Promise<void> {
    const { store, respond } = this.#context
    const { buffer, release } = memory
    let stored: Stored
    try {
      stored = await (buffer.length <= wholeChecksumBytesMax
        ? putSmall(store, name, copyBody(call, buffer), put)
        : store.put(name, () => sumLargeBody(call, memory), {
            ...put,
            sizeBytes: buffer.length,
            client: directClient,
          }))
    } catch (error) {
      this.#fail(call, error as Error)
      return
    }
    release()
    const headers = createdHeadersOf(stored, put)
    if (headers === undefined) this.#context.route(call)
    else respond(call, 201, headers)
  }

  #fail(call: DirectCall, thrown: Error): void {
    const { log, route, respond } = this.#context
    const failure = storeFailureOf(thrown)
    if (failure === undefined) {
      route(call)
      return
    }
    const { status, error, code } = failure
    log.error({ err: thrown, method: call.method, target: call.target }, 'request failed')
    respond(
      call,
      status,
      { 'content-type': 'application/json' },
      Buffer.from(JSON.stringify({ error, code })),
    )
  }
}

/** Undefined if the call has an expiry, a condition or invalid metadata. Unlike the fast path, it may have any stored header. */
function ownHeadersIn({ headers }: DirectCall): StoreHeaders | undefined {
  const values = new Map<string, string>()
  let hasMore = false
  for (const name in headers) {
    if (storeHeaders.withBody.has(name)) values.set(name, headers[name] as string)
    else if (isStoredHeader(name)) hasMore = true
    else if (name !== 'content-length' && name !== 'content-type') return undefined
  }
  const own = storeHeaders.read(values)
  if (!hasMore || own === undefined) return own
  try {
    return { ...own, attributes: metadataOfUpload(headers, { isCopy: own.version !== undefined })?.headers }
  } catch {
    return undefined
  }
}

function copyBody({ body }: DirectCall, buffer: Buffer): Buffer {
  let at = 0
  for (const piece of body?.pieces ?? []) at += piece.copy(buffer, at)
  return buffer
}

/** Undefined unless the pieces follow each other in memory. */
function joinedInPlace(pieces: readonly Buffer[]): Buffer | undefined {
  const { buffer: memory, byteOffset: start } = pieces[0] as Buffer
  let end = start
  for (const piece of pieces) {
    if (piece.buffer !== memory || piece.byteOffset !== end) return undefined
    end += piece.length
  }
  return Buffer.from(memory, start, end - start)
}

/** Lets other requests run between the pieces. Throws ABORTED. */
async function sumLargeBody(call: DirectCall, { buffer, isFilled }: PutMemory): Promise<SummedBody> {
  const sums = new BodySums()
  let at = 0
  for (const piece of call.body?.pieces ?? []) {
    if (at > 0) await nextTurn()
    if (call.isOver) throw new StoreError('ABORTED', 'The client disconnected')
    if (!isFilled) piece.copy(buffer, at)
    sums.add(buffer.subarray(at, (at += piece.length)))
    call.noteProgress(true)
  }
  return new SummedBody(buffer, sums.finish())
}
