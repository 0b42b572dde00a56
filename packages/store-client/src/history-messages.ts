// The messages about the history of a store. A page has a line of JSON for each NameHistory, in UTF-8 byte order, and a HistoryEnd.
import type { BlobHeaders } from '@backpack/protocol'

/** Says which names are not needed. A store may report them all the same. */
export interface HistorySelection {
  /** Only the versions that may be in the trash, and what has replaced them. */
  readonly isTrashOnly?: boolean | undefined
  /** Only names that have a change after `sinceMs` and up to this time. */
  readonly untilMs?: number | undefined
  /** Only one name in so many. See isInSample(). HistoryEnd.older still counts all names. */
  readonly sample?: number | undefined
  /** Only the names that are deleted now are needed, back to this many of their overwrites and deletes. See HistoryEnd.omittedUntilMs. */
  readonly latest?: number | undefined
  /** The overwrites and deletes after this time do not count towards `latest`. */
  readonly beforeMs?: number | undefined
  /**
   * Only the current versions of the names that were written last, and only this many. It is for a whole bucket, and excludes the other
   * fields. A store never ignores it.
   */
  readonly newest?: number | undefined
}

export interface HistoryQuery extends HistorySelection {
  /** A prefix of the names in the store, like `after`. */
  readonly prefix: string
  readonly after?: string | undefined
  readonly sinceMs: number
  /** Limits the memory of the scan, and the size of the page. */
  readonly bytesMax: number
  /** The page need not have more names. */
  readonly limit?: number | undefined
  /** Asks for HistoryEnd.older. */
  readonly countsOlder?: boolean | undefined
}

export interface StoredVersion {
  readonly version: string
  /** See writtenAtMs(). */
  readonly writtenAtMs: number
  /** For a tombstone, and for a blob that has expired. */
  readonly deleted?: true | undefined
  /** Missing if the version is erased, has a damaged header, or was emptied from the trash. */
  readonly blob?:
    | {
        readonly etag: string
        readonly sizeBytes: number
        readonly contentType?: string | undefined
        readonly headers?: BlobHeaders | undefined
        readonly expiresAtMs?: number | undefined
        /** The location, which is stale once compaction has removed the volume. Undefined: it is the current version. */
        readonly hint?: string | undefined
      }
    | undefined
}

export interface NameHistory {
  readonly name: string
  /** The newest first: those after `sinceMs`, and the newest one up to that time. */
  readonly versions: readonly StoredVersion[]
  /** If versions were left out: they are older than this one, and newer than the first one after `sinceMs`. */
  readonly gapBefore?: string | undefined
  /** The version of the latest erasure record that covers the name. */
  readonly erasedBefore?: string | undefined
}

/** The last line of a page. */
export interface HistoryEnd {
  /** The `after` of the next page. Undefined if this is the last one. */
  readonly next?: string | undefined
  /** How many blobs with the prefix exist and have a version up to `sinceMs`, in all pages together. Approximate during a compaction. */
  readonly older?: number | undefined
  /** Set if `latest` or `newest` has left out the changes up to this time. */
  readonly omittedUntilMs?: number | undefined
  readonly keepDeletedMs?: number | undefined
  /** The store retains what was replaced after this time. Missing without a trash. */
  readonly dueUntilMs?: number | undefined
  /** Whether an index log is damaged, so that versions may be missing. */
  readonly isDamaged: boolean
}

export interface HistoryPage extends HistoryEnd {
  /** In order. Each is parsed when it is requested, and may throw NODE_REFUSED. */
  readonly names: Iterator<NameHistory, undefined>
}

export interface VersionAddress {
  readonly name: string
  readonly version: string
  readonly hint: string | undefined
}

export interface WantedBytes extends VersionAddress {
  readonly start: number
  /** With it, concurrent reads of small versions share their requests. */
  readonly sizeBytes?: number
}
