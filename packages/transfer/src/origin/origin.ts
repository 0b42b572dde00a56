// The interface to the old place of a bucket's objects. Nothing here changes that place.
import type { SourceEntry, SourceItem } from '../sources/source.js'

export interface Origin {
  /**
   * The complete item with exactly this name. `listed` is its entry from entries(). Undefined only if the origin is available and
   * lacks it.
   */
  find(name: string, signal: AbortSignal, listed?: SourceItem): Promise<SourceItem | undefined>
  /** Like find(), without reading any data. */
  has(name: string, signal: AbortSignal): Promise<boolean>
  /** In the same order every time. */
  entries(signal: AbortSignal): AsyncIterable<SourceEntry>
  /** Throws unless the origin is there, and is not empty. */
  requireAvailable(signal: AbortSignal): Promise<void>
  close(): Promise<void>
}

/** False for a name that a file system, a proxy or a service may take for another one, such as `a//b` or `a/../b`. */
export function isPlainPath(name: string): boolean {
  return !/[\\\0]/.test(name) && name.split('/').every((part) => !['', '.', '..'].includes(part))
}
