// Handles plain uploads on the fast path. A body is read into the buffer from which it is sent. A large body that arrives slowly is
// handed over to node:http, which forwards it while it arrives.
import {
  clientOfAddress,
  endAndLinger,
  FastPathBody,
  type FastPathConnection,
  type FastPathRequest,
} from '@backpack/http-server'
import type { ClusterSnapshot, Shard } from '@backpack/cluster-model'
import { crc32, reasonFields, ReusedBuffers } from '@backpack/protocol'
import { asIn2013 } from '../../core/placement/placement-errors.js'
import { formatChecksum, type ReceivedBody } from '../../core/receive/receive-upload.js'
import { handlePut } from '../../core/upload/handle-put.js'
import { responseTo, type JsonResponse } from '../common/responses.js'
import type { FastPathContext } from '../common/fast-path-context.js'
import type { UploadHeaders } from './fast-path-headers.js'
import { plainName } from './plain-name.js'
import { responseOf } from './serve-photo.js'

interface Upload extends UploadHeaders {
  readonly name: string
  readonly client: string
  readonly target: string
  readonly contentType: string | undefined
  /** The request, or a buffer for it if its body is still arriving. */
  readonly request: Buffer
  readonly bodyStart: number
  readonly isLarge: boolean
  /** Undefined if the whole request arrived at once. */
  readonly arriving: FastPathBody | undefined
  /** Frees the memory. */
  readonly release: () => void
}

const isOpen = ({ access }: Shard) => access === 'open'

export class FastPathUploads {
  readonly #context: FastPathContext
  /** For large bodies. A small one may still wait in a batch for a straggler after its response. */
  readonly #buffers = new ReusedBuffers({ freeMax: 16 })
  #seen: ClusterSnapshot | undefined
  #allOpen = false

  constructor(context: FastPathContext) {
    this.#context = context
  }

  /** `bytes` begin with the request that was parsed last. Returns false if node:http must handle it. */
  take(connection: FastPathConnection, request: FastPathRequest<UploadHeaders>, bytes: Buffer): boolean {
    const { receiver, rules, connections, limits } = this.#context
    const { bodyBytes, bodyStart, missingBytes, own } = request
    const name = plainName(request.nameText())
    const { socket, reading } = connection
    if (name === undefined || own === undefined || !this.#isOpenTo(own.shardId)) return false
    if (missingBytes > 0 && reading.readInto === undefined) return false
    const client = clientOfAddress(socket.remoteAddress)
    const release = receiver.tryHold(client, bodyBytes)
    if (release === undefined) return false
    const isLarge = bodyBytes > limits.memoryBodyBytesMax
    const wholeBytes = bodyStart + bodyBytes
    const whole = isLarge ? this.#buffers.take(wholeBytes) : Buffer.allocUnsafeSlow(wholeBytes)
    whole.set(bytes)
    // Field by field, here and below: V8 makes slow objects of spreads.
    const upload: Upload = {
      name,
      client,
      bodyStart,
      isLarge,
      release,
      copies: own.copies,
      shardId: own.shardId,
      target: request.targetText(bytes),
      contentType: request.contentType === '' ? undefined : request.contentType,
      request: whole,
      arriving:
        missingBytes > 0
          ? this.#receive(connection, whole, { receivedBytes: bytes.length, isLarge })
          : undefined,
    }
    if (missingBytes === 0) connections.begin(connection)
    rules.takeTurn(
      () => client,
      () => void this.#store(connection, upload),
    )
    return true
  }

  /** Whether everybody may write to the shards in question. Other cases are left to node:http. */
  #isOpenTo(shardId: string | undefined): boolean {
    const { snapshot } = this.#context.watch
    if (snapshot !== this.#seen) {
      this.#seen = snapshot
      this.#allOpen = [...snapshot.shards.values()].every(isOpen)
    }
    return this.#allOpen && (shardId === undefined || snapshot.shards.has(shardId))
  }

  #receive(
    connection: FastPathConnection,
    request: Buffer,
    { receivedBytes, isLarge }: { receivedBytes: number; isLarge: boolean },
  ): FastPathBody {
    const { socket, reading } = connection
    const body = new FastPathBody({
      ...{ request, receivedBytes },
      readInto: reading.readInto ?? (() => undefined),
      bodies: this.#context.receiver.bodies,
      onPart: () => undefined,
      untilMs: isLarge ? Date.now() + this.#context.limits.quickBodyMs : Number.POSITIVE_INFINITY,
    })
    connection.busy = true
    connection.body = body
    if (socket.timeout) socket.setTimeout(0)
    return body
  }

  async #store(connection: FastPathConnection, upload: Upload): Promise<void> {
    const { name, client, copies = this.#context.copies, shardId, contentType, target, arriving } = upload
    const { log, served, connections, answers } = this.#context
    const { socket } = connection
    let response: JsonResponse
    try {
      const receipt = await handlePut(this.#context, {
        name,
        client,
        shardId,
        contentType,
        copies,
        receive: () => received(upload),
        announcedBytes: upload.request.length - upload.bodyStart,
        mayUse: isOpen,
      })
      response = responseOf(receipt)
      // Each node has received all of it, or its connection is closed.
      if (upload.isLarge) this.#buffers.giveBack(upload.request)
    } catch (thrown) {
      // The connection may have closed, or gone to node:http.
      if (connection.body !== arriving || socket.destroyed) return
      if (arriving?.isOver === false) {
        // node:http rejects it again, and decides what happens to the rest of the body.
        connection.body = undefined
        arriving.stop()
        connections.finish(connection, arriving.received)
        return
      }
      const error = asIn2013(thrown)
      response = responseTo(error, { method: 'PUT', target, log, fields: reasonFields(error) })
    } finally {
      upload.release()
    }
    if (socket.destroyed) return
    const closes = arriving?.isWhole === false
    served.answers.add('PUT', response.status)
    connections.write(connection, answers.json(response, { closes }))
    if (closes) {
      // The rest of the body is ignored.
      endAndLinger(socket)
      return
    }
    connection.body = undefined
    connections.finish(connection, undefined)
  }
}

async function received({ request, bodyStart, arriving, release }: Upload): Promise<ReceivedBody> {
  await arriving?.whole
  const body = request.subarray(bodyStart)
  return { sizeBytes: body.length, body, checksum: formatChecksum(crc32(body)), release }
}
