// Serves several ranges of one blob as multipart/byteranges. Each part is fetched separately, from any node, but always
// from the same version, so that one response never mixes two versions.
import {
  ClusterError,
  type RequestedRange,
  type ByteRange,
  resolveRanges,
  allowsRange,
  pathOfName,
  type PhotoCaching,
  photoCachingOf,
  parseContentRange,
  formatRange,
  formatContentRange,
} from '@backpack/protocol'
import {
  addCacheHeaders,
  drain,
  headersToPassOn,
  type ReadEnd,
  unwantedResponse,
} from '@backpack/store-client'
import type { ServerResponse } from 'node:http'
import {
  requestedType,
  type BlobRead,
  knownType,
  rangeInvalid,
  errorResponseOfRead,
  type NodePlace,
} from './blob-read.js'
import type { Core } from '../../../core/index.js'
import { once } from 'node:events'
import { randomBytes } from 'node:crypto'

/** If the blob is overwritten this often during the request, the response is 503. */
const startsMax = 3

/** 'served', or what the caller must send instead: the whole blob, or the only range that lies in it. */
export type MultipartOutcome = 'served' | 'whole' | RequestedRange

interface RangesOrder {
  readonly head: BlobHead
  readonly ranges: readonly ByteRange[]
  readonly response: ServerResponse
}

interface BlobHead {
  /** 200 or 304. */
  readonly status: number
  /** Only those that clients may get, without the caching headers. */
  readonly headers: Readonly<Record<string, string>>
  readonly caching: PhotoCaching
  /** In a 304, the ETag may be '' and the size NaN. */
  readonly etag: string
  readonly sizeBytes: number
  /** The node that responded. */
  readonly place: NodePlace
}

interface PartOrder {
  readonly range: ByteRange
  /** The ETag of the wanted version. */
  readonly etag: string
  readonly sizeBytes: number
  readonly response: ServerResponse
}

/** A range whose first bytes have arrived. The caller must send or close it. */
interface PartBody {
  readonly first: Buffer
  readonly rest: AsyncIterator<Buffer>
}

/**
 * The frame of a multipart/byteranges body (RFC 9110, section 14.6): the text before each part and after the last one, and the
 * total length.
 */
export interface MultipartFrame {
  readonly contentType: string
  readonly parts: readonly { readonly range: ByteRange /** Precedes the data. */; readonly head: Buffer }[]
  readonly tail: Buffer
  /** Includes the data. */
  readonly lengthBytes: number
}

