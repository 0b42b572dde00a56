// Describes a blob as commands print it. Every --json uses this form.
import { type BlobHeaders, formatChecksum } from '@backpack/protocol'
import { showName } from '@backpack/command-line'
import { isUtf8 } from 'node:buffer'
import type { BlobInfo } from '../engine/blob/blob-info.js'
import { formatVersion } from '../engine/volume/blob-version.js'

export interface BlobDescription {
  readonly name: string
  readonly sizeBytes: number
  /** Sixteen hex digits. */
  readonly version: string
  /** CRC-32 of the data, eight hex digits. */
  readonly checksum: string
  readonly etag: string
  /** Null if the blob has none, or if the content type was not read. */
  readonly contentType: string | null
  readonly modifiedAt: string
  /** Only if the blob has any, and if they were read. By lower-case name; each character of a value is one byte. */
  readonly headers?: BlobHeaders
  /** Only if the blob has an expiry. */
  readonly expiresAt?: string
  readonly volumeId: number
  readonly offsetBytes: number
  readonly lengthBytes: number
}

export function describeBlob(info: BlobInfo): BlobDescription {
  const {
    name,
    sizeBytes,
    version,
    checksum,
    etag,
    contentType,
    modifiedAtMs,
    headers,
    expiresAtMs,
    location,
  } = info
  return {
    name,
    sizeBytes,
    version: formatVersion(version),
    checksum: formatChecksum(checksum),
    etag,
    contentType: contentType ?? null,
    modifiedAt: new Date(modifiedAtMs).toISOString(),
    ...(headers !== undefined && { headers }),
    ...(expiresAtMs !== undefined && { expiresAt: new Date(expiresAtMs).toISOString() }),
    ...location,
  }
}

/** Formats headers for display. Most programs write UTF-8 into them, which HTTP returns byte by byte. */
export function headerLines(headers: BlobHeaders): string[] {
  return Object.entries(headers).map(([name, value]) => {
    const bytes = Buffer.from(value, 'latin1')
    return `  ${name}: ${showName(isUtf8(bytes) ? bytes.toString() : value)}`
  })
}
