// Serves plain reads and uploads on the fast path, like serve-photo.ts. A read is forwarded from a node of the shard. A body is read
// into the buffer from which it is sent. A large one that arrives slowly goes to node:http, which forwards it while it arrives.
import type { ClusterSnapshot, Shard } from '@backpack/cluster-model'
import {
  clientOfAddress,
  endAndLinger,
  type FastPathBody,
  type FastPathConnection,
  FastPathRequest,
  type OwnHeaders,
  type Requester,
} from '@backpack/http-server'
import {
  formatChecksum,
  checkName,
  copiesWanted,
  crc32,
  isAbandonment,
  pathOfName,
  reasonFields,
} from '@backpack/protocol'
import { KnownHeads, forwardRawRead } from '@backpack/store-client'
import { abandonedStatus, asIn2013, noBucket, type ReceivedBody } from '../../core/index.js'
import { type FastPath, type FastPathHandler, ReadingClient } from '../common/fast-path.js'
import { blobMissing, type JsonResponse, responseTo } from '../common/responses.js'
import { logFastRequest } from './log-plain-request.js'
import { responseOf } from './serve-photo.js'

/** Writes the line of a request. Undefined unless the request log is on. */
type LogLine = ReturnType<typeof logFastRequest> | undefined

interface Read {
  readonly method: 'GET' | 'HEAD'
  readonly shard: Shard
  readonly name: string
  readonly request: Buffer
  readonly log: LogLine
  readonly startedAtMs: number
}

interface UploadHeaders {
  readonly copies: number | undefined
  readonly shardId: string | undefined
}

interface Upload extends UploadHeaders {
  readonly name: string
  readonly client: string
  readonly requester: Requester
  readonly target: string
  readonly contentType: string | undefined
  /** The request, or a buffer for it if its body is still arriving. */
  readonly request: Buffer
  readonly bodyStart: number
  /** Undefined if the whole request arrived at once. */
  readonly arriving: FastPathBody | undefined
  /** Frees the memory. */
  readonly release: () => void
  readonly log: LogLine
  readonly startedAtMs: number
}

/** The request to the node needs a full HTTP client. */
class NotPlain extends Error {}

const copiesHeader = 'x-backpack-copies'
const shardHeader = 'x-backpack-shard'

/** The headers of an upload that only coordinators know. */
const uploadHeaders: OwnHeaders<UploadHeaders> = {
  withBody: new Set([copiesHeader, shardHeader]),
  read(values) {
    try {
      const copies = copiesWanted({ [copiesHeader]: values.get(copiesHeader) })
      return { copies, shardId: values.get(shardHeader) }
    } catch {
      return undefined
    }
  },
}

const isOpen = ({ access }: Shard) => access === 'open'

export class PlainHandler implements FastPathHandler {
  readonly #fastPath: FastPath
  readonly #request = new FastPathRequest(uploadHeaders)
  readonly #heads = new KnownHeads(() => this.#fastPath.date())
  #seen: ClusterSnapshot | undefined
  #allOpen = false

  constructor(fastPath: FastPath) {
    this.#fastPath = fastPath
  }

  take(connection: FastPathConnection, bytes: Buffer): boolean {
    if (!this.#request.parse(bytes)) return false
    const { method } = this.#request
    return method === 'PUT' ? this.#takeUpload(connection, bytes) : this.#takeRead(connection, method, bytes)
  }

  #takeRead(connection: FastPathConnection, method: Read['method'], bytes: Buffer): boolean {
    const address = this.#request.nameText() ?? ''
    const colon = address.indexOf(':')
    const shard = colon < 1 ? undefined : this.#fastPath.core.snapshot().shards.get(address.slice(0, colon))
    // The address may have a query that is not part of the name.
    if (shard?.access !== 'open' || address.includes('?')) return false
    const name = address.slice(colon + 1)
    if (!isValidName(name)) return false
    const read: Read = {
      method,
      shard,
      name,
      request: Buffer.from(bytes),
      log: this.#logLineOf(connection, bytes),
      startedAtMs: performance.now(),
    }
    this.#fastPath.schedule(connection, () => void this.#forward(connection, read))
    return true
  }

