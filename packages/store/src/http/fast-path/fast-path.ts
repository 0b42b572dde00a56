// The fast path for the most important requests: a GET or HEAD of a blob that is small enough to be read at once, and a plain PUT.
// They are served on the socket, without node:http and fastify. If a connection sends anything else, it goes to node:http with its
// bytes and stays there.
import { type BodyReader, type FastPathConnection, FastPathConnections } from '@backpack/http-server'
import type { Server } from 'node:http'
import type { Socket } from 'node:net'
import {
  daemonSignatureHeader,
  fenceHeader,
  metadataToSign,
  missingCacheControl,
  uncached,
} from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import { StoreError } from '../../errors.js'
import type { Store } from '../../store.js'
import { formatVersion } from '../../engine/volume/blob-version.js'
import { type HotReader, hotNeedleBytesMax } from '../../engine/blob/hot-reader.js'
import { admitRequest } from '../admit-request.js'
import { BatchFastPath } from './batch-fast-path.js'
import type { HttpLimits } from '../http-limits.js'
import { type PendingResponse, FastPathReads } from './fast-path-reads.js'
import { headRoomBytes, type FastPathNeedle, FastPathResponse } from './fast-path-response.js'
import { FastPathUploads } from './fast-path-uploads.js'
import type { DaemonMetrics } from '../metrics.js'
import { blobMissing } from '../response-codes.js'
import type { RequestLog } from '../request-log.js'
import type { Permit, RequestAccess } from '../auth/request-access.js'
import { serveIdentity } from './identity-fast-path.js'
import { NamesFastPath } from './names-fast-path.js'
import { ReadPacing } from './read-pacing.js'
import { StoreRequest } from './store-request.js'

const headBytesMax = 4096
const everything: PlainPermit = { checksum: undefined }

type PlainPermit = Omit<Permit, 'target'>

