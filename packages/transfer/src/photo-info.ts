// A photo as a store or a bucket returns it.
import type { BlobHeaders } from '@backpack/protocol'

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
