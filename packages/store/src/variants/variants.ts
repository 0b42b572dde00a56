// The public interface of a store's variants. store-variants.ts has the implementation and the errors.
import type { FoundNeedle } from '../engine/blob/blob-finder.js'
import type { BlobHandle } from '../engine/blob/blob-handle.js'
import type { BodySource } from '../engine/blob/incoming/body-receiver.js'
import type { PutOptions } from '../engine/blob/put-rules.js'
import type { NeedleRead } from '../engine/volume/needle-reader.js'
import type { CompactOptions } from '../maintenance/compact/compactor.js'

export interface VariantAddress {
  /** The name and the version are those of the original. */
  readonly name: string
  readonly version: bigint
  /** Tells the variants of one photo apart: 1 to 64 of `a-z0-9_.-`. */
  readonly key: string
}

export type PutSizeOptions = Pick<PutOptions, 'contentType' | 'sizeBytes' | 'checksum' | 'client'>

export interface SizesStats {
  /** Includes those whose originals are gone, until their volume is compacted. */
  readonly count: number
  readonly diskBytes: number
  readonly bytesMax: number
  readonly memoryBytes: number
  /** The tightest limit: `bytesMax`, the store's share of the memory, or the free space of the disk. */
  readonly limitedBy: 'size' | 'memory' | 'disk'
  /** How much of that limit is used, from 0 to 1. */
  readonly usedRatio: number
  /** The age of the oldest variants, which are evicted next. Undefined unless the cache is full. */
  readonly evictionAgeMs?: number | undefined
  /** @internal What can be added without an eviction, within `bytesMax`, the free space and the memory. */
  readonly room: { readonly sizeBytes: number; readonly diskBytes: number; readonly count?: number }
  /** This and the rest count since the store was opened. */
  readonly hits: number
  readonly misses: number
  readonly stored: number
  /** Evicted to make room for photos or newer variants. */
  readonly dropped: number
  readonly damagedReads: number
}

/** Verified. */
export interface VariantData {
  readonly contentType: string
  readonly data: Buffer
  readonly checksum: number
}

export interface VariantsWithOriginals {
  readWithOriginal(
    name: string,
    key: string,
    memory: VariantMemory,
  ): Promise<(Pick<FoundNeedle, 'entry' | 'needle'> & { variant: VariantData }) | 'later' | undefined>
}

export interface VariantMemory {
  /** Whether so many bytes may be read. */
  readonly reserve: (bytes: number) => boolean
  /** Returns a buffer for reserved bytes. */
  readonly take: (bytes: number) => Buffer
  /** @internal A variant that would have to be read from the disk is left for later. */
  readonly isOnlyCached?: boolean | undefined
  /** @internal See Store.openBlob(). */
  readonly isAbandoned?: (() => boolean) | undefined
}

export interface Sizes {
  open(address: VariantAddress): Promise<BlobHandle | undefined>
  /**
   * Like open(), for a live original that the caller has just found. Returns 'later' if there is no memory, or if the variant is large or
   * not loaded yet: then use open().
   */
  read(original: NeedleRead, key: string, memory: VariantMemory): Promise<VariantData | 'later' | undefined>
  put(address: VariantAddress, source: BodySource, options?: PutSizeOptions): Promise<boolean>
  /** The space of the disk, as photos can use it. */
  space(): Promise<{ freeBytes: number; totalBytes: number }>
  /** Returns the bytes that it reclaimed. */
  compact(options: CompactOptions): Promise<number>
  stats(totalBytes: number): SizesStats
}
