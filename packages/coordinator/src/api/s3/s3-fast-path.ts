// Serves common requests directly on the socket, without node:http. A request is processed only when all of it is in memory, so until
// then it can be handed over to node:http. A connection that was handed over never returns.
import {
  clientOfAddress,
  FastPathBody,
  type FastPathConnection,
  FastPathConnections,
  type RequestRules,
} from '@backpack/http-server'
import { ReusedBuffers } from '@backpack/protocol'
import { WholeBody } from '@backpack/store-client'
import type { Server } from 'node:http'
import { Readable } from 'node:stream'
import { FastPathResponses } from '../common/fast-path-responses.js'
import { ReadingClient } from '../common/reading-client.js'
import type { CoordinatorContext } from '../../core/context.js'
import { logBrokenResponse } from '../common/serve-http.js'
import { handleS3Request } from './handle-s3-request.js'
import { type FastPathHead, readFastPathHead } from './wire/fast-path-head.js'
import type { HeldBytes, RequestBody, ApiResponse } from '../common/messages.js'

/** A slower body goes to node:http, where it holds memory only if its sender may write. */
const bodyMsMax = 250
const nothing: HeldBytes = { bytes: Buffer.alloc(0), release: () => undefined }

export interface S3FastPathContext {
  readonly server: Server
  readonly rules: RequestRules
  /** False leaves a request to node:http. Default: every request is one for S3. */
  readonly isForS3?: (head: FastPathHead) => boolean
}

export class S3FastPath {
  readonly connections: FastPathConnections
  readonly #context: CoordinatorContext
  readonly #rules: RequestRules
  readonly #isForS3: S3FastPathContext['isForS3']
  readonly #responses: FastPathResponses
  readonly #memory = new ReusedBuffers({ freeBytesMax: 1024 * 1024 })

  constructor(context: CoordinatorContext, { server, rules, isForS3 }: S3FastPathContext) {
    this.#context = context
    this.#rules = rules
    this.#isForS3 = isForS3
    this.#responses = new FastPathResponses(context.limits.keepAliveMs)
    this.connections = new FastPathConnections({
      server,
      limits: context.limits,
      onBytes: (connection, bytes) => {
        if (!this.#take(connection, bytes)) this.connections.handOver(connection, Buffer.from(bytes))
      },
      errorOf: (why) => new Error(`The request has ${why}`),
    })
  }

  /** Returns false if node:http must handle the request. The next read overwrites `bytes`. */
  #take(connection: FastPathConnection, bytes: Buffer): boolean {
    const { receiver, limits } = this.#context
    const { socket } = connection
    const { readInto } = connection.reading
    if (this.connections.isDraining || socket.writableLength > 0 || readInto === undefined) return false
    const head = readFastPathHead(bytes, limits)
    if (head === undefined || head.bodyBytes > limits.memoryBodyBytesMax) return false
    if (this.#isForS3?.(head) === false) return false
    if (head.bodyBytes === 0) {
      this.#begin(connection, head, nothing)
      return true
    }
    const release = receiver.tryHold(clientOfAddress(socket.remoteAddress), head.bodyBytes)
    if (release === undefined) return false
    const request = Buffer.allocUnsafeSlow(head.bodyStart + head.bodyBytes)
    request.set(bytes)
    const held = { bytes: request.subarray(head.bodyStart), release }
    if (bytes.length === request.length) this.#begin(connection, head, held)
    else {
      const untilMs = Date.now() + bodyMsMax
      const body = new FastPathBody({
        request,
        receivedBytes: bytes.length,
        readInto,
        bodies: receiver.bodies,
        onPart() {},
        untilMs,
      })
      void this.#beginWhenWhole(connection, body, head, held)
    }
    return true
  }

  async #beginWhenWhole(
    connection: FastPathConnection,
    body: FastPathBody,
    head: FastPathHead,
    held: HeldBytes,
  ): Promise<void> {
    connection.busy = true
    connection.body = body
    await body.whole.catch(held.release)
    // It may have gone to node:http meanwhile.
    if (connection.body !== body) return
    connection.body = undefined
    if (body.isWhole) this.#begin(connection, head, held)
    else this.connections.finish(connection, body.received)
  }

  #begin(connection: FastPathConnection, head: FastPathHead, held: HeldBytes): void {
    const { socket } = connection
    const client = clientOfAddress(socket.remoteAddress)
    // The timeout was set for the previous response.
    if (socket.timeout) socket.setTimeout(0)
    this.connections.begin(connection)
    this.#rules.takeTurn(
      () => client,
      () => void this.#serve(connection, head, held, client),
    )
  }

  async #serve(
    connection: FastPathConnection,
    { method, target, headers }: FastPathHead,
    held: HeldBytes,
    client: string,
  ): Promise<void> {
    const request = { method, target, headers, client, body: bodyOf(held) }
    const response = await handleS3Request(this.#context, request)
    held.release()
    const { socket } = connection
    const { body } = response
    try {
      if (body instanceof Readable && !(body instanceof WholeBody))
        await this.#stream(connection, response, body)
      else if (!socket.destroyed) this.#send(connection, response, body)
    } catch (error) {
      if (!socket.destroyed) logBrokenResponse(this.#context, request, error)
      socket.destroy()
    }
    this.connections.finish(connection, undefined)
  }

  /** Head and body go out in one piece. */
  #send(
    connection: FastPathConnection,
    { status, headers }: ApiResponse,
    body: Buffer | WholeBody | undefined,
  ): void {
    const head = this.#responses.head(status, headers, this.connections.isDraining)
    const bytes = this.#memory.take(head.length + (body?.length ?? 0))
    bytes.write(head, 'latin1')
    if (body instanceof WholeBody) body.moveTo(bytes, head.length)
    else body?.copy(bytes, head.length)
    this.connections.write(connection, bytes)
    if (connection.socket.writableLength === 0) this.#memory.giveBack(bytes)
  }

  async #stream(connection: FastPathConnection, response: ApiResponse, body: Readable): Promise<void> {
    const { connections } = this
    const client = new ReadingClient(
      { limits: this.#context.limits, answers: this.#responses, connections },
      connection,
    )
    this.#send(connection, response, undefined)
    for await (const chunk of body) {
      if (client.isGone()) return
      await new Promise<void>((resolve) => client.write(chunk as Buffer, resolve))
    }
  }
}

function bodyOf(held: HeldBytes): RequestBody {
  return { hold: () => Promise.resolve(held), parts: () => Readable.from([held.bytes]) }
}
