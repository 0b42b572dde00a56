// PUT, GET, HEAD and DELETE of a blob through fastify. These routes can do everything, unlike the fast path.
import { type BodyReader, clientOfAddress, expectsContinue, watchAbandonment } from '@backpack/http-server'
import {
  type BlobHeaders,
  metadataOfUpload,
  followsBody,
  hasTrailingDeadline,
  trailingDeadlineBytes,
  unverifiedHeader,
  missingCacheControl,
  parseHttpDate,
  photoCacheControl,
  macTagBytes,
  allowsRange,
  evaluateConditions,
  formatContentRange,
  parseRange,
  resolveRange,
} from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { OutgoingHttpHeaders } from 'node:http'
import { StoreError } from '../../errors.js'
import { invalidAsOurs } from '../../engine/volume/blob-metadata.js'
import { formatVersion, parseVersion } from '../../engine/volume/blob-version.js'
import { blobBytesMax, wholeChecksumBytesMax } from '../../engine/volume/needle-format.js'
import type { BodySource } from '../../engine/blob/incoming/body-receiver.js'
import type { Preconditions } from '../../engine/blob/put-rules.js'
import type { Store } from '../../store.js'
import { blobMissing, sendCode } from '../response-codes.js'
import { decodeTarget } from '../blob-target.js'
import { contentTypeFor } from '../guess-content-type.js'
import { parseLink } from '../auth/redirect-link.js'
import type { Permit } from '../auth/request-access.js'
import { statusOfPut } from '../put-result.js'
import { beforeDeadline, fenceIn } from '../request-fence.js'
import { blobHeaders, metadataHeaders, unchangedHeaders } from '../response-head.js'
import { requireMac, authenticatedChunks } from '../auth/body-mac.js'
import { mayWait, type RangeOrder, type RangePart, readRangePart, sendRange } from '../send-range.js'

/** Every target that is not reserved is routed here. A name may contain anything, so fastify's router must not interpret it. */
export const blobRoute = '/blob'
export const versionHeader = 'X-Backpack-Version'
const noBlob = blobMissing.error
const noBlobNorLink =
  'There is no blob of this name. The name looks like a redirect link, which a store serves only with --redirect-token-file'

export function registerBlobRoutes(
  app: FastifyInstance,
  { store, bodies, log }: { store: Store; bodies: BodyReader; log: DaemonLog },
): void {
  app.put(blobRoute, (request, reply) => servePut(store, bodies, request, reply))
  app.get(blobRoute, (request, reply) => serveGet({ store, log }, request, reply))
  app.head(blobRoute, (request, reply) => serveHead(store, request, reply))
  app.delete(blobRoute, (request, reply) => serveDelete(store, request, reply))
}

async function servePut(store: Store, bodies: BodyReader, request: FastifyRequest, reply: FastifyReply) {
  const { target, checksum } = permitOf(request)
  const name = decodeTarget(target)
  const version = requestedVersion(request)
  const isCopy = version !== undefined
  let fence = fenceIn(request.headers)
  const metadataBytes = fence?.deadline?.metadataBytes ?? 0
  const trailerBytes = hasTrailingDeadline(fence) ? trailingDeadlineBytes + metadataBytes : 0
  const sizeBytes = announcedLength(request, isCopy, trailerBytes)
  const metadata = invalidAsOurs(() => metadataOfUpload(request.headers, { isCopy }))
  let finalHeaders: BlobHeaders | undefined
  const onTrailer = (atMs: number, headers: BlobHeaders | undefined) => {
    finalHeaders = headers
    fence = { ...fence, deadline: fence?.deadline && { clock: fence.deadline.clock, atMs } }
  }
  const body =
    trailerBytes === 0
      ? bodyOf(reply, bodies, sizeBytes)
      : beforeDeadline(chunksOf(reply, bodies, sizeBytes + trailerBytes), sizeBytes, onTrailer)
  const result = await store.put(name, body, {
    sizeBytes,
    contentType: contentTypeFor(name, request.headers['content-type']),
    headers: metadata?.headers,
    finalHeaders: metadataBytes === 0 ? undefined : () => finalHeaders,
    expiresAtMs: metadata?.expiresAtMs,
    version,
    checksum,
    client: clientOfAddress(request.raw.socket.remoteAddress),
    ...preconditionsOf(request),
    checkFence: (present) => store.fences.checkOf(fence, name, version)?.(present),
  })
  reply.code(statusOfPut(result))
  const { etag } = result
  return reply
    .headers({ ETag: etag, [versionHeader]: formatVersion(result.version), ...metadataHeaders(result) })
    .send()
}

