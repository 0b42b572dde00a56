// What a needle says about its photo. The needle of a multipart photo is empty, and has a header that points to the part list.
// docs/design/formats/buckets.md describes both. Pure.
import {
  attributeHeaders,
  type BlobHeaders,
  entryOffsets,
  numberInEntry,
  versionInEntry,
  type BlobMetadata,
  headersToStore,
  isAttributeHeader,
  msOfVersion,
} from '@backpack/protocol'
import type { NodeBlob } from '@backpack/store-client'
import type { ListedPhoto, Photo } from './bucket.js'
import {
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

/** Takes an entry of a PackedPage. */
export function blobOfEntry(entry: string): BlobFacts {
  const { version, etag, sizeBytes } = listedPhotoOfEntry('', '', entry)
  const [s3Etag = '', modified = ''] = entry.slice(entryOffsets.attributes).split('\n')
  const headers = { [attributeHeaders.etag]: s3Etag, [attributeHeaders.modifiedAtMs]: modified }
  return { version, etag, sizeBytes, headers }
}

/** Like listedPhotoOf(), for an entry of a PackedPage that is not of a multipart photo. */
export function listedPhotoOfEntry(name: string, shardId: string, entry: string): ListedPhoto {
  const version = versionInEntry(entry)
  const checksum = entry.slice(entryOffsets.checksum, entryOffsets.details)
  const sizeBytes = numberInEntry(entry, entryOffsets.size)
  const modifiedAtMs = numberInEntry(entry, 0) * 2 ** 16 + (numberInEntry(entry, 8) >>> 16)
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

export function isReservedHeader(name: string): boolean {
  return name === partsHeader || isAttributeHeader(name)
}

/** The user's metadata. */
export function withoutReserved(headers: BlobHeaders | undefined): BlobHeaders | undefined {
  let own: Record<string, string> | undefined
  for (const name in headers) if (!isReservedHeader(name)) (own ??= {})[name] = headers[name] as string
  return own
}
