// The fast path for batches. The body is read from the socket into reused buffers, because node:http allocates memory for every chunk,
// which would cost more than storing the photos. Anything unusual goes to node:http.
import {
  clientOfAddress,
  type FastPathConnection,
  headWithBody,
  watchAbandonment,
} from '@backpack/http-server'
import { batchBytesMax, batchHeadTarget, batchReadTarget, batchTarget, fenceHeader } from '@backpack/protocol'
import { type DaemonLog, ReusedBuffers } from '@backpack/system'
import type { Store } from '../../store.js'
import { admitRequest, kindOfRequest } from '../admit-request.js'
import { errorResponseOf } from '../response-codes.js'
import type { HttpLimits } from '../http-limits.js'
import type { FastPathResponse } from './fast-path-response.js'
import type { DaemonMetrics } from '../metrics.js'
import type { Permit, RequestAccess } from '../auth/request-access.js'
import type { RequestLog } from '../request-log.js'
import { type AdmittedBatch, serveBatch } from '../batch/serve-batch.js'
import { storeHeaders } from './store-request.js'

const targets = [batchTarget, batchReadTarget, batchHeadTarget]
/** More would keep other clients waiting. */
const readBytesMax = 512 * 1024
/** Up to this size, copying a response costs less than writing its chunks. */
const joinedBytesMax = 4096

export interface BatchFastPathContext {
  readonly store: Store
  readonly limits: HttpLimits
  readonly metrics: DaemonMetrics
  readonly log: DaemonLog
  readonly logRequest: RequestLog | undefined
  readonly access: RequestAccess
  readonly response: FastPathResponse
  /** Called after the response to a request. Then the connection may send another one. */
  readonly onResponded: (connection: FastPathConnection) => void
}

/** A body that is still being received. */
interface Arriving extends AdmittedBatch {
  readonly sizeBytes: number
  readonly release: () => void
  readonly sinceMs: number
  receivedBytes: number
  /** More bytes followed the body. The connection is closed after the response, so the client sends them again. */
  isLast: boolean
}

export class BatchFastPath {
  readonly #context: BatchFastPathContext
  readonly #head = headWithBody(storeHeaders)
  readonly #buffers = new ReusedBuffers()
  readonly #arriving = new WeakMap<FastPathConnection, Arriving>()
  /** Connections that have sent a batch before. */
  readonly #watched = new WeakSet<FastPathConnection>()

  constructor(context: BatchFastPathContext) {
    this.#context = context
  }

  /**
   * Handles bytes that arrive on a connection. Returns false if they do not belong to a batch. The bytes are copied, unless they were
   * read in place.
   */
  take(connection: FastPathConnection, bytes: Buffer): boolean {
    const arriving = this.#arriving.get(connection)
    if (arriving !== undefined) {
      this.#add(connection, arriving, bytes)
      return true
    }
    const head = this.#head
    if (!isPost(bytes) || connection.socket.writableLength > 0 || !head.readRequestLine(bytes)) return false
    const begun = this.#begin(connection, bytes, head.targetText(bytes))
    if (begun === undefined) return false
    this.#add(connection, begun, bytes.subarray(head.bodyStart))
    return true
  }

