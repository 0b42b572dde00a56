// What a request to /get asks for, and how a gateway changes the head of a node's response.
import { blobMissing } from '../gateway-responses.js'
import type { Shard } from '@backpack/cluster-model'
import {
  ClusterError,
  type PhotoLifetime,
  parseContentRange,
  type ByteRange,
  type RequestedRange,
} from '@backpack/protocol'
import {
  type ResponseShape,
  drain,
  type ReadEnd,
  type StoreNode,
  type StoreRequests,
  type UndecidedHeaders,
} from '@backpack/store-client'
import { buffer } from 'node:stream/consumers'
import { namedType, sampleBytesMax, sniffedType, type TypedSuffix, unknownType } from './content-type.js'

export interface BlobRead {
  readonly shard: Shard
  readonly name: string
  readonly method: 'GET' | 'HEAD'
  /** The conditions that the client sent, without Range. */
  readonly conditions: Readonly<Record<string, string>>
  readonly contentTypes: readonly TypedSuffix[]
  readonly lifetime: PhotoLifetime
}

/** Where to read the blob on one node. */
export interface NodePlace {
  readonly stores: StoreRequests
  readonly node: StoreNode
  readonly path: string
}

const numberPattern = /^\d{1,15}$/

/** The bytes that `offset` and `size` in a query ask for. */
export interface RequestedSlice {
  readonly offset: number
  /** Undefined: to the end of the blob. */
  readonly size: number | undefined
}

/** Sets the content type of the blob. Refuses a response that has no blob, or not the whole slice. */
export function shapeFor(read: BlobRead, place: NodePlace, slice: RequestedSlice | undefined): ResponseShape {
  return (status, headers) => {
    if (status === 304) return { headers }
    if (status !== 200 && status !== 206) return { outcome: 'refused', status, headers }
    if (slice !== undefined) {
      const sizeBytes = parseContentRange(headers['content-range'])?.sizeBytes
      if (sizeBytes !== undefined && resolveSlice(slice, sizeBytes) === undefined)
        return outOfRange(sizeBytes)
    }
    const type = knownType(read, headers)
    if (type === undefined) return { headers, undecided: byFirstBytes(read, place, headers) }
    headers['content-type'] = type
    return { headers }
  }
}

/** Undefined if only the first bytes can tell. The first bytes of encoded data, such as gzip, do not reveal the type. */
export function knownType(
  { name, contentTypes }: BlobRead,
  headers: Readonly<Record<string, string>>,
): string | undefined {
  const isEncoded = headers['content-encoding'] !== undefined
  return namedType(name, headers['content-type'], contentTypes) ?? (isEncoded ? unknownType : undefined)
}

function outOfRange(sizeBytes: number): Extract<ReadEnd, { outcome: 'refused' }> {
  return { outcome: 'refused', status: 416, headers: { 'content-range': `bytes */${sizeBytes}` } }
}

/** If the response contains the beginning of the blob, the type comes from that. Otherwise the beginning is read separately. */
function byFirstBytes(
  { method }: BlobRead,
  place: NodePlace,
  headers: Readonly<Record<string, string>>,
): UndecidedHeaders {
  const range = parseContentRange(headers['content-range'])
  const sizeBytes = range?.sizeBytes ?? Number(headers['content-length'])
  const sampleBytes = Math.min(sampleBytesMax, sizeBytes)
  const hasBeginning = range === undefined || (range.start === 0 && range.end + 1 >= sampleBytes)
  if (method === 'GET' && hasBeginning) {
    return { sampleBytes, decide: async (sample) => ({ 'content-type': await sniffedType(sample) }) }
  }
  return {
    sampleBytes: 0,
    decide: async () => ({ 'content-type': await requestedType(place, headers['etag']) }),
  }
}

/** Reads the first bytes to find the type. Returns `unknownType` if that fails. */
export async function requestedType(
  { stores, node, path }: NodePlace,
  etag: string | undefined,
): Promise<string> {
  try {
    const headers = {
      range: `bytes=0-${sampleBytesMax - 1}`,
      ...(etag === undefined ? {} : { 'if-match': etag }),
    }
    const response = await stores.request(node, { method: 'GET', path, headers })
    if (response.status === 206) return await sniffedType(await buffer(response.body))
    await drain(response)
  } catch {
    // The blob can still be served. Only its type stays unknown.
  }
  return unknownType
}

/** The error for a client that does not get the blob, because it is missing or a node refused the read. */
export function errorResponseOfRead(
  result: Extract<ReadEnd, { outcome: 'refused' | 'missing' }>,
): ClusterError {
  if (result.outcome === 'missing') return blobMissing()
  const { status, headers } = result
  switch (status) {
    case 410:
      return new ClusterError('BLOB_MISSING', 'The blob of this key was deleted')
    case 412:
      return new ClusterError('PRECONDITION_FAILED', 'The blob is not the one that was expected')
    case 416:
      return rangeInvalid(headers['content-range'])
    case 400:
    case 414:
      return new ClusterError('NODE_REFUSED', `A store refused with ${status}`, { status })
    default:
      // For example, the node expects another secret. The client is not to blame.
      return new ClusterError('NODES_AWAY', `A store refused with ${status}`)
  }
}

export function rangeInvalid(contentRange: string | undefined): ClusterError {
  const headers = contentRange === undefined ? {} : { 'Content-Range': contentRange }
  return new ClusterError('RANGE_INVALID', 'The range lies outside of the blob', { headers })
}

/** Undefined if the query has neither. A `size` of 0 means the rest of the blob. Throws REQUEST_INVALID. */
export function sliceOfQuery(
  query: readonly (readonly [string, string])[] | undefined,
): RequestedSlice | undefined {
  const offset = numberOf(query, 'offset')
  const size = numberOf(query, 'size')
  if (offset === undefined && size === undefined) return undefined
  return { offset: offset ?? 0, size: size === 0 ? undefined : size }
}

function numberOf(
  query: readonly (readonly [string, string])[] | undefined,
  name: string,
): number | undefined {
  const text = query?.find(([each]) => each === name)?.[1]
  if (text === undefined) return undefined
  if (!numberPattern.test(text))
    throw new ClusterError('REQUEST_INVALID', `${name} must be a number of bytes`)
  return Number(text)
}

/** Undefined if a part of the slice lies outside of the blob. */
export function resolveSlice({ offset, size }: RequestedSlice, sizeBytes: number): ByteRange | undefined {
  const end = size === undefined ? sizeBytes : offset + size
  return offset < sizeBytes && end <= sizeBytes ? { start: offset, end: end - 1 } : undefined
}

export function rangeOfSlice({ offset, size }: RequestedSlice): RequestedRange {
  return { start: offset, end: size === undefined ? undefined : offset + size - 1 }
}
