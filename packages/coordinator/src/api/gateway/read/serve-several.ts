// Serves several ranges of one blob as multipart/byteranges. Each part is fetched separately, from any node, but always
// from the same version, so that one response never mixes two versions.
import {
  ClusterError,
  type RequestedRange,
  type ByteRange,
  resolveRanges,
  allowsRange,
} from '@backpack/protocol'
import { addCacheHeaders } from '@backpack/store-client'
import type { ServerResponse } from 'node:http'
import { requestHead, type BlobHead } from './request-head.js'
import { requestedType, type BlobRead, knownType, rangeInvalid } from './blob-read.js'
import { frameMultipart, type MultipartFrame, newBoundary } from './multipart-body.js'
import { closePart, openPart, type PartOrder, sendPart } from './open-part.js'
import type { Core } from '../../../core/index.js'

/** If the blob is overwritten this often during the request, the response is 503. */
const startsMax = 3

/** 'served', or what the caller must send instead: the whole blob, or the only range that lies in it. */
export type SeveralEnd = 'served' | 'whole' | RequestedRange

/** Throws like serveRead(), before anything is sent. */
export async function serveSeveral(
  core: Core,
  read: BlobRead,
  { requested, response }: { requested: readonly RequestedRange[]; response: ServerResponse },
): Promise<SeveralEnd> {
  for (let start = 0; start < startsMax; start++) {
    const head = await requestHead(core, read)
    if (response.destroyed) return 'served'
    if (head.status === 304) {
      response.writeHead(304, headersFor(response, read, head))
      response.end()
      return 'served'
    }
    if (!allowsRange(read.conditions['if-range'], head.etag)) return 'whole'
    const ranges = resolveRanges(requested, head.sizeBytes)
    if (ranges === 'whole') return 'whole'
    if (ranges === 'unsatisfiable') throw rangeInvalid(`bytes */${head.sizeBytes}`)
    const [first, second] = ranges
    if (first !== undefined && second === undefined) return first
    if (await sendRanges(core, read, { head, ranges, response })) return 'served'
  }
  throw new ClusterError('NODES_AWAY', 'The blob changes while it is read')
}

interface RangesOrder {
  readonly head: BlobHead
  readonly ranges: readonly ByteRange[]
  readonly response: ServerResponse
}

/** False if no node has this version any more and nothing was sent. If that happens later, the connection is closed. */
async function sendRanges(
  core: Core,
  read: BlobRead,
  { head, ranges, response }: RangesOrder,
): Promise<boolean> {
  const { etag, sizeBytes, headers } = head
  const contentType = knownType(read, headers) ?? (await requestedType(head.place, etag))
  const frame = frameMultipart(ranges, { sizeBytes, contentType, boundary: newBoundary() })
  for (const { range, head: partHead } of frame.parts) {
    const order: PartOrder = { etag, sizeBytes, range, response }
    const body = await tryOpenPart(core, read, order)
    if (response.destroyed) {
      // An unread body would keep its connection to the node busy.
      if (body !== undefined) await closePart(body)
      return true
    }
    if (body === undefined && !response.headersSent) return false
    if (!response.headersSent) {
      response.writeHead(206, { ...headersFor(response, read, head), ...multipartHeaders(frame) })
    }
    response.write(partHead)
    if (body === undefined || !(await sendPart(body, order))) {
      response.destroy()
      return true
    }
  }
  response.end(frame.tail)
  return true
}

/** Once the response has begun, the client cannot be told that nodes are unreachable. */
async function tryOpenPart(core: Core, read: BlobRead, order: PartOrder) {
  try {
    return await openPart(core, read, order)
  } catch (error) {
    if (!order.response.headersSent) throw error
    core.log.warn({ err: error, shard: read.shard.id }, 'a read of several ranges ended early')
    return undefined
  }
}

function headersFor(
  response: ServerResponse,
  { lifetime }: BlobRead,
  { status, headers, caching }: BlobHead,
): Record<string, string> {
  const all = { ...headers }
  addCacheHeaders(response, all, { status, lifetime, caching })
  return all
}

function multipartHeaders(frame: MultipartFrame): Record<string, string> {
  return { 'content-type': frame.contentType, 'content-length': String(frame.lengthBytes) }
}
