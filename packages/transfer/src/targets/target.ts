// The interface to the target of a copy: a store, a bucket, a directory tree, a file.
import type { ObjectMetadata, PhotoInfo } from '../photo-metadata.js'
import type { SourceItem } from '../sources/source.js'

export interface StoredBlob {
  /** CRC-32 of the data, as the target has computed it. */
  readonly checksum: number
  readonly shardId?: string
  /** What the user should know. */
  readonly note?: string
}

/** `note` says what was left out. */
export type AdaptedMetadata = ObjectMetadata & { readonly note?: string | undefined }

export interface TargetBlob
  extends StoredBlob,
    Pick<PhotoInfo, 'sizeBytes' | 'contentType' | 'headers' | 'expiresAtMs' | 'attributes'> {}

export interface CopiedBlob {
  /** 'kept': another blob has this name, and `keep` was set. */
  readonly outcome: 'imported' | 'present' | 'kept' | 'skipped' | 'failed'
  /** CRC-32 of the bytes of the source; undefined if they were not read. */
  readonly checksum: number | undefined
  /** If it may have changed since it was found. */
  readonly sizeBytes?: number
  readonly shardId?: string | undefined
  /** What the user should know. */
  readonly reason?: string | undefined
}

export const deletedMeanwhile: CopiedBlob = {
  outcome: 'skipped',
  checksum: undefined,
  reason: 'it was deleted meanwhile',
}

export interface TargetPut extends ObjectMetadata {
  readonly name: string
  readonly sizeBytes: number
  /** VERSION_CONFLICT if a newer blob has the name, or had it until it was deleted. Undefined: a version newer than all others. */
  readonly version: bigint | undefined
  /** Rejects with PRECONDITION_FAILED if there is already a blob with this name. */
  readonly onlyNew: boolean
  readonly signal: AbortSignal
  /** Returns the bytes. It is called again if the upload has to be repeated. */
  open(): AsyncIterable<Buffer> | Buffer
}

/** A target that stores blobs by name. copyBlob() decides what happens to those that exist. */
export interface BlobTarget {
  /** This many small blobs may be in flight at once, because they are sent in batches. It may change. Default: 0. */
  readonly smallInFlightMax?: number
  /** Throws if nothing can be stored under this name. */
  checkName?(name: string): void
  /** Returns the part of the metadata that this target can store. Default: all but the attributes. */
  adapt?(metadata: ObjectMetadata): AdaptedMetadata
  /** Returns what is stored under a name, for a comparison with `item`. Returns undefined if there is nothing or if it was deleted. */
  head(name: string, item: SourceItem): Promise<TargetBlob | undefined>
  put(put: TargetPut): Promise<StoredBlob>
  /** Yields the bytes of a blob. Throws READ_FAILED if there is none. */
  read(name: string): AsyncIterable<Buffer>
  close(): Promise<void>
}

/** A target with its own rules for existing blobs. */
export interface ItemTarget<Item = SourceItem>
  extends Partial<Pick<BlobTarget, 'smallInFlightMax' | 'read'>> {
  take(item: Item, signal: AbortSignal): Promise<CopiedBlob>
  /** Whether the target has recorded the metadata of the item. */
  hasMetadata?(item: SourceItem): Promise<boolean>
}
