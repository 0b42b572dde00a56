// The fast path for plain uploads and reads. They are served directly on the socket, without node:http. On any other request, the
// connection and its bytes are handed over to node:http for good. The fast path of a store does the same.
import {
  type FastPathConnection,
  FastPathConnections,
  FastPathRequest,
  type RequestRules,
} from '@backpack/http-server'
import { ClusterError } from '@backpack/protocol'
import type { Server } from 'node:http'
import type { Socket } from 'node:net'
import type { CoordinatorContext } from '../../core/context.js'
import { UploadMoved } from '../../core/receive/upload-counters.js'
import { FastPathResponses } from '../common/fast-path-responses.js'
import { uploadHeaders } from './fast-path-headers.js'
import { FastPathReads } from './fast-path-reads.js'
import { FastPathUploads } from './fast-path-uploads.js'

export class FastPath {
  readonly #connections: FastPathConnections
  readonly #request = new FastPathRequest(uploadHeaders)
  readonly #uploads: FastPathUploads
  readonly #reads: FastPathReads

  constructor(context: CoordinatorContext & { readonly server: Server; readonly rules: RequestRules }) {
    const connections = new FastPathConnections({
      ...context,
      onBytes: (connection, bytes) => this.#onBytes(connection, bytes),
      errorOf: (why) =>
        why === 'moved' ? new UploadMoved() : new ClusterError('LENGTH_MISMATCH', 'The client has gone'),
    })
    this.#connections = connections
    const shared = { ...context, connections, answers: new FastPathResponses(context.limits.keepAliveMs) }
    this.#uploads = new FastPathUploads(shared)
    this.#reads = new FastPathReads(shared)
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
    return this.#connections.accept(accepted)
  }

  /** The next read overwrites `bytes`. */
  #onBytes(connection: FastPathConnection, bytes: Buffer): void {
    if (!this.#take(connection, bytes)) this.#connections.handOver(connection, Buffer.from(bytes))
  }

  /** Returns false if node:http must handle the request. */
  #take(connection: FastPathConnection, bytes: Buffer): boolean {
    const request = this.#request
    if (this.#connections.isDraining || connection.socket.writableLength > 0 || !request.parse(bytes))
      return false
    return request.method === 'PUT'
      ? this.#uploads.take(connection, request, bytes)
      : this.#reads.take(connection, request, bytes)
  }

  /** Closes idle connections now, and the others after their response. */
  drain(): void {
    this.#connections.drain()
  }

  close(): void {
    this.#connections.close()
  }
}
