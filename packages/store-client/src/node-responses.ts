// Interprets a node's responses: headers become a blob, error responses become errors. Pure, apart from reading short bodies.
import { parseJson } from '@backpack/system'
import {
  ClusterError,
  parseEtag,
  versionPattern,
  type BlobMetadata,
  type BlobHeaders,
  isStoredHeader,
  photoCachingOf,
} from '@backpack/protocol'
import type { Readable } from 'node:stream'
import type { NodeBlob, NodeResponse, ResponseHeaders, StoreNode } from './node-client.js'
import { SecretRejected } from './transports/peer-proof.js'
import * as z from 'zod'

export const errorResponseBytesMax = 64 * 1024
const deferredBytesMax = 64 * 1024 * 1024
const errorResponseSchema = z.object({
  error: z.string().optional(),
  code: z.string().optional(),
  /** Only in a late response, whose HTTP status was sent before the result was known. */
  status: z.number().optional(),
  version: z.string().optional(),
})

/** `4 (http://one:10004)` */
export function showNode({ id, url }: StoreNode): string {
  return `${id} (${url})`
}

/** The blob that the headers of a 200 describe. Throws NODE_REFUSED when they are not those of a store. */
export function blobOf(node: StoreNode, { status, headers }: NodeResponse): NodeBlob {
  const { version, etag } = versionOf(node, status, headers)
  const sizeBytes = Number(textOf(headers, 'content-length') ?? Number.NaN)
  if (!Number.isSafeInteger(sizeBytes)) throw notAStore(node, status, 'no Content-Length')
  const contentType = textOf(headers, 'content-type') ?? 'application/octet-stream'
  const lastModified = textOf(headers, 'last-modified')
  if (!hasMetadata(headers)) return { version, etag, sizeBytes, contentType, lastModified }
  const { headers: stored, expiresAtMs } = metadataOfResponse(headers)
  const detailsChecksum = textOf(headers, 'x-backpack-details')
  // Field by field: V8 makes slow objects of spreads.
  return {
    version,
    etag,
    sizeBytes,
    contentType,
    lastModified,
    headers: stored,
    expiresAtMs,
    detailsChecksum,
  }
}

/** The version in the ETag. Throws NODE_REFUSED when there is none. */
export function versionOf(
  node: StoreNode,
  status: number,
  headers: ResponseHeaders,
): { version: string; etag: string } {
  const etag = textOf(headers, 'etag') ?? ''
  const version = parseEtag(etag)?.version
  if (version === undefined) throw notAStore(node, status, `the ETag ${JSON.stringify(etag)}`)
  return { version, etag }
}

/** The CRC-32 of a blob's data, as eight hex digits. The ETag ends with it. */
export function checksumOfEtag(etag: string): string | undefined {
  return parseEtag(etag)?.checksum
}

/** X-Backpack-Version: the version of a tombstone, or of a newer blob. */
export function presentVersion(headers: ResponseHeaders): string | undefined {
  const text = textOf(headers, 'x-backpack-version')
  return text !== undefined && versionPattern.test(text) ? text : undefined
}

/** For an unexpected status. Reads the body, and returns NODE_AWAY for a 503, else NODE_REFUSED. */
export async function errorResponseOf(
  node: StoreNode,
  { status, headers, body }: NodeResponse,
): Promise<ClusterError> {
  const text = await readText(body, errorResponseBytesMax)
  // The response to a HEAD has no body. No other error with this status names a version.
  const version = status === 500 && text === '' ? presentVersion(headers) : undefined
  if (version === undefined) return errorIn(node, status, text)
  return errorIn(
    node,
    status,
    JSON.stringify({ error: 'The blob is lost or damaged', code: 'BLOB_DAMAGED', version }),
  )
}

