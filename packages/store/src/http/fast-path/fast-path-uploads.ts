// Stores the body of a plain PUT on the fast path. On a client error, node:http responds, as long as it can still read the body.
import {
  type BodyReader,
  clientOfAddress,
  endAndLinger,
  FastPathBody,
  type FastPathConnection,
} from '@backpack/http-server'
import { MacCheck } from '@backpack/protocol'
import { type DaemonLog, ReusedBuffers } from '@backpack/system'
import type { Stored } from '../../engine/blob/blob-writer.js'
import { BodySums } from '../../engine/blob/incoming/body-sums.js'
import { heldMsMax, SummedBody } from '../../engine/blob/incoming/receive-body.js'
import { wholeChecksumBytesMax } from '../../engine/volume/needle-format.js'
import type { Store } from '../../store.js'
import { createdHeadersOf, storeFailureOf } from '../put-result.js'
import { errorResponseOf } from '../response-codes.js'
import type { FastPathResponse } from './fast-path-response.js'
import type { Permit } from '../auth/request-access.js'
import type { PutOptions } from '../../engine/blob/put-rules.js'
import { matchesMac, requireFit } from '../auth/body-mac.js'
import { hasRoomFor, putOptionsOf, putSmall } from './plain-put.js'
import type { StoreRequest } from './store-request.js'

export type UploadPermit = Pick<Permit, 'checksum' | 'seal'>

export interface FastPathUploadsContext {
  readonly store: Store
  readonly bodies: BodyReader
  readonly log: DaemonLog
  readonly response: FastPathResponse
  /** Reads no more from the connection. */
  begin(connection: FastPathConnection): void
  /** Resumes reading after a response. If none was sent, pass the request as `unserved`: node:http then takes over the connection. */
  finish(connection: FastPathConnection, unserved: Buffer | undefined): void
  write(connection: FastPathConnection, response: Buffer, status: number, request: Buffer): void
}

export class FastPathUploads {
  readonly #context: FastPathUploadsContext
  readonly #buffers = new ReusedBuffers({ freeMax: 32 })

  constructor(context: FastPathUploadsContext) {
    this.#context = context
  }

  /** `bytes` begin with the request that was parsed and admitted last. Returns false if node:http must take it. */
  take(
    connection: FastPathConnection,
    request: StoreRequest,
    { bytes, permit }: { bytes: Buffer; permit: UploadPermit },
  ): boolean {
    const name = request.nameText()
    if (name === undefined) return false
    const { store } = this.#context
    const { missingBytes, bodyStart } = request
    const put = putOptionsOf(store, name, request, permit.checksum)
    if (missingBytes === 0) {
      if (!matchesMac(bytes.subarray(bodyStart), permit.seal)) return false
      const whole = this.#copy(bytes)
      this.#context.begin(connection)
      const stored = putSmall(store, name, whole.subarray(bodyStart), put)
      void this.#respond(connection, { name, request: whole, put, stored })
      return true
    }
    return this.#receive(connection, request, { name, bytes, seal: permit.seal, put })
  }

  /** Returns memory that begins with `bytes`. */
  #copy(bytes: Buffer, lengthBytes = bytes.length): Buffer {
    const copy = this.#buffers.take(lengthBytes)
    copy.set(bytes)
    return copy
  }

  /** Handles a PUT whose body has arrived only partially. */
  #receive(
    connection: FastPathConnection,
    { bodyStart, bodyBytes }: StoreRequest,
    { name, bytes, seal, put }: { name: string; bytes: Buffer; seal: UploadPermit['seal']; put: PutOptions },
  ): boolean {
    const { store, bodies } = this.#context
    const { socket } = connection
    const { readInto } = connection.reading
    const client = clientOfAddress(socket.remoteAddress)
    const isLarge = bodyBytes > wholeChecksumBytesMax
    if (!hasRoomFor(store, bodyBytes, client)) return false
    const whole = this.#copy(bytes, bodyStart + bodyBytes)
    const sums = new BodySums()
    const check = seal && new MacCheck(seal)
    const onPart = (chunk: Buffer) => {
      sums.add(chunk)
      check?.add(chunk)
    }
    onPart(whole.subarray(bodyStart, bytes.length))
    const receivedBytes = bytes.length
    const untilMs = isLarge ? Date.now() + heldMsMax : Number.POSITIVE_INFINITY
    const body = new FastPathBody({ readInto, bodies, request: whole, receivedBytes, onPart, untilMs })
    connection.busy = true
    connection.body = body
    if (socket.timeout) socket.setTimeout(0)
    const source = async () => {
      await body.whole
      requireFit(check)
      return new SummedBody(whole.subarray(bodyStart), sums.finish())
    }
    const stored = store.put(name, source, { ...put, sizeBytes: bodyBytes, client })
    void this.#respond(connection, { name, request: whole, put, stored })
    return true
  }

  async #respond(
    connection: FastPathConnection,
    {
      name,
      request,
      put,
      stored,
    }: { name: string; request: Buffer; put: PutOptions; stored: Promise<Stored> },
  ): Promise<void> {
    const { response, write, finish, log } = this.#context
    const { body, socket } = connection
    let status = 201
    let bytes: Buffer | undefined
    try {
      const headers = createdHeadersOf(await stored, put)
      bytes = headers && response.created(headers)
    } catch (error) {
      // The connection may have gone to node:http, or closed.
      if (connection.body !== body || socket.destroyed) return
      if (body?.isWhole === false) {
        this.#rejectPartial(connection, error as Error, body)
        return
      }
      const failure = storeFailureOf(error as Error)
      if (failure !== undefined) {
        log.error({ err: error, method: 'PUT', name }, 'request failed')
        status = failure.status
        bytes = response.refused(failure)
      }
    }
    connection.body = undefined
    if (bytes !== undefined && !socket.destroyed) write(connection, bytes, status, request)
    finish(connection, bytes === undefined ? request : undefined)
    if (bytes !== undefined) this.#buffers.giveBack(request)
  }

  /** Only a part of the body has arrived. If it was not too slow, node:http can still handle the request. */
  #rejectPartial(connection: FastPathConnection, error: Error, body: FastPathBody): void {
    const { response, write, finish } = this.#context
    if (!body.isOver) {
      connection.body = undefined
      body.stop()
      finish(connection, body.received)
      return
    }
    const errorResponse = errorResponseOf(error)
    write(connection, response.refused(errorResponse, true), errorResponse.status, body.received)
    endAndLinger(connection.socket)
  }
}