/** Serves reads with one kind of response head. */
interface ReadPath {
  readonly response: FastPathResponse
  readonly reads: FastPathReads
}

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
  readonly #context: FastPathContext
  readonly #connections: FastPathConnections
  readonly #request = new StoreRequest()
  readonly #pacing = new ReadPacing()
  readonly #batches: BatchFastPath
  readonly #names: NamesFastPath
  readonly #identity: Parameters<typeof serveIdentity>[0]
  readonly #uploads: FastPathUploads
  readonly #public: ReadPath
  /** For reads that a signature has authorized. */
  readonly #personal: ReadPath
  /** Undefined if everybody may do everything. Then the requests need no check. */
  readonly #access: RequestAccess | undefined
  /** Reused for every response that the kernel takes at once. */
  #scratch = Buffer.allocUnsafeSlow(headRoomBytes + hotNeedleBytesMax)

  constructor(context: FastPathContext) {
    this.#context = context
    const response = new FastPathResponse(context.limits.keepAliveMs)
    const connections = new FastPathConnections({
      ...context,
      onBytes: (connection, bytes) => this.#onBytes(connection, bytes),
      errorOf: () => new StoreError('ABORTED', 'The client disconnected'),
    })
    this.#connections = connections
    const onResponded = (connection: FastPathConnection) => connections.finish(connection, undefined)
    this.#batches = new BatchFastPath({ ...context, response, onResponded })
    this.#names = new NamesFastPath({ ...context, response, connections })
    this.#identity = { access: context.access, response, connections }
    const flowControl = {
      begin: (connection: FastPathConnection) => connections.begin(connection),
      finish: (connection: FastPathConnection, unserved: Buffer | undefined) =>
        connections.finish(connection, unserved),
    }
    const readPath = (heads: FastPathResponse): ReadPath => ({
      response: heads,
      reads: new FastPathReads({
        ...context,
        ...flowControl,
        send: (connection, needle, responding) => this.#send(connection, heads, needle, responding),
      }),
    })
    this.#public = readPath(response)
    this.#personal = readPath(new FastPathResponse(context.limits.keepAliveMs, { personal: true }))
    this.#uploads = new FastPathUploads({
      ...context,
      ...flowControl,
      response,
      write: (connection, bytes, status, request) =>
        this.#write(connection, bytes, status, { method: 'PUT', request }),
    })
    this.#access = context.access.isOpen ? undefined : context.access
  }

  get connections(): number {
    return this.#connections.size
  }

  /** Whether no request of this connection is in flight here. */
  isIdle(socket: Socket): boolean {
    return this.#connections.isIdle(socket)
  }

  /** Takes a new, paused connection. Returns the socket that the connection uses from now on. */
  accept(accepted: Socket): Socket {
    this.#pacing.onAccepted()
    return this.#connections.accept(accepted)
  }

  /** The next read overwrites `bytes`. So everything that is needed after this call must be copied. */
  #onBytes(connection: FastPathConnection, bytes: Buffer): void {
    const { socket } = connection
    const request = this.#request
    const { store, reader } = this.#context
    if (this.#batches.take(connection, bytes)) return
    const isUnusual = this.#connections.isDraining || socket.writableLength > 0
    if (!isUnusual && this.#names.take(connection, bytes)) return
    if (!isUnusual && serveIdentity(this.#identity, connection, bytes)) return
    if (isUnusual || !request.parse(bytes)) {
      this.#connections.handOver(connection, Buffer.from(bytes))
      return
    }
    const permit = this.#access === undefined ? everything : this.#permitOf(this.#access, bytes)
    const kind = request.method === 'PUT' ? 'write' : 'read'
    const admission = permit && admitRequest(store, kind, request.own?.fence)
    if (permit === undefined || (admission !== 'admitted' && admission !== 'wait')) {
      this.#connections.handOver(connection, Buffer.from(bytes))
      return
    }
    if (request.method === 'PUT') {
      if (!this.#uploads.take(connection, request, { bytes, permit })) {
        this.#connections.handOver(connection, Buffer.from(bytes))
      }
      return
    }
    const { response, reads } = permit.personal === true ? this.#personal : this.#public
    if (admission === 'wait') {
      void reads.serveCold(connection, Buffer.from(bytes), request)
      return
    }
    const { method } = request
    const startedAtMs = performance.now()
    const scratch = this.#scratch
    const place = { start: request.nameStart, end: request.nameEnd }
    const header = reader.read(request.name, place, scratch, headRoomBytes)
    if (header === undefined) {
      const cacheControl = permit.personal === true ? uncached : missingCacheControl
      if (method === 'GET' && isMissingObject(store, request))
        this.#write(connection, response.refused(blobMissing, false, cacheControl), blobMissing.status, {
          method,
          request: bytes,
        })
      else reads.serve(connection, bytes, request)
      return
    }
    this.#send(connection, response, { bytes: scratch, header }, { method, request: bytes })
    // If the kernel has taken everything, the scratch buffer is free again. Otherwise it now belongs to the socket.
    if (socket.writableLength > 0) this.#scratch = Buffer.allocUnsafeSlow(scratch.length)
    if (method === 'GET') store.gets.add(header.dataLength, performance.now() - startedAtMs)
    this.#pacing.onServed(socket)
  }

  /** Returns undefined if node:http must validate the request and report the error. */
  #permitOf(access: RequestAccess, bytes: Buffer): PlainPermit | undefined {
    const { method, contentType, own, bodyBytes } = this.#request
    const target = this.#request.targetText(bytes)
    if (method !== 'PUT') {
      const headers = { [daemonSignatureHeader]: own?.signature, [fenceHeader]: own?.fenceText }
      return access.permitPlainRead(method, target, headers)
    }
    return access.permitPlainPut({
      target,
      sizeBytes: bodyBytes,
      version: own?.version === undefined ? undefined : formatVersion(own.version),
      contentType: contentType === '' ? undefined : contentType,
      signature: own?.signature,
      fence: own?.fenceText,
      metadata: own?.attributes && metadataToSign(own.attributes),
    })
  }

  #send(
    connection: FastPathConnection,
    heads: FastPathResponse,
    { bytes, header }: FastPathNeedle,
    responding: PendingResponse,
  ): void {
    const start = heads.writeHead(bytes, headRoomBytes, header)
    const dataStart = headRoomBytes + header.prefixBytes
    const response = bytes.subarray(
      start,
      responding.method === 'HEAD' ? dataStart : dataStart + header.dataLength,
    )
    this.#write(connection, response, 200, responding)
  }

  #write(
    connection: FastPathConnection,
    response: Buffer,
    status: number,
    { method, request, onTaken }: PendingResponse,
  ): void {
    this.#connections.write(connection, response, onTaken)
    this.#context.metrics.responses.add(method, status)
    const { logRequest } = this.#context
    if (logRequest !== undefined) {
      const [, target] = request.toString('latin1', 0, headBytesMax).split(' ', 2)
      logRequest({ method, target, status, lane: 'fast' }, 'request')
    }
  }

  /** Closes idle connections now, and the others after their response. */
  drain(): void {
    this.#connections.drain()
  }

  close(): void {
    this.#connections.close()
  }
}

/** A name that is missing from a bucket must not cost a coordinator's connection its fast path. The routes report any error. */
function isMissingObject(store: Store, request: StoreRequest): boolean {
  const name = request.nameText()
  try {
    return name?.startsWith('-/') === true && store.lacks(name)
  } catch {
    return false
  }
}
