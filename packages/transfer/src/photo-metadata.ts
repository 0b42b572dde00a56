// The metadata of a photo that is sent, besides its content type: its headers and its expiry.
import { type BlobHeaders, metadataHeader, expireAfterHeader, expiresAtHeader, headersToStore } from '@backpack/protocol'

/** `afterMs` counts from the moment at which the store accepts the photo. */
export type PhotoEnd = { readonly atMs: number } | { readonly afterMs: number }

export interface PhotoMetadata {
  readonly headers: BlobHeaders
  readonly end: PhotoEnd | undefined
}

export const noMetadata: PhotoMetadata = { headers: {}, end: undefined }

/** Whether a stored photo lacks any of this metadata. Additional metadata is ignored. Throws HEADERS_INVALID. */
export function lacksMetadata(
  { headers: present = {}, expiresAtMs }: Pick<PhotoInfo, 'headers' | 'expiresAtMs'>,
  { headers, end }: PhotoMetadata,
): boolean {
  const lacksHeader = Object.entries(headersToStore(headers) ?? {}).some(
    ([name, value]) => present[name] !== value,
  )
  if (lacksHeader || end === undefined) return lacksHeader
  // `afterMs` would give another time in every run of the same command.
  return 'afterMs' in end ? expiresAtMs === undefined : expiresAtMs !== wholeSeconds(end.atMs) * 1000
}

/** The headers of a PUT that carry the metadata. */
export function headersOf({ headers, end }: PhotoMetadata): Readonly<Record<string, string>> {
  if (end === undefined) return headers
  return 'afterMs' in end
    ? { ...headers, [expireAfterHeader]: `${wholeSeconds(end.afterMs)}s` }
    : { ...headers, [expiresAtHeader]: new Date(wholeSeconds(end.atMs) * 1000).toUTCString() }
}

type ResponseHeaders = Readonly<Record<string, string | string[] | undefined>>

/** Whether the response to a PUT is from a store of an earlier release, which silently drops headers and expiry. */
export function hasDropped({ headers, end }: PhotoMetadata, responseHeaders: ResponseHeaders): boolean {
  const hasMetadata = end !== undefined || headersToStore(headers) !== undefined
  return (
    hasMetadata &&
    responseHeaders[metadataHeader.toLowerCase()] === undefined &&
    responseHeaders['x-backpack-shard'] === undefined
  )
}

export const droppedText =
  'This store is of an earlier release. It has stored the photo without its headers and its end: upgrade it, and send the photo again'

function wholeSeconds(ms: number): number {
  return Math.ceil(ms / 1000)
}

// A photo as a store or a bucket returns it.

export interface PhotoInfo {
  readonly name: string
  readonly sizeBytes: number
  readonly contentType: string | undefined
  readonly version: bigint
  /** CRC-32 of the data. */
  readonly checksum: number
  readonly modifiedAtMs: number
  readonly headers?: BlobHeaders | undefined
  readonly expiresAtMs?: number | undefined
}

export interface PhotoEntry {
  readonly info: PhotoInfo
  /** Undefined: read it with open(). */
  readonly data: Buffer | undefined
  open(): AsyncIterable<Buffer>
}
