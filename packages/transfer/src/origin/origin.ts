// The interface to the old place of a bucket's objects. Nothing here changes that place. All names are those in the bucket.
import type { SourceEntry, SourceItem } from '../sources/source.js'

export interface Origin {
  /** Known after requireAvailable(). */
  readonly isMinio?: boolean
  /**
   * The complete item with exactly this name. `listed` is its entry from entries(). Undefined only if the origin is available and
   * lacks it.
   */
  find(name: string, signal: AbortSignal, listed?: SourceItem): Promise<SourceItem | undefined>
  /** Like find(), without reading any data. */
  has(name: string, signal: AbortSignal): Promise<boolean>
  /** Everything that is there, in the same order every time. An item may lack metadata that find() gives. */
  entries(signal: AbortSignal): AsyncIterable<SourceEntry>
  /** Throws unless the origin is there, and is not empty. */
  requireAvailable(signal: AbortSignal): Promise<void>
  close(): Promise<void>
}