  #logLineOf({ socket }: FastPathConnection, bytes: Buffer, shardId?: string): LogLine {
    const { core } = this.#fastPath
    return (
      core.requestLog && logFastRequest(core, core.requestLog, { bytes, peer: socket.remoteAddress, shardId })
    )
  }

  async #forward(connection: FastPathConnection, read: Read): Promise<void> {
    const { core, connections } = this.#fastPath
    const { method, shard, name } = read
    const path = pathOfName(name)
    const lifetime = { maxAgeSeconds: shard.maxAgeSeconds }
    const client = new ReadingClient(this.#fastPath, connection)
    const heads = this.#heads
    let failure: JsonResponse | undefined
    let isBroken = false
    try {
      const end = await core.replicas.forward({ shard, name }, async (node, stores) => {
        const result = await forwardRawRead({ stores, node, method, path, lifetime, heads }, client)
        if (result === undefined) throw new NotPlain()
        return result
      })
      if (end.outcome === 'missing') failure = blobMissing
      isBroken = end.outcome === 'sent' && !end.whole
    } catch (thrown) {
      if (thrown instanceof NotPlain) {
        connections.finish(connection, read.request)
        return
      }
      const [, target = ''] = read.request.toString('latin1').split(' ', 2)
      core.served.outcomes.noteError('reads', thrown)
      failure = responseTo(thrown, { method, target, log: core.log })
    }
    if (failure !== undefined && !client.isGone()) {
      client.begunAtMs = performance.now()
      client.bodyBytes = this.#fastPath.sendJson(connection, failure, { isHead: method === 'HEAD' })
    }
    const { begunAtMs, bodyBytes } = client
    const status = isBroken ? 500 : (failure?.status ?? client.status)
    core.served.traffic.count(noBucket, {
      method,
      status: begunAtMs === undefined ? abandonedStatus : status,
      waitMs: begunAtMs === undefined ? undefined : begunAtMs - read.startedAtMs,
      bytesIn: 0,
      bytesOut: bodyBytes,
    })
    core.served.outcomes.noteStatus('reads', failure?.status ?? client.status)
    core.served.countPhotoResponse(method, failure?.status ?? client.status)
    read.log?.(failure?.status ?? client.status)
    connections.finish(connection, undefined)
  }

  #takeUpload(connection: FastPathConnection, bytes: Buffer): boolean {
    const { receiver, departures, limits } = this.#fastPath.core
    const request = this.#request
    const { bodyBytes, bodyStart, missingBytes, own } = request
    const name = request.nameText()
    if (name === undefined || !isValidName(name) || own === undefined || !this.#isOpenTo(own.shardId))
      return false
    const client = clientOfAddress(connection.socket.remoteAddress)
    const release = receiver.tryHold(client, bodyBytes)
    if (release === undefined) return false
    const isLarge = bodyBytes > limits.memoryBodyBytesMax
    const whole = receiver.buffers.tryTake(bodyStart + bodyBytes)
    if (whole === undefined) {
      release()
      return false
    }
    whole.set(bytes)
    const untilMs = isLarge ? Date.now() + limits.quickBodyMs : Number.POSITIVE_INFINITY
    // Field by field, here and below: V8 makes slow objects of spreads.
    const upload: Upload = {
      name,
      client,
      requester: departures.ofSocket(connection.socket),
      bodyStart,
      release,
      log: this.#logLineOf(connection, bytes, own.shardId),
      startedAtMs: performance.now(),
      copies: own.copies,
      shardId: own.shardId,
      target: request.targetText(bytes),
      contentType: request.contentType === '' ? undefined : request.contentType,
      request: whole,
      arriving:
        missingBytes > 0 ? this.#fastPath.receive(connection, whole, bytes.length, untilMs) : undefined,
    }
    this.#fastPath.schedule(connection, () => void this.#store(connection, upload))
    return true
  }

  /** Whether everybody may write to the shards in question. Other cases are left to node:http. */
  #isOpenTo(shardId: string | undefined): boolean {
    const snapshot = this.#fastPath.core.snapshot()
    if (snapshot !== this.#seen) {
      this.#seen = snapshot
      this.#allOpen = [...snapshot.shards.values()].every(isOpen)
    }
    return this.#allOpen && (shardId === undefined || snapshot.shards.has(shardId))
  }

  async #store(connection: FastPathConnection, upload: Upload): Promise<void> {
    const { name, client, copies, shardId, contentType, target, arriving } = upload
    const { core, connections } = this.#fastPath
    const { socket } = connection
    let response: JsonResponse
    let isDropped = false
    try {
      const receipt = await core.put({
        name,
        client,
        requester: upload.requester,
        shardId,
        contentType,
        copies,
        receive: () => received(upload),
        announcedBytes: upload.request.length - upload.bodyStart,
        mayUse: isOpen,
      })
      response = responseOf(receipt)
      core.receiver.buffers.giveBack(upload.request)
    } catch (thrown) {
      // The connection may have closed, or gone to node:http.
      if (socket.destroyed && connection.body === arriving) this.#countUpload(upload, abandonedStatus)
      if (socket.destroyed) return upload.log?.(null)
      if (connection.body !== arriving) return
      if (arriving?.isOver === false) {
        // node:http rejects it again, and decides what happens to the rest of the body.
        connection.body = undefined
        arriving.stop()
        connections.finish(connection, arriving.received)
        return
      }
      isDropped = isAbandonment(thrown)
      core.served.outcomes.noteError('writes', thrown)
      const error = asIn2013(thrown)
      response = responseTo(error, { method: 'PUT', target, log: core.log, fields: reasonFields(error) })
    } finally {
      upload.release()
    }
    upload.log?.(response.status)
    if (socket.destroyed) return this.#countUpload(upload, abandonedStatus)
    const closes = arriving?.isWhole === false
    core.served.outcomes.noteStatus('writes', response.status)
    const counted = isDropped ? abandonedStatus : response.status
    core.served.responses.add('PUT', counted)
    this.#countUpload(upload, counted, this.#fastPath.sendJson(connection, response, { closes }))
    if (closes) {
      // The rest of the body is ignored.
      endAndLinger(socket)
      return
    }
    connection.body = undefined
    connections.finish(connection, undefined)
  }

  #countUpload({ request, arriving, bodyStart, startedAtMs }: Upload, status: number, bytesOut = 0): void {
    const waitMs = status === abandonedStatus ? undefined : performance.now() - startedAtMs
    const bytesIn = (arriving?.received ?? request).length - bodyStart
    this.#fastPath.core.served.traffic.count(noBucket, { method: 'PUT', status, waitMs, bytesIn, bytesOut })
  }
}

async function received({ request, bodyStart, arriving, requester, release }: Upload): Promise<ReceivedBody> {
  if (arriving !== undefined) {
    await arriving.whole
    requester.noteReceived()
  }
  const body = request.subarray(bodyStart)
  return { sizeBytes: body.length, body, checksum: formatChecksum(crc32(body)), release }
}

/** If not, the error is reported through node:http. */
function isValidName(name: string): boolean {
  try {
    checkName(name)
    return true
  } catch {
    return false
  }
}
