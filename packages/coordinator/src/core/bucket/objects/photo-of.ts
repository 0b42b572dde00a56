// What a needle says about its photo. The needle of a multipart photo is empty, and has a header that points to the part list.
// docs/design/formats/buckets.md describes both. Pure.
import {
  attributeHeaders,
  type BlobHeaders,
  ClusterError,
  entryOffsets,
  numberInEntry,
  versionInEntry,
  type BlobMetadata,
  headersToStore,
  isAttributeHeader,
  metadataOfOptions,
  msOfVersion,
} from '@backpack/protocol'
import type { NodeBlob } from '@backpack/store-client'
import type { ListedPhoto, Photo, PhotoOptions, PhotoPage } from './bucket.js'
import {
  aclPattern,
  attributesIn,
  headersOfAttributes,
  listedAttributes,
  type ObjectAttributes,
} from '../../object-attributes.js'

/** It has a name that stores persist and copy like any other. Clients can neither set nor see it. */
export const partsHeader = 'x-amz-meta-backpack-parts'

export interface PartsPointer {
  readonly uploadId: string
  /** A hash of the list. */
  readonly listId: string
  readonly sizeBytes: number
  readonly checksum: string
}

export function pointerIn({ headers }: Pick<NodeBlob, 'headers'>): PartsPointer | undefined {
  const text = headers?.[partsHeader]
  if (text === undefined) return undefined
  const [uploadId = '', listId = '', size, checksum = ''] = text.split(' ')
  return { uploadId, listId, sizeBytes: Number(size), checksum }
}

export function pointerHeader({ uploadId, listId, sizeBytes, checksum }: PartsPointer): BlobHeaders {
  return { [partsHeader]: `${uploadId} ${listId} ${sizeBytes} ${checksum}` }
}

export type BlobFacts = Pick<NodeBlob, 'version' | 'etag' | 'sizeBytes' | 'headers'>

export function listedPhotoOf(name: string, shardId: string, blob: BlobFacts): ListedPhoto {
  const { version } = blob
  const pointer = pointerIn(blob)
  const checksum = pointer?.checksum ?? blob.etag.slice(-9, -1)
  const sizeBytes = pointer?.sizeBytes ?? blob.sizeBytes
  const etag = pointer === undefined ? blob.etag : `"${version}-${checksum}"`
  const attributes = attributesIn(blob.headers, checksum)
  return { name, sizeBytes, etag, version, checksum, modifiedAtMs: msOfVersion(version), shardId, attributes }
}

/** A photo as a node has listed it. */
export interface PhotoLine {
  /** Without the prefix of the page. */
  readonly name: string
  /** See PackedPage. */
  readonly entry: string
  readonly source: { readonly shard: { readonly id: string } }
  /** If the name was looked up, this counts instead of `entry`. */
  readonly blob?: BlobFacts
}

export interface LinePage extends Omit<PhotoPage, 'photos'> {
  readonly prefix: string
  readonly lines: readonly PhotoLine[]
}

export function listedPhotoOfLine(prefix: string, { name, entry, source, blob }: PhotoLine): ListedPhoto {
  return blob === undefined
    ? listedPhotoOfEntry(prefix + name, source.shard.id, entry)
    : listedPhotoOf(prefix + name, source.shard.id, blob)
}

export const md5Digits = 32
const crcDigits = entryOffsets.details - entryOffsets.checksum
const md5At = entryOffsets.attributes + crcDigits + 1
const isHexDigit = Uint8Array.from({ length: 128 }, (_, code) =>
  Number(/[0-9a-f]/.test(String.fromCharCode(code))),
)

/**
 * Most photos have an MD5 as their ETag for S3, and no imported date. For those this writes the MD5 and returns true: then the size and
 * the time of the entry count. Otherwise it may write anything there.
 */
