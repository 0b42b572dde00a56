// What is known of a photo besides its bytes, and how its headers and its expiry are sent.
import {
  type BlobHeaders,
  expireAfterHeader,
  expiresAtHeader,
  headersToStore,
  type Tags,
} from '@backpack/protocol'

/** What S3 clients see of an object besides its headers. An undefined field is unknown to the source. */
export interface ObjectAttributes {
  /** Without quotes. */
  readonly etag?: string | undefined
  readonly modifiedAtMs?: number | undefined
  readonly checksum?:
    | { readonly algorithm: string; readonly type: 'FULL_OBJECT' | 'COMPOSITE'; readonly value: string }
    | undefined
  readonly tags?: Tags | undefined
  /** Whether it has the ACL `public-read`. A target ignores that unless its owner has asked for ACLs. */
  readonly isPublic?: boolean | undefined
}

/** A photo as a store or a bucket returns it. */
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
  readonly attributes?: ObjectAttributes | undefined
}

/** `afterMs` counts from the moment at which the store accepts the photo. */
type PhotoExpiry = { readonly atMs: number } | { readonly afterMs: number }

export interface PhotoMetadata {
  readonly headers: BlobHeaders
  readonly expiry: PhotoExpiry | undefined
}

/** Everything that a target stores besides the bytes. */
export interface ObjectMetadata extends PhotoMetadata {
  readonly contentType: string | undefined
  readonly attributes?: ObjectAttributes | undefined
}

/** Undefined unless the ETag has the form of an MD5. Those of stores and of multipart uploads have a hyphen. */
export function md5In(etag: string | undefined): string | undefined {
  return /^(?:W\/)?"?([0-9a-f]{32})"?$/i.exec(etag ?? '')?.[1]?.toLowerCase()
}

export const noMetadata: PhotoMetadata = { headers: {}, expiry: undefined }

/** Whether a stored photo lacks any of this metadata. Additional metadata is ignored. Throws HEADERS_INVALID. */
export function lacksMetadata(
  { headers: present = {}, expiresAtMs }: Pick<PhotoInfo, 'headers' | 'expiresAtMs'>,
  { headers, expiry }: PhotoMetadata,
): boolean {
  const lacksHeader = Object.entries(headersToStore(headers) ?? {}).some(
    ([name, value]) => present[name] !== value,
  )
  if (lacksHeader || expiry === undefined) return lacksHeader
  // `afterMs` would give another time in every run of the same command.
  return 'afterMs' in expiry ? expiresAtMs === undefined : expiresAtMs !== wholeSeconds(expiry.atMs) * 1000
}

/** For a target that takes the expiry as a time. */
export function expiresAtMsOf({ expiry }: PhotoMetadata): number | undefined {
  return expiry === undefined || 'atMs' in expiry ? expiry?.atMs : Date.now() + expiry.afterMs
}

/** The headers of a PUT that carry the metadata. */
export function headersOf({ headers, expiry }: PhotoMetadata): Readonly<Record<string, string>> {
  if (expiry === undefined) return headers
  return 'afterMs' in expiry
    ? { ...headers, [expireAfterHeader]: `${wholeSeconds(expiry.afterMs)}s` }
    : { ...headers, [expiresAtHeader]: new Date(wholeSeconds(expiry.atMs) * 1000).toUTCString() }
}

function wholeSeconds(ms: number): number {
  return Math.ceil(ms / 1000)
}