/** Throws like serveRead(), before anything is sent. */
export async function serveMultipart(
  core: Core,
  read: BlobRead,
  { requested, response }: { requested: readonly RequestedRange[]; response: ServerResponse },
): Promise<MultipartOutcome> {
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
    core.log.warn({ err: error, shard: read.shard.id }, 'a multi-range read ended early')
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

/**
 * Sends a HEAD request to the first node that has a blob, with the client's conditions. Keeps the node's headers unchanged. Throws
 * like serveRead().
 */
async function requestHead(core: Core, read: BlobRead): Promise<BlobHead> {
  let head: BlobHead | undefined
  const result = await core.replicas.forward(read, async (node, stores): Promise<ReadEnd> => {
    try {
      const path = pathOfName(read.name)
      const response = await stores.request(node, { method: 'HEAD', path, headers: read.conditions })
      await drain(response)
      const { status, headers } = response
      const unwanted = unwantedResponse(status)
      if (unwanted !== undefined) return unwanted
      const passedOn = headersToPassOn(headers)
      if (status !== 200 && status !== 304) return { outcome: 'refused', status, headers: passedOn }
      const { etag = '', 'content-length': length } = passedOn
      const sizeBytes = Number(length)
      if (status === 200 && (etag === '' || !Number.isSafeInteger(sizeBytes))) {
        return { outcome: 'failed', status, cause: new Error('The response is not that of a store') }
      }
      head = {
        status,
        headers: passedOn,
        caching: photoCachingOf(headers),
        etag,
        sizeBytes,
        place: { stores, node, path },
      }
      return { outcome: 'sent', whole: true }
    } catch (cause) {
      return { outcome: 'failed', status: undefined, cause }
    }
  })
  if (result.outcome === 'missing' || result.outcome === 'refused') throw errorResponseOfRead(result)
  if (head === undefined) throw new Error('A store that was requested left nothing')
  return head
}

/**
 * Reads one range of one version of a blob, from the first node that has exactly this, as a part of a larger response. Undefined
 * if no node has this version any more. Throws NODES_AWAY.
 */
async function openPart(
  core: Core,
  read: BlobRead,
  { range, etag, sizeBytes }: PartOrder,
): Promise<PartBody | undefined> {
  let part: PartBody | undefined
  await core.replicas.forward(read, async (node, stores): Promise<ReadEnd> => {
    try {
      const reply = await stores.request(node, {
        method: 'GET',
        path: pathOfName(read.name),
        headers: { range: formatRange(range), 'if-match': etag },
      })
      const { status, headers, body } = reply
      const given = parseContentRange(headers['content-range'] as string | undefined)
      const matches =
        status === 206 &&
        headers['etag'] === etag &&
        given?.start === range.start &&
        given.end === range.end &&
        given.sizeBytes === sizeBytes
      if (!matches) {
        // A node that does not know If-Match sends an unwanted blob. This is not read.
        if (status < 300) body.destroy()
        else await drain(reply)
        return unwantedResponse(status) ?? { outcome: 'missing' }
      }
      const rest = body[Symbol.asyncIterator]() as AsyncIterator<Buffer>
      const first = await rest.next()
      if (first.done === true) return { outcome: 'failed', status, cause: new Error('No bytes came') }
      part = { first: first.value, rest }
      return { outcome: 'sent', whole: true }
    } catch (cause) {
      return { outcome: 'failed', status: undefined, cause }
    }
  })
  return part
}

/** Sends as fast as the client reads. Returns false if the node fails in the middle or the client is gone. */
async function sendPart({ first, rest }: PartBody, { range, response }: PartOrder): Promise<boolean> {
  let leftBytes = range.end - range.start + 1
  try {
    for (let chunk: Buffer | undefined = first; chunk !== undefined; chunk = await nextOf(rest)) {
      leftBytes -= chunk.length
      if (leftBytes < 0) return false
      if (!response.write(chunk)) await drained(response)
      if (response.destroyed) return false
    }
    return leftBytes === 0
  } catch {
    return false
  } finally {
    await closePart({ rest })
  }
}

/** Cancels the bytes that have not arrived yet. Never rejects. */
async function closePart({ rest }: Pick<PartBody, 'rest'>): Promise<void> {
  await rest.return?.().catch(() => undefined)
}

async function nextOf(rest: AsyncIterator<Buffer>): Promise<Buffer | undefined> {
  const next: IteratorResult<Buffer, unknown> = await rest.next()
  return next.done === true ? undefined : next.value
}

/** Resolves when the client can take more data, or is gone. */
async function drained(response: ServerResponse): Promise<void> {
  if (response.destroyed) return
  const over = new AbortController()
  try {
    await Promise.race([
      once(response, 'drain', { signal: over.signal }),
      once(response, 'close', { signal: over.signal }),
    ])
  } finally {
    over.abort()
  }
}

/** Random, because data that contained the boundary would look like the frame. */
export function newBoundary(): string {
  return randomBytes(16).toString('hex')
}

export function frameMultipart(
  ranges: readonly ByteRange[],
  { sizeBytes, contentType, boundary }: { sizeBytes: number; contentType: string; boundary: string },
): MultipartFrame {
  const parts = ranges.map((range, at) => {
    const lines = [
      ...(at === 0 ? [] : ['']),
      `--${boundary}`,
      `Content-Type: ${contentType}`,
      `Content-Range: ${formatContentRange(range, sizeBytes)}`,
      '',
      '',
    ]
    return { range, head: Buffer.from(lines.join('\r\n'), 'latin1') }
  })
  const tail = Buffer.from(`\r\n--${boundary}--\r\n`)
  const partBytes = parts.map(({ range, head }) => head.length + range.end - range.start + 1)
  const lengthBytes = partBytes.reduce((sum, bytes) => sum + bytes, tail.length)
  return { contentType: `multipart/byteranges; boundary=${boundary}`, parts, tail, lengthBytes }
}