  /** Returns undefined if node:http must validate the request, or let it wait for memory. */
  #begin(connection: FastPathConnection, bytes: Buffer, target: string): Arriving | undefined {
    const { store, limits } = this.#context
    if (!targets.includes(target)) return undefined
    const { socket } = connection
    const headers = this.#head.readHeaders(bytes)
    if (headers === undefined || headers.own.version !== undefined || headers.bodyBytes > batchBytesMax)
      return undefined
    const { bodyBytes: sizeBytes, contentType } = headers
    const { signature, fence, fenceText } = headers.own
    const permit = this.#permitOf({ target, sizeBytes, contentType, signature, fenceText })
    if (permit === undefined) return undefined
    if (admitRequest(store, kindOfRequest('POST', target), fence) !== 'admitted') return undefined
    const release = store.batches.writes.tryHold(sizeBytes, clientOfAddress(socket.remoteAddress))
    if (release === undefined) return undefined
    const arriving = {
      target,
      permit,
      fence,
      sizeBytes,
      release,
      buffer: this.#buffers.take(sizeBytes),
      sinceMs: performance.now(),
      receivedBytes: 0,
      isLast: false,
    }
    // A connection that is not busy would be closed when the daemon shuts down, and after the idle timeout.
    connection.busy = true
    if (this.#head.missingBytes === 0) return arriving
    this.#arriving.set(connection, arriving)
    socket.setTimeout(limits.bodySilenceMs)
    if (!this.#watched.has(connection)) socket.once('close', () => this.#forget(connection))
    this.#watched.add(connection)
    return arriving
  }

  #permitOf(given: {
    target: string
    sizeBytes: number
    contentType: string
    signature: string | undefined
    fenceText: string | undefined
  }): Permit | undefined {
    const { access } = this.#context
    const { target } = given
    if (access.isOpen) return { target, checksum: undefined }
    const headers = {
      'content-length': String(given.sizeBytes),
      'content-type': given.contentType === '' ? undefined : given.contentType,
      'x-backpack-signature': given.signature,
      [fenceHeader]: given.fenceText,
    }
    try {
      return access.permit({ method: 'POST', target, headers, rawHeaders: [] })
    } catch {
      return undefined
    }
  }

  #add(connection: FastPathConnection, arriving: Arriving, bytes: Buffer): void {
    const { buffer, sizeBytes } = arriving
    const { socket } = connection
    if (this.#isTooSlow(arriving)) {
      socket.destroy()
      return
    }
    const { readInto } = connection.reading
    const missingBytes = sizeBytes - arriving.receivedBytes
    if (bytes.buffer !== buffer.buffer) {
      arriving.isLast = bytes.length > missingBytes
      buffer.set(arriving.isLast ? bytes.subarray(0, missingBytes) : bytes, arriving.receivedBytes)
    }
    arriving.receivedBytes += Math.min(bytes.length, missingBytes)
    const at = arriving.receivedBytes
    if (at < sizeBytes) {
      readInto(buffer.subarray(at, Math.min(sizeBytes, at + readBytesMax)))
      return
    }
    readInto(undefined)
    this.#arriving.delete(connection)
    if (socket.timeout) socket.setTimeout(0)
    connection.reading.hold()
    void this.#respond(connection, arriving)
  }

  #isTooSlow({ sinceMs, receivedBytes }: Arriving): boolean {
    const { bodyWindowMs, bodyBytesPerSecondMin } = this.#context.limits
    return performance.now() - sinceMs > bodyWindowMs + (receivedBytes / bodyBytesPerSecondMin) * 1000
  }

  async #respond(connection: FastPathConnection, arriving: Arriving): Promise<void> {
    const { response, log, onResponded } = this.#context
    const { target, release, buffer } = arriving
    const done = () => {
      release()
      this.#buffers.giveBack(buffer)
    }
    try {
      const { chunks, sizeBytes, onTaken } = await serveBatch(
        this.#context,
        arriving,
        this.#buffers,
        done,
        watchAbandonment(connection.socket),
      )
      this.#send(connection, arriving, {
        status: 200,
        chunks: [response.batchHead(sizeBytes), ...chunks],
        onTaken,
      })
    } catch (error) {
      done()
      const errorResponse = errorResponseOf(error as Error)
      const { status } = errorResponse
      if (status >= 500) log.error({ err: error, method: 'POST', target }, 'request failed')
      this.#send(connection, arriving, { status, chunks: [response.refused(errorResponse)] })
    }
    onResponded(connection)
  }

  #send(
    connection: FastPathConnection,
    { target, isLast }: Arriving,
    {
      status,
      chunks,
      onTaken,
    }: { status: number; chunks: readonly Buffer[]; onTaken?: (() => void) | undefined },
  ): void {
    const { limits, metrics, logRequest } = this.#context
    const { socket } = connection
    if (socket.destroyed) {
      onTaken?.()
      return
    }
    connection.requests++
    connection.sinceMs = Date.now()
    if (chunks.reduce((sum, { length }) => sum + length, 0) <= joinedBytesMax)
      socket.write(Buffer.concat(chunks), onTaken)
    else {
      socket.cork()
      for (const [at, chunk] of chunks.entries())
        socket.write(chunk, at === chunks.length - 1 ? onTaken : undefined)
      socket.uncork()
    }
    // As for other responses: a slow client may go on as long as it reads at all.
    if (socket.writableLength > 0) socket.setTimeout(limits.stalledMs)
    if (isLast) socket.destroySoon()
    metrics.responses.add('POST', status)
    logRequest?.({ method: 'POST', target, status, lane: 'fast' }, 'request')
  }

  /** The client disconnected before the end of its body. */
  #forget(connection: FastPathConnection): void {
    const arriving = this.#arriving.get(connection)
    if (arriving === undefined) return
    this.#arriving.delete(connection)
    arriving.release()
    this.#buffers.giveBack(arriving.buffer)
  }
}

/** Only POST begins with these two letters. */
function isPost(bytes: Buffer): boolean {
  return bytes[0] === 0x50 && bytes[1] === 0x4f
}
