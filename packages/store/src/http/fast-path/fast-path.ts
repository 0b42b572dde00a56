// The fast way for the most important requests: a GET or HEAD of a blob that is small enough to be read at once, and a plain PUT.
// They are answered on the socket, without node:http and fastify. If a connection brings anything else, it goes to node:http with its
// bytes and stays there.
import { type BodyReader, type FastPathConnection, FastPathConnections } from '@backpack/http-server'
import type { Server } from 'node:http'
import type { Socket } from 'node:net'
import type { DaemonLog } from '@backpack/system'
import { StoreError } from '../../errors.js'
import type { Store } from '../../store.js'
import { formatVersion } from '../../engine/volume/blob-version.js'
import { type HotReader, hotNeedleBytesMax } from '../../engine/blob/hot-reader.js'
import { BatchFastPath } from './batch-fast-path.js'
import type { HttpLimits } from '../http-limits.js'
import { type Answering, FastPathReads } from './fast-path-reads.js'
import { headRoomBytes, type FastPathNeedle, FastPathResponse } from './fast-path-response.js'
import { FastPathUploads, type UploadPermit } from './fast-path-uploads.js'
import type { DaemonMetrics } from '../metrics.js'
import type { RequestLog } from '../request-log.js'
import type { RequestAccess } from '../auth/request-access.js'
import { StoreRequest } from './store-request.js'

const headBytesMax = 4096
const everything: UploadPermit = { checksum: undefined }

export interface FastPathContext {
  readonly store: Store
  readonly reader: HotReader
  readonly server: Server
  readonly limits: HttpLimits
  readonly metrics: DaemonMetrics
  readonly log: DaemonLog
  readonly logRequest: RequestLog | undefined
  readonly access: RequestAccess
  readonly bodies: BodyReader
}

export class FastPath {
  readonly #parts: FastPathContext
  readonly #connections: FastPathConnections
  readonly #request = new StoreRequest()
  readonly #response: FastPathResponse
  readonly #batches: BatchFastPath
  readonly #uploads: FastPathUploads
  readonly #reads: FastPathReads
  /** Undefined if everybody may do everything. Then the requests need no check. */
  readonly #access: RequestAccess | undefined
  /** Used again for every answer that the kernel takes at once. */
  #scratch = Buffer.allocUnsafeSlow(headRoomBytes + hotNeedleBytesMax)

  constructor(parts: FastPathContext) {
    this.#parts = parts
    const response = new FastPathResponse(parts.limits.keepAliveMs)
    this.#response = response
    const connections = new FastPathConnections({
      ...parts,
      onBytes: (connection, bytes) => this.#onBytes(connection, bytes),
      errorOf: () => new StoreError('ABORTED', 'The client has gone'),
    })
    this.#connections = connections
    const onAnswered = (connection: FastPathConnection) => connections.finish(connection, undefined)
    this.#batches = new BatchFastPath({ ...parts, response, onAnswered })
    const turns = {
      begin: (connection: FastPathConnection) => connections.begin(connection),
      finish: (connection: FastPathConnection, unanswered: Buffer | undefined) =>
        connections.finish(connection, unanswered),
    }
    this.#reads = new FastPathReads({
      ...parts,
      ...turns,
      send: (connection, needle, answering) => this.#send(connection, needle, answering),
    })
    this.#uploads = new FastPathUploads({
      ...parts,
      ...turns,
      response,
      write: (connection, { answer, status }, request) =>
        this.#write(connection, answer, status, { method: 'PUT', request }),
    })
    this.#access = parts.access.isOpen ? undefined : parts.access
  }

  get connections(): number {
    return this.#connections.size
  }

  /** Whether no request of this connection is under way here. */
  isIdle(socket: Socket): boolean {
    return this.#connections.isIdle(socket)
  }

  /** Takes a new, paused connection. Returns the socket that the connection uses from now on. */
  accept(accepted: Socket): Socket {
    return this.#connections.accept(accepted)
  }

  /** The next read overwrites `bytes`. So everything that is needed after this call must be copied. */
  #onBytes(connection: FastPathConnection, bytes: Buffer): void {
    const { socket } = connection
    const request = this.#request
    const { store, reader } = this.#parts
    if (this.#batches.take(connection, bytes)) return
    const isUnusual = this.#connections.isDraining || store.lineage.isMisplaced || socket.writableLength > 0
    if (isUnusual || !request.parse(bytes)) {
      this.#connections.handOver(connection, Buffer.from(bytes))
      return
    }
    const permit = this.#access === undefined ? everything : this.#permitOf(this.#access, bytes)
    if (permit === undefined) {
      this.#connections.handOver(connection, Buffer.from(bytes))
      return
    }
    if (request.method === 'PUT') {
      if (!this.#uploads.take(connection, request, { bytes, permit })) {
        this.#connections.handOver(connection, Buffer.from(bytes))
      }
      return
    }
    if (store.lineage.isSilent) {
      this.#connections.handOver(connection, Buffer.from(bytes))
      return
    }
    if (store.lineage.verdictAwaited !== undefined) {
      void this.#reads.answerCold(connection, Buffer.from(bytes), request)
      return
    }
    const { method } = request
    const startedAtMs = performance.now()
    const scratch = this.#scratch
    const place = { start: request.nameStart, end: request.nameEnd }
    const header = reader.read(request.name, place, scratch, headRoomBytes)
    if (header === undefined) {
      this.#reads.answer(connection, bytes, request)
      return
    }
    this.#send(connection, { bytes: scratch, header }, { method, request: bytes })
    // If the kernel has taken everything, the scratch buffer is free again. Otherwise it now belongs to the socket.
    if (socket.writableLength > 0) this.#scratch = Buffer.allocUnsafeSlow(scratch.length)
    if (method === 'GET') store.gets.add(header.dataLength, performance.now() - startedAtMs)
  }

  /** Returns undefined if node:http must judge the request and say what is wrong with it. */
  #permitOf(access: RequestAccess, bytes: Buffer): UploadPermit | undefined {
    const { method, contentType, own, bodyBytes } = this.#request
    const target = this.#request.targetText(bytes)
    if (method !== 'PUT') return access.mayReadPlain(target) ? everything : undefined
    return access.permitPlainPut({
      target,
      sizeBytes: bodyBytes,
      version: own?.version === undefined ? undefined : formatVersion(own.version),
      contentType: contentType === '' ? undefined : contentType,
      signature: own?.signature,
    })
  }

  #send(connection: FastPathConnection, { bytes, header }: FastPathNeedle, answering: Answering): void {
    const start = this.#response.writeHead(bytes, headRoomBytes, header)
    const dataStart = headRoomBytes + header.prefixBytes
    const answer = bytes.subarray(
      start,
      answering.method === 'HEAD' ? dataStart : dataStart + header.dataLength,
    )
    this.#write(connection, answer, 200, answering)
  }

  #write(
    connection: FastPathConnection,
    answer: Buffer,
    status: number,
    { method, request, onTaken }: Answering,
  ): void {
    this.#connections.write(connection, answer, onTaken)
    this.#parts.metrics.answers.add(method, status)
    const { logRequest } = this.#parts
    if (logRequest !== undefined) {
      const [, target] = request.toString('latin1', 0, headBytesMax).split(' ', 2)
      logRequest({ method, target, status, lane: 'fast' }, 'request')
    }
  }

  /** Closes idle connections now, and the others after their answer. */
  drain(): void {
    this.#connections.drain()
  }

  close(): void {
    this.#connections.close()
  }
}
