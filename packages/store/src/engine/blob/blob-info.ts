// The information about a stored blob that is returned to callers.
import { type BlobHeaders, headersInLines, formatChecksum } from '@backpack/protocol'
import { StoreError } from '../../errors.js'
import { hasExpired } from '../volume/blob-metadata.js'
import { formatVersion, versionMs } from '../volume/blob-version.js'
import { isLossMarker } from '../volume/loss-markers.js'
import { detailsChecksum, metadataIn, headerVersion, isServable } from '../volume/needle-format.js'
import { contentTypeOf, type NeedleRead } from '../volume/needle-reader.js'
import type { NeedleLocation } from '../volume/needle-location.js'

/** Where a needle is on disk: its first byte and its length, header and padding included. */
export interface Location {
  readonly volumeId: number
  readonly offsetBytes: number
  readonly lengthBytes: number
}

export interface BlobInfo {
  readonly name: string
  readonly sizeBytes: number
  /** Milliseconds since 1970 times 65,536, plus the id of the store that first accepted the blob. */
  readonly version: bigint
  /** CRC-32 of the data. */
  readonly checksum: number
  /** Version and checksum in hex, with quotes: the same on every replica. */
  readonly etag: string
  /** The content type given at put; undefined if none was given. */
  readonly contentType: string | undefined
  /** When the first store accepted the blob, in milliseconds since 1970. */
  readonly modifiedAtMs: number
  /** The headers given at put, by lower-case name; undefined if there were none. */
  readonly headers?: BlobHeaders | undefined
  /** From then on the blob counts as deleted. Undefined if it does not expire. */
  readonly expiresAtMs?: number | undefined
  /** Eight hex digits, the same on every replica with the same headers and expiry. Undefined if there are none. */
  readonly detailsChecksum?: string | undefined
  readonly location: Location
}

export function formatEtag(version: bigint, checksum: number): string {
  return `"${formatVersion(version)}-${formatChecksum(checksum)}"`
}

interface BlobFields {
  name: string
  version: bigint
  dataLength: number
  dataChecksum: number
  contentType: string
  /** Undefined if only the index was read. */
  metadata: Buffer | undefined
  expirySeconds: number
  /** Computed from the metadata if omitted. */
  detailsChecksum?: number
  location: Location
}

const nothing = Buffer.alloc(0)

class StoredBlob implements BlobInfo {
  readonly name: string
  readonly sizeBytes: number
  readonly version: bigint
  readonly checksum: number
  readonly etag: string
  readonly contentType: string | undefined
  readonly modifiedAtMs: number
  readonly headers?: BlobHeaders
  readonly expiresAtMs?: number
  readonly location: Location
  readonly #metadataChecksum: number

  constructor(fields: BlobFields) {
    const { name, version, dataLength, dataChecksum, contentType, metadata, expirySeconds, location } = fields
    const { volumeId, offsetBytes, lengthBytes } = location
    this.name = name
    this.sizeBytes = dataLength
    this.version = version
    this.checksum = dataChecksum
    this.etag = formatEtag(version, dataChecksum)
    this.contentType = contentType === '' ? undefined : contentType
    this.modifiedAtMs = versionMs(version)
    const headers = metadata === undefined ? undefined : headersInLines(metadata)
    if (headers !== undefined) this.headers = headers
    if (expirySeconds > 0) this.expiresAtMs = expirySeconds * 1000
    this.location = { volumeId, offsetBytes, lengthBytes }
    this.#metadataChecksum = fields.detailsChecksum ?? detailsChecksum(metadata ?? nothing, expirySeconds)
  }

  /** A getter rather than a field, because it is derived from the other fields. */
  get detailsChecksum(): string | undefined {
    const checksum = this.#metadataChecksum
    return checksum === 0 ? undefined : formatChecksum(checksum)
  }

  /** JSON has no bigint. There the version is the same sixteen hex digits as in the ETag. */
  toJSON(): object {
    return { ...this, version: formatVersion(this.version) }
  }
}

export function toBlobInfo(fields: BlobFields): BlobInfo {
  return new StoredBlob(fields)
}

/** Throws BLOB_DAMAGED (details.version) for a loss marker, and FORMAT_UNKNOWN if only a newer release can serve the needle. */
export function requireServable(needle: NeedleRead): void {
  if (isLossMarker(needle.header)) {
    if (hasExpired(needle.header.expirySeconds)) return
    throw new StoreError('BLOB_DAMAGED', 'The newest version of this blob is lost', {
      version: headerVersion(needle.header),
    })
  }
  if (!isServable(needle.bytes, 0, needle.header)) {
    throw new StoreError(
      'FORMAT_UNKNOWN',
      'A newer version of Backpack wrote this blob, and this version cannot serve it',
    )
  }
}

/** Throws like requireServable(). */
export function infoOfNeedle(name: string, needle: NeedleRead, location: NeedleLocation): BlobInfo {
  requireServable(needle)
  const { dataLength, dataChecksum, expirySeconds } = needle.header
  return toBlobInfo({
    name,
    version: headerVersion(needle.header),
    dataLength,
    dataChecksum,
    contentType: contentTypeOf(needle),
    metadata: metadataIn(needle.bytes, 0, needle.header),
    expirySeconds,
    location,
  })
}