export function writeMd5({ entry, blob }: PhotoLine, bytes: Buffer, at: number): boolean {
  if (blob !== undefined || entry.length !== md5At + md5Digits + 1) return false
  // As in listedAttributes(). Without branches, which random digits would make four times as slow.
  let differs = (entry.charCodeAt(md5At - 1) ^ 0x20) | (entry.charCodeAt(md5At + md5Digits) ^ 0x0a)
  for (let index = 0; index < crcDigits; index++)
    differs |=
      entry.charCodeAt(entryOffsets.checksum + index) ^ entry.charCodeAt(entryOffsets.attributes + index)
  for (let index = 0; index < md5Digits; index++) {
    const code = entry.charCodeAt(md5At + index)
    differs |= (code >> 7) | ((isHexDigit[code & 127] as number) ^ 1)
    bytes[at + index] = code
  }
  return differs === 0
}

/** The time of the version. */
export function msInEntry(entry: string): number {
  return numberInEntry(entry, 0) * 2 ** 16 + (numberInEntry(entry, 8) >>> 16)
}

/** Takes an entry of a PackedPage. */
export function blobOfEntry(entry: string): BlobFacts {
  const { version, etag, sizeBytes } = listedPhotoOfEntry('', '', entry)
  const [s3Etag = '', modified = ''] = entry.slice(entryOffsets.attributes).split('\n')
  const headers = { [attributeHeaders.etag]: s3Etag, [attributeHeaders.modifiedAtMs]: modified }
  return { version, etag, sizeBytes, headers }
}

/** Like listedPhotoOf(), for an entry of a PackedPage that is not of a multipart photo. */
function listedPhotoOfEntry(name: string, shardId: string, entry: string): ListedPhoto {
  const version = versionInEntry(entry)
  const checksum = entry.slice(entryOffsets.checksum, entryOffsets.details)
  const sizeBytes = numberInEntry(entry, entryOffsets.size)
  const modifiedAtMs = msInEntry(entry)
  const lineEnd = entry.indexOf('\n', entryOffsets.attributes)
  const attributes =
    lineEnd < 0
      ? undefined
      : listedAttributes(entry.slice(entryOffsets.attributes, lineEnd), entry.slice(lineEnd + 1), checksum)
  return {
    name,
    sizeBytes,
    etag: `"${version}-${checksum}"`,
    version,
    checksum,
    modifiedAtMs,
    shardId,
    attributes,
  }
}

export function photoOf(name: string, shardId: string, blob: NodeBlob): Photo {
  const { sizeBytes, etag, version, checksum, modifiedAtMs, attributes } = listedPhotoOf(name, shardId, blob)
  const { contentType, expiresAtMs } = blob
  const headers = withoutReserved(blob.headers)
  // Field by field: V8 makes slow objects of spreads.
  return {
    name,
    sizeBytes,
    etag,
    version,
    checksum,
    modifiedAtMs,
    shardId,
    contentType,
    headers,
    expiresAtMs,
    attributes,
  }
}

/** The metadata for a needle whose data has this CRC-32. Throws HEADERS_INVALID. */
export function withAttributes(
  metadata: BlobMetadata | undefined,
  attributes: ObjectAttributes | undefined,
  checksum: string,
): BlobMetadata | undefined {
  if (attributes === undefined) return metadata
  const added = headersOfAttributes(attributes, (metadata && pointerIn(metadata)?.checksum) ?? checksum)
  const headers = headersToStore(Object.assign({}, metadata?.headers, added))
  return headers === undefined ? metadata : { headers, expiresAtMs: metadata?.expiresAtMs }
}

/** Without a `value`, it says whether any value is reserved. */
export function isReservedHeader(name: string, value?: string): boolean {
  if (name === attributeHeaders.acl && value !== undefined) return aclPattern.test(value)
  return name === partsHeader || isAttributeHeader(name)
}

/** The user's metadata. */
export function withoutReserved(headers: BlobHeaders | undefined): BlobHeaders | undefined {
  let own: Record<string, string> | undefined
  for (const name in headers)
    if (!isReservedHeader(name, headers[name])) (own ??= {})[name] = headers[name] as string
  return own
}

/** Throws HEADERS_INVALID. */
export function metadataOfPhoto(options: PhotoOptions): BlobMetadata | undefined {
  const metadata = metadataOfOptions(options)
  for (const name in metadata?.headers)
    if (isReservedHeader(name, metadata.headers[name]))
      throw new ClusterError('HEADERS_INVALID', `The header ${name} is reserved by Backpack`)
  return metadata
}
