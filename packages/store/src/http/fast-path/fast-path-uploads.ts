// Stores what a plain PUT brings to the fast lane. If its client made a mistake, node:http answers, as long as it can still read the
// body.
import {
  type BodyReader,
  clientOfAddress,
  endAndLinger,
  FastPathBody,
  type FastPathConnection,
} from '@backpack/http-server'
import { ReusedBuffers, MacCheck } from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import { formatEtag } from '../../engine/blob/blob-info.js'
import type { PutListener, Stored } from '../../engine/blob/blob-writer.js'
import { BodySums } from '../../engine/blob/incoming/body-sums.js'
import { heldMsMax, SummedBody } from '../../engine/blob/incoming/receive-body.js'
import { heldBytesMax } from '../../engine/options.js'
import { wholeChecksumBytesMax } from '../../engine/volume/needle-format.js'
import type { Store } from '../../store.js'
import { errorResponseOf } from '../response-codes.js'
import { contentTypeFor } from '../guess-content-type.js'
import type { FastPathResponse } from './fast-path-response.js'
import type { Permit } from '../auth/request-access.js'
import type { PutOptions } from '../../engine/blob/put-rules.js'
import { matchesMac, requireFit } from '../auth/body-mac.js'
import type { StoreRequest } from './store-request.js'

export type UploadPermit = Pick<Permit, 'checksum' | 'seal'>

interface Answer {
  readonly status: number
  readonly answer: Buffer
}

export interface FastPathUploadsContext {
  readonly store: Store
  readonly bodies: BodyReader
  readonly log: DaemonLog
  readonly response: FastPathResponse
  /** Reads no more from the connection. */
  begin(connection: FastPathConnection): void
  /** Goes on after an answer. An `unanswered` request goes to node:http. */
  finish(connection: FastPathConnection, unanswered: Buffer | undefined): void
  write(connection: FastPathConnection, answer: Answer, request: Buffer): void
}

export class FastPathUploads {
  readonly #parts: FastPathUploadsContext
  readonly #buffers = new ReusedBuffers({ freeMax: 32 })

  constructor(parts: FastPathUploadsContext) {
    this.#parts = parts
  }

  /** `bytes` begin with the request that was parsed last. Returns false if node:http must take it. */
  take(
    connection: FastPathConnection,
    request: StoreRequest,
    { bytes, permit }: { bytes: Buffer; permit: UploadPermit },
  ): boolean {
    const name = request.nameText()
    if (name === undefined) return false
    const { missingBytes, bodyStart, contentType, own } = request
    const put = {
      contentType: contentTypeFor(name, contentType),
      version: own?.version,
      checksum: permit.checksum,
    }
    if (missingBytes === 0) {
      if (!matchesMac(bytes.subarray(bodyStart), permit.seal)) return false
      const whole = this.#copy(bytes)
      this.#parts.begin(connection)
      const stored = this.#putSmall(name, whole.subarray(bodyStart), put)
      void this.#answer(connection, { name, request: whole, stored })
      return true
    }
    return this.#receive(connection, request, { name, bytes, seal: permit.seal, put })
  }

  /** The way of the photos of a batch, which waits for less than Store.put(). */
  #putSmall(name: string, data: Buffer, options: PutOptions): Promise<Stored> {
    const { store } = this.#parts
    const release = store.batches.writes.tryBegin(data.length)
    if (release === undefined) return store.put(name, data, options)
    return new Promise((resolve, reject) => {
      const onPut: PutListener = (error, result) => {
        release()
        if (result === undefined) reject(error instanceof Error ? error : new Error(String(error)))
        else resolve(result)
      }
      try {
        store.batches.writes.put(name, data, options, onPut)
      } catch (error) {
        onPut(error, undefined)
      }
    })
  }

  /** Returns memory that begins with `bytes`. */
  #copy(bytes: Buffer, lengthBytes = bytes.length): Buffer {
    const copy = this.#buffers.take(lengthBytes)
    copy.set(bytes)
    return copy
  }

  /** Takes a PUT of which only a part has come. */
  #receive(
    connection: FastPathConnection,
    { bodyStart, bodyBytes }: StoreRequest,
    { name, bytes, seal, put }: { name: string; bytes: Buffer; seal: UploadPermit['seal']; put: PutOptions },
  ): boolean {
    const { store, bodies } = this.#parts
    const { socket } = connection
    const { readInto } = connection.reading
    const uploads = store.bodies.budget
    const client = clientOfAddress(socket.remoteAddress)
    const isLarge = bodyBytes > wholeChecksumBytesMax
    const hasRoom = isLarge ? uploads.isPlenty(bodyBytes, client) : uploads.isFree(bodyBytes, client)
    // In node:http an upload can wait for memory, or go through a file.
    if (readInto === undefined || bodyBytes > heldBytesMax || !hasRoom) return false
    const whole = this.#copy(bytes, bodyStart + bodyBytes)
    const sums = new BodySums()
    const check = seal && new MacCheck(seal)
    const onPart = (part: Buffer) => {
      sums.add(part)
      check?.add(part)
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
    void this.#answer(connection, { name, request: whole, stored })
    return true
  }

  async #answer(
    connection: FastPathConnection,
    { name, request, stored }: { name: string; request: Buffer; stored: Promise<Stored> },
  ): Promise<void> {
    const { response, write, finish } = this.#parts
    const { body, socket } = connection
    let answer: Answer | undefined
    try {
      const { version, checksum, created } = await stored
      // If exactly this needle was already stored, node:http answers. It finds the needle there again.
      if (created) answer = { status: 201, answer: response.created(formatEtag(version, checksum)) }
    } catch (error) {
      // The connection may have gone to node:http, or closed.
      if (connection.body !== body || socket.destroyed) return
      if (body?.isWhole === false) {
        this.#refusePart(connection, error as Error, body)
        return
      }
      answer = this.#refuse(error as Error, name)
    }
    connection.body = undefined
    if (answer !== undefined && !socket.destroyed) write(connection, answer, request)
    finish(connection, answer === undefined ? request : undefined)
    if (answer !== undefined) this.#buffers.giveBack(request)
  }

  /** Only a part of the body has come. If it was not too slow, node:http can still take the request. */
  #refusePart(connection: FastPathConnection, error: Error, body: FastPathBody): void {
    const { response, write, finish } = this.#parts
    if (!body.isOver) {
      connection.body = undefined
      body.stop()
      finish(connection, body.received)
      return
    }
    const refusal = errorResponseOf(error)
    write(connection, { status: refusal.status, answer: response.refused(refusal, true) }, body.received)
    endAndLinger(connection.socket)
  }

  /** If the client made a mistake, node:http answers. If the store failed, this answers, so that the write is not tried again. */
  #refuse(error: Error, name: string): Answer | undefined {
    const refusal = errorResponseOf(error)
    if (refusal.status < 500) return undefined
    this.#parts.log.error({ err: error, method: 'PUT', name }, 'request failed')
    return { status: refusal.status, answer: this.#parts.response.refused(refusal) }
  }
}
