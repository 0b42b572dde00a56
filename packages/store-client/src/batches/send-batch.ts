// Sends many photos to a store in one request, and reads the result for each of them.
import {
  batchBytesMax,
  batchTarget,
  encodeBatch,
  type EncodedBatch,
  type Fence,
  formatChecksum,
  formatVersion,
  isIntact,
  readBatch,
  type ReceivedRecord,
} from '@backpack/protocol'
import { errorResponseBytesMax, errorIn, nodeUnreachable } from '../node-responses.js'
import type { PutNodeResult, StoreNode } from '../node-client.js'
import { batchBuffers, type WholeResponse } from '../dispatch/handlers.js'
import { SentBody } from '../dispatch/sent-body.js'
import { strictestOf } from '../dispatch/store-fences.js'
import type { FencedRecord } from './batched-requests.js'
import type { StoreRequests } from '../dispatch/store-requests.js'

const responseBytesMax = 2 * batchBytesMax
const nothing = Buffer.alloc(0)

/**
 * The records have their checksums. Returns a result for each of them, or the error that put() would throw. Returns undefined if
 * the batch is refused. Throws NODE_AWAY, also if the response is damaged: then the photos may be
 * stored, as after a broken connection.
 */
export async function sendBatch(
  requests: StoreRequests,
  node: StoreNode,
  records: readonly FencedRecord[],
): Promise<(PutNodeResult | Error)[] | undefined> {
  const results = await requestBatched(requests, node, { target: batchTarget, records })
  return results?.map((each, place) => resultOf(node, each, records[place]?.checksum ?? 0))
}

/** Sends a batch. Returns the store's result for each record, in their order. Undefined and errors as in sendBatch(). */
export async function requestBatched(
  requests: StoreRequests,
  node: StoreNode,
  { target, records }: { readonly target: string; readonly records: readonly FencedRecord[] },
): Promise<ReceivedRecord[] | undefined> {
  const heads = encodeBatch(records, batchBuffers)
  const response = await requestBatch(requests, { node, target, heads, fence: strictestOf(records) })
  if (response === undefined) return undefined
  const batch = readBatch(response.body)
  const results: ReceivedRecord[] = []
  if (typeof batch !== 'string' && batch.records.every(isIntact))
    for (const record of batch.records) results[record.place] = withOwnBytes(record)
  response.release()
  if (records.some((_, place) => results[place] === undefined)) throw damaged(node)
  return results
}

/** The memory of a response is reused, and a slow client of one variant must not hold that of the others. */
function withOwnBytes(record: ReceivedRecord): ReceivedRecord {
  return Object.assign(record, { data: copyOf(record.data), metadata: copyOf(record.metadata) })
}

function copyOf(bytes: Buffer): Buffer {
  if (bytes.length === 0) return nothing
  const copy = Buffer.allocUnsafe(bytes.length)
  copy.set(bytes)
  return copy
}

interface BatchRequest {
  readonly node: StoreNode
  readonly target: string
  readonly heads: EncodedBatch
  /** The data that follows the heads, if it is in a separate buffer. */
  readonly data?: Buffer | undefined
  /** As in StoreRequest. Default: 'rarely'. */
  readonly mayRepeat?: 'freely' | 'rarely'
  readonly signal?: AbortSignal | undefined
  readonly fence?: Fence | undefined
}

/**
 * Sends a batch, and returns the response. Undefined and errors as in sendBatch(). The heads' memory is returned to `batchBuffers`. If
 * undici sends the data, it may still read it after an error.
 */
export async function requestBatch(
  requests: StoreRequests,
  { node, target, heads, data, mayRepeat = 'rarely', signal, fence }: BatchRequest,
): Promise<WholeResponse | undefined> {
  const body = new SentBody(data === undefined ? heads.bytes : [heads.bytes, data])
  const request = {
    method: 'POST',
    path: target,
    headers: { 'Content-Length': String(body.sizeBytes), 'Content-Type': 'application/octet-stream' },
    body,
    checksum: formatChecksum(heads.checksum),
    signal,
    mayRepeat,
    fence,
  } as const
  const response = await requests.requestWhole(node, request, responseBytesMax)
  if (response.status === 200) {
    // The store has read all of it. Otherwise the socket may still need the memory.
    batchBuffers.giveBack(heads.memory)
    return response
  }
  const text = response.body.toString('utf8', 0, errorResponseBytesMax)
  response.release()
  // Only an unreachable store would also refuse each photo separately. A proxy in front of it may reject a POST, or a body this large.
  if (response.status === 503) throw errorIn(node, response.status, text)
  return undefined
}

function resultOf(node: StoreNode, record: ReceivedRecord, checksum: number): PutNodeResult | Error {
  const { status, data } = record
  const version = record.version === 0n ? undefined : formatVersion(record.version)
  if (status === 409) return { outcome: 'older', version }
  if ((status !== 201 && status !== 204) || version === undefined)
    return errorIn(node, status, data.toString('utf8'))
  const etag = `"${version}-${formatChecksum(checksum)}"`
  return { outcome: 'stored', created: status === 201, version, etag }
}

export function damaged(node: StoreNode): Error {
  return nodeUnreachable(node, 'its batch response is damaged')
}