/** The body of a PUT. It is read when the store has memory for it, and verified against its MAC. */
export function bodyOf(reply: FastifyReply, bodies: BodyReader, sizeBytes: number): BodySource {
  const { request } = reply
  const { seal } = permitOf(request)
  const collect = async () => {
    goAhead(reply)
    return requireMac(await bodies.collect(request.raw, sizeBytes), seal)
  }
  const small = sizeBytes <= wholeChecksumBytesMax && !followsBody(seal?.text)
  return small ? collect : chunksOf(reply, bodies, sizeBytes)
}

function chunksOf(reply: FastifyReply, bodies: BodyReader, sizeBytes: number): AsyncGenerator<Buffer, void> {
  const { seal } = permitOf(reply.request)
  const chunks = startingWith(() => goAhead(reply), bodies.chunks(reply.request.raw))
  return seal === undefined ? chunks : authenticatedChunks(chunks, seal, sizeBytes)
}

function goAhead(reply: FastifyReply): void {
  if (expectsContinue(reply.request.raw)) reply.raw.writeContinue()
}

/** Returns what build-app.ts found out about the request before it came here. */
export function permitOf(request: FastifyRequest): Permit {
  return request.getDecorator<Permit>('permit')
}

/** Tells the client to send its body when the rest of its request was accepted (RFC 9110, 10.1.1). */
async function* startingWith(onStart: () => void, chunks: AsyncGenerator<Buffer, void, undefined>) {
  onStart()
  yield* chunks
}

/**
 * A body without a length or without any bytes gets 411, as in 2013. Scripts rely on this. Only a daemon that copies a blob knows
 * that it is empty on purpose.
 */
export function announcedLength(request: FastifyRequest, isCopy: boolean, trailerBytes = 0): number {
  const { headers } = request
  const length = headers['content-length']
  const sizeBytes =
    Number(length) - trailerBytes - (followsBody(permitOf(request).seal?.text) ? macTagBytes : 0)
  const isMissing = length === undefined || sizeBytes < 0 || headers['transfer-encoding'] !== undefined
  if (isMissing || (sizeBytes === 0 && !isCopy)) {
    throw new StoreError('LENGTH_REQUIRED', 'A PUT needs a Content-Length of at least 1')
  }
  if (!Number.isSafeInteger(sizeBytes) || sizeBytes > blobBytesMax) {
    throw new StoreError('BLOB_TOO_LARGE', `A blob may have at most ${blobBytesMax} bytes`)
  }
  return sizeBytes
}

export function requestedVersion({ headers }: FastifyRequest): bigint | undefined {
  const text = headers['x-backpack-version']
  if (text === undefined) return undefined
  const version = typeof text === 'string' ? parseVersion(text) : undefined
  if (version === undefined) throw new StoreError('VERSION_INVALID', `${versionHeader} must be 16 hex digits`)
  return version
}

export function preconditionsOf({ headers }: FastifyRequest): Preconditions {
  return {
    ifMatch: headers['if-match'],
    ifNoneMatch: headers['if-none-match'],
    ifUnmodifiedSinceMs: parseHttpDate(headers['if-unmodified-since']),
  }
}

async function serveGet(
  { store, log }: { store: Store; log: DaemonLog },
  request: FastifyRequest,
  reply: FastifyReply,
) {
  const startedAtMs = performance.now()
  const blob = await openPresent(store, request, reply, true)
  if (blob === undefined) return reply
  const { info } = blob
  const requested = allowsRange(request.headers['if-range'] as string | undefined, info.etag)
    ? parseRange(request.headers.range, 'allowed')
    : undefined
  const range =
    requested === undefined ? { start: 0, end: info.sizeBytes - 1 } : resolveRange(requested, info.sizeBytes)
  if (range === undefined) {
    reply.header('Content-Range', formatContentRange(undefined, info.sizeBytes))
    throw new StoreError('RANGE_INVALID', `The blob has ${info.sizeBytes} bytes`)
  }
  const headers = blobHeaders(info, isPersonal(reply))
  const order = { blob, range, memory: store.downloads }
  // The beginning is verified before any header is sent. If a later chunk is damaged, the connection is closed.
  const first = await readRangePart(order)
  const sizeBytes = range.end - range.start + 1
  reply.headers(headers).header('Content-Length', String(sizeBytes))
  if (requested !== undefined)
    reply.code(206).header('Content-Range', formatContentRange(range, info.sizeBytes))
  store.gets.add(sizeBytes, performance.now() - startedAtMs)
  return sendData(reply, { order, first, log })
}