/** Like errorResponseOf(), for a body that was read. */
export function errorIn(node: StoreNode, status: number, text: string): ClusterError {
  const { error, code, version } = parseErrorResponse(text)
  const reason = error ?? text.trim().slice(0, 200)
  if (status === 503) {
    const unreachable = `Store ${showNode(node)} is unavailable: 503 ${reason}`
    return new ClusterError('NODE_AWAY', unreachable, { nodeId: node.id, status, code })
  }
  const message = `Store ${showNode(node)} refused with ${status}${reason === '' ? '' : `: ${reason}`}`
  // Clients may see details.said, so it never contains the error page of a proxy.
  return new ClusterError('NODE_REFUSED', message, {
    nodeId: node.id,
    status,
    code,
    said: error ?? '',
    ...(code === 'BLOB_DAMAGED' && version !== undefined && { version }),
  })
}

/**
 * Reads JSON that the store may have taken long to produce. The HTTP status was then sent first, and an error's status is in the body.
 */
export async function readDeferredJson({
  status,
  body,
}: NodeResponse): Promise<{ status: number; text: string }> {
  const text = await readText(body, deferredBytesMax)
  const finalStatus = status === 200 ? parseErrorResponse(text).status : undefined
  return { status: finalStatus ?? status, text }
}

/** Discards a body, so that the connection can be reused. */
export async function drain({ headers, body }: NodeResponse): Promise<void> {
  // The connection is already free. Reading the end of a stream costs as much as some entire requests.
  if (headers['content-length'] === '0') return
  await readText(body, errorResponseBytesMax)
}

/** Reads a short body. A longer one is truncated, and the connection is closed. */
export async function readText(body: Readable, bytesMax: number): Promise<string> {
  return (await readBytes(body, bytesMax)).toString('utf8')
}

/** Like readText(), without decoding. */
export async function readBytes(body: Readable, bytesMax: number): Promise<Buffer> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of body as AsyncIterable<Buffer>) {
    chunks.push(chunk)
    bytes += chunk.length
    if (bytes > bytesMax) break
  }
  return chunks.length === 1 && bytes <= bytesMax
    ? (chunks[0] as Buffer)
    : Buffer.concat(chunks).subarray(0, bytesMax)
}

export function parseErrorResponse(text: string): z.output<typeof errorResponseSchema> {
  // The response comes from a proxy or another server. The caller then uses the plain text.
  return errorResponseSchema.safeParse(parseJson(text)).data ?? {}
}

export function nodeUnreachable(node: StoreNode, reason: string, cause?: unknown): ClusterError {
  return new ClusterError('NODE_AWAY', `Store ${showNode(node)} is unreachable: ${reason}`, {
    nodeId: node.id,
    ...(cause instanceof SecretRejected && { status: 403, code: 'SIGNATURE_INVALID' }),
    cause,
  })
}

export function notAStore(node: StoreNode, status: number, what: string): ClusterError {
  const message = `${showNode(node)} does not respond like a store: ${what} in a ${status}`
  return new ClusterError('NODE_REFUSED', message, { nodeId: node.id, status, code: undefined })
}

function textOf(headers: ResponseHeaders, name: string): string | undefined {
  const value = headers[name]
  return typeof value === 'string' ? value : undefined
}

/** Whether the response is for a blob with metadata. Few blobs have any, and only their responses have additional headers. */
export function hasMetadata(headers: ResponseHeaders): boolean {
  return headers['x-backpack-details'] !== undefined
}

/** The stored headers as they appear in the response. Cache-Control is excluded, because it is the store's own. */
export function storedHeadersIn(headers: ResponseHeaders): Record<string, string> {
  const stored: Record<string, string> = {}
  for (const name in headers) {
    if (isStoredHeader(name) && name !== 'cache-control') stored[name] = String(headers[name])
  }
  return stored
}

/** What another store must get to have the same blob. */
export function metadataOfResponse(headers: ResponseHeaders): BlobMetadata {
  const { own, expiresAtMs } = photoCachingOf(headers)
  const stored: BlobHeaders =
    own === undefined ? storedHeadersIn(headers) : { ...storedHeadersIn(headers), 'cache-control': own }
  return { headers: Object.keys(stored).length === 0 ? undefined : stored, expiresAtMs }
}
