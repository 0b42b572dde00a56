// The types of a bucket's history: the versions that its objects have had since some time.
import type { ServerNode } from '@backpack/cluster-model'
import type { NamespaceKind } from '@backpack/protocol'
import type { HistorySelection } from '@backpack/store-client'
import type { Photo } from '../../bucket/objects/bucket.js'
import type { PartsPointer } from '../../bucket/objects/photo-of.js'

export interface HistoryOptions extends HistorySelection {
  /** Default: 'photo'. With 'part', names and prefix begin with the ID of an upload. */
  readonly kind?: NamespaceKind | undefined
  /** Default: the whole bucket. */
  readonly prefix?: string | undefined
  /** Only names after this one. */
  readonly after?: string | undefined
  /** In ms since 1970. A change in this very millisecond belongs to the state at that time. */
  readonly sinceMs: number
  /** Asks for History.unchanged. For a folder, that costs as much as listing it. */
  readonly countsUnchanged?: boolean | undefined
  /** Default: the erased versions of an object count as deletions. */
  readonly includesErased?: boolean | undefined
  /** The most names in the first page of each node. Each name costs the node a read. */
  readonly firstLimit?: number | undefined
  readonly signal?: AbortSignal | undefined
}

/** Iterate over it once. It yields the objects that have changed after `sinceMs`, in the order of their UTF-8 bytes. */
export interface History extends AsyncIterable<ObjectHistory> {
  /**
   * Every version that was current at or after this time is known. Infinity if there is no such time. It can rise during the
   * iteration, so read it again at the end.
   */
  readonly completeSinceMs: number
  /** How many objects exist and have not changed, or 0 without `countsUnchanged`. Final after the iteration. */
  readonly unchanged: number
  /** `latest` or `newest` has left out changes up to this time, or 0 if none. Final after the iteration. */
  readonly omittedUntilMs: number
  /** Whether the nodes have already sent all their changes. */
  readonly isShort: boolean
}

export interface ObjectHistory {
  /** The name in the bucket. */
  readonly name: string
  /** The versions since `sinceMs`, the newest first, and then `earlier`. The first is the current one. */
  readonly versions: readonly [ObjectVersion, ...ObjectVersion[]]
  /** The newest known version at `sinceMs`. Undefined if there is none. */
  readonly earlier: ObjectVersion | undefined
  /** Whether `earlier` is certainly the state at `sinceMs`, even if it is undefined. */
  readonly isComplete: boolean
  /** Set if the versions below this one are erased, and count as deletions. */
  readonly erasedBefore?: string | undefined
}

/** An upload, a change of tags or a deletion. A move to another shard is none of these. */
export interface ObjectVersion {
  /** Sixteen hex digits. */
  readonly version: string
  /** When it was written, in ms since 1970. For a change of tags, that is later than the time in `version`. */
  readonly writtenAtMs: number
  /** A version that has expired counts as a deletion. */
  readonly isDeletion: boolean
  /** Undefined for a deletion, and if it cannot be restored: it was erased, damaged, or emptied from the trash. */
  readonly photo: Photo | undefined
  /** For a multipart object. Its own needle is then empty. */
  readonly pointer: PartsPointer | undefined
  /** Empty unless there is a `photo`. */
  readonly copies: readonly VersionCopy[]
  /** Of a name that has very many versions, only the newest 1,000 and the oldest are listed. This marks the last one before the gap. */
  readonly precedesGap: boolean
}

export interface VersionCopy {
  readonly node: ServerNode
  /** The name in the store. */
  readonly name: string
  /** Where the node had it. Undefined if it was the node's current version. */
  readonly hint: string | undefined
  /** How long the node retains replaced versions. Undefined: until their space is reclaimed. */
  readonly keepDeletedMs: number | undefined
  /** The node retains what was replaced after this time, even if the clock says that its period is over. */
  readonly dueUntilMs?: number | undefined
}
