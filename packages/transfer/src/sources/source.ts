// The interface to the source of a copy: a directory tree, a file of an export, a store, a bucket.
import type { BlobHeaders } from '@backpack/protocol'
import type { ObjectAttributes } from '../photo-metadata.js'
import type { HiddenFiles } from '../hidden-files.js'

/** A blob up to this size is read once, into memory. */
export const smallBytesMax = 1024 * 1024

export interface SourceItem {
  readonly kind: 'item'
  /** Where the blob comes from, as human-readable text. */
  readonly origin: string
  readonly name: string
  readonly sizeBytes: number
  readonly contentType: string | undefined
  /** Undefined: the time of the import. */
  readonly modifiedAtMs?: number | undefined
  /** Only for a file: its ctime. Unlike the modification time, a copy or a rename cannot set it back. */
  readonly changedAtMs?: number | undefined
  /** Stored headers, by lower-case name. */
  readonly headers?: BlobHeaders | undefined
  readonly expiresAtMs?: number | undefined
  readonly attributes?: ObjectAttributes | undefined
  /** Only for a file: whether the list of an export has its metadata. */
  readonly isExported?: boolean | undefined
  /** What the user should know about the blob once it is imported. */
  readonly note?: string | undefined
  /** CRC-32, if the source provides it without being read. */
  readonly checksum?: number | undefined
  /** What is probably the MD5 of the bytes, in hex. */
  readonly md5?: string | undefined
  /** As a service has listed it. */
  readonly etag?: string | undefined
  readonly version?: bigint | undefined
  /** The bytes, if the source has them in memory already. */
  readonly data?: Buffer | undefined
  /** Its share of what the source measures. Default: its size or 1, depending on the unit. */
  readonly weight?: number
  /** Whether the bytes were downloaded without a checksum of the source to compare them with. */
  isUnverified?(): boolean
  /** For an item from a listing, which has no type, headers or expiry: requests the complete item. Undefined if it is gone. */
  load?(signal: AbortSignal, options?: LoadOptions): Promise<SourceItem | undefined>
  /** Only for a file: throws if it cannot be opened. It reads no data. */
  requireReadable?(): Promise<void>
  /** Yields all bytes in chunks. It may be called again. */
  open(): AsyncIterable<Buffer>
}

export interface LoadOptions {
  /** The bytes are probably not needed. */
  readonly isHeadOnly?: boolean
  /** Asks for the tags, even if the response to a HEAD does not count any. */
  readonly mayHaveTags?: boolean
}

/** Reading a loaded item has shown that its attributes are wrong. Loading it again corrects them. */
export class StaleItem extends Error {
  override readonly message = 'Its metadata changed while it was read; run the command again'
}

export type RejectionCause =
  /** There is nothing to lose: a hidden or system file, an export's own file, a socket or a pipe. */
  | 'hidden'
  /** A hidden file whose content is an image. */
  | 'hidden-image'
  /** A symbolic link, while links are not followed. */
  | 'link'
  /** A link that leads nowhere, in a cycle, or into the server's own directories. */
  | 'broken-link'
  | 'name-encoding'
  /** Another file has the same name at the target. */
  | 'name-clash'
  /** Its path does not fit the layout. */
  | 'layout'
  /** A later attempt may work. */
  | 'unreadable'

export interface SourceRejection extends Pick<SourceItem, 'modifiedAtMs' | 'changedAtMs'> {
  readonly kind: 'rejection'
  readonly origin: string
  /** 'skipped': a store cannot hold this, such as a link; 'failed': somebody should look at it. */
  readonly outcome: 'skipped' | 'failed'
  readonly reason: string
  readonly cause: RejectionCause
  /** Its name at the target, if it certainly is one single file. An upload of that name supersedes it. */
  readonly name?: string | undefined
}

/** What a source yields: a blob to copy, or something that it has found and cannot offer as one. */
export type SourceEntry = SourceItem | SourceRejection

export interface Source<Item extends SourceItem = SourceItem> {
  /** What measure() counts. */
  readonly unit: 'bytes' | 'blobs'
  /** The hidden and system files among the items that entries() has yielded last. */
  readonly hiddenFiles?: HiddenFiles
  /** Returns roughly how much there is, for an estimate. */
  measure(signal: AbortSignal): Promise<number>
  /** Yields everything there is. A blob may come twice. It may be called again. */
  entries(): AsyncIterable<Item | SourceRejection> | Iterable<Item>
  close(): Promise<void>
}

export function rejectionOf(
  origin: string,
  reason: string,
  outcome: SourceRejection['outcome'] = 'failed',
): SourceRejection {
  return { kind: 'rejection', origin, outcome, reason, cause: 'unreadable' }
}