/** Sends the head that the reply has, and the range of which `first` is the beginning. */
export function sendData(
  reply: FastifyReply,
  { order, first, log }: { order: RangeOrder; first: RangePart; log: DaemonLog },
): FastifyReply {
  const response = reply.raw
  // reply.send() would replace a content type that fastify cannot parse, such as `video/webm;codecs=vp8,opus`.
  reply.hijack()
  response.writeHead(reply.statusCode, reply.getHeaders() as OutgoingHttpHeaders)
  if (mayWait(response, first, order)) {
    response.end(first.bytes)
    return reply
  }
  sendRange(response, order, first).catch((error: unknown) => {
    log.error({ err: error, target: reply.request.originalUrl }, 'a response ended early')
    response.destroy()
  })
  return reply
}

/** Whether build-app.ts has already marked the response as private to its client. */
function isPersonal(reply: FastifyReply): boolean {
  return reply.hasHeader('Cache-Control')
}

function setCacheControl(reply: FastifyReply, cacheControl: string): FastifyReply {
  return isPersonal(reply) ? reply : reply.header('Cache-Control', cacheControl)
}

async function serveHead(store: Store, request: FastifyRequest, reply: FastifyReply) {
  const blob = await openPresent(store, request, reply, false)
  if (blob === undefined) return reply
  return reply
    .headers(blobHeaders(blob.info, isPersonal(reply)))
    .header('Content-Length', String(blob.info.sizeBytes))
    .send()
}

/** Returns the live blob of the request, or undefined if a 404, 410 or 304 response was already sent. */
async function openPresent(store: Store, request: FastifyRequest, reply: FastifyReply, withData: boolean) {
  const { target } = permitOf(request)
  const name = decodeTarget(target)
  const isReplicator = request.headers[unverifiedHeader] !== undefined
  const reached =
    isReplicator && withData && store.ready()
      ? await store.batches.reads.openReached(name, store.downloads)
      : undefined
  // The data of a recent large blob is read into a reused buffer.
  const blob =
    reached ??
    (await store.openBlob(name, {
      withData: withData && store.hotReader?.isRecentLarge(name) !== true,
      isAbandoned: watchAbandonment(request.raw.socket),
    }))
  if (blob === undefined) {
    await sendCode(
      setCacheControl(reply, missingCacheControl),
      'NOT_FOUND',
      parseLink(target) === undefined ? noBlob : noBlobNorLink,
    )
    return undefined
  }
  if (!isReplicator) store.lineage.requireVerified(blob.info.location)
  if (blob.deleted) {
    // The expiry lets a replicator distinguish an expired photo from a deleted one.
    reply.headers({ [versionHeader]: formatVersion(blob.info.version), ...metadataHeaders(blob.info) })
    await sendCode(setCacheControl(reply, photoCacheControl), 'DELETED', 'The blob was deleted')
    return undefined
  }
  const outcome = evaluateConditions(request.headers, blob.info)
  if (outcome === 'failed') {
    throw new StoreError('PRECONDITION_FAILED', 'The stored blob does not match the condition')
  }
  if (outcome === 'unchanged') {
    await reply
      .code(304)
      .headers(unchangedHeaders(blob.info, isPersonal(reply)))
      .send()
    return undefined
  }
  return blob
}

async function serveDelete(store: Store, request: FastifyRequest, reply: FastifyReply) {
  const name = decodeTarget(permitOf(request).target)
  const requested = requestedVersion(request)
  const { outcome, version } = await store.delete(name, {
    version: requested,
    checkFence: store.fences.checkOf(fenceIn(request.headers), name, requested),
    ...preconditionsOf(request),
  })
  if (version !== undefined) reply.header(versionHeader, formatVersion(version))
  if (outcome === 'missing') return sendCode(reply, 'NOT_FOUND', noBlob)
  return reply.code(204).send()
}
