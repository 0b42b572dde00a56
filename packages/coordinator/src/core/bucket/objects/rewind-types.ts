// The arguments and results of Bucket.planRewind() and Bucket.rewind(). The code is in core/history.

export interface RewindOptions {
  /** Only objects whose names begin with this. Default: all. */
  readonly prefix?: string | undefined
  /** In ms since 1970, and not in the future. A write in this very millisecond is kept. */
  readonly toMs: number
  /** Whether to delete the objects that did not exist at that time. It needs a history that is complete then. Default: no. */
  readonly deleteNewer?: boolean | undefined
  /** Whether to restore the objects that were created after that time and deleted since, each with its last version. Default: no. */
  readonly restoreNewer?: boolean | undefined
  /** Whether an object that would be `unknown` gets its newest surviving version from before that time. Default: no. */
  readonly includeUncertain?: boolean | undefined
  /** @internal Whether erased versions return too, while their bytes exist. It is for the owner's command. */
  readonly includeErased?: boolean | undefined
  readonly signal?: AbortSignal | undefined
  /** Called once for each object that is not `unchanged`, in no particular order. rewind() calls it when the outcome is final. */
  readonly onObject?: ((object: RewindObject) => void) | undefined
  /** @internal Called for each object that is counted in `keptPrivate`. rewind() calls it when the outcome is final. */
  readonly onLeftPrivate?: ((object: LeftPrivate) => void) | undefined
}

/** An object that ends up private, although it is public now or was so at the time. */
export interface LeftPrivate {
  readonly name: string
  /** The CRC-32 of the restored content. Undefined for an object from the origin. */
  readonly checksum: string | undefined
  /**
   * - 'replaced': its latest version has other content, and is private.
   * - 'unknown': a later version may have withdrawn it.
   * - 'withdrawn': the same content was private later, under this name or after a rename.
   * - 'was-private': the restored version was private, and replaces a public one.
   */
  readonly reason: 'replaced' | 'unknown' | 'withdrawn' | 'was-private'
}

/** What a backup has, and a rewind to a later time than that of the backup leaves alone. */
export interface LeftOut {
  /** How many of its objects were deleted between the two times. */
  deleted: number
  /** How many got other content or metadata between them, or were made public. */
  overwritten: number
  /** The time of the latest deletion that the backup itself has, of an object that is still absent. 0 if there is none. */
  lastDeletionMs: number
}

export interface RewindCallbacks {
  /** Gets the plan before anything is changed, also if the space is lacking. It may throw to prevent the rewind. */
  readonly onPlan?: ((plan: RewindReport) => void | Promise<void>) | undefined
  /** Called after each object that the plan would change, so it should be quick. */
  readonly onProgress?: ((progress: RewindProgress) => void) | undefined
}

/**
 * How many objects have each outcome. A name that had no object at the time, and has none now, is not counted. An object whose expiry has passed by now counts as none.
 */
export interface RewindCounts {
  /** They were deleted since, and come back. A rewind from a backup also restores those that are damaged. */
  readonly restored: number
  /** They were overwritten or tagged since, and get their earlier content and metadata. */
  readonly reverted: number
  /** Their content and metadata are the same as at that time, whatever happened in between. */
  readonly unchanged: number
  /** They did not exist at that time, and stay. */
  readonly newer: number
  /** They did not exist at that time, and `deleteNewer` deletes them. A rewind from a backup also repeats the lost deletions of a move. */
  readonly deleted: number
  /** They have changed since, but the history is incomplete at that time. They are left alone. */
  readonly unknown: number
  /** Their earlier version, or a part of it, is damaged or no longer stored. They are left alone. */
  readonly unavailable: number
  /** Somebody else wrote or deleted them after the rewind began. They are left alone. */
  readonly skipped: number
}

export type RewindOutcome = keyof RewindCounts

export interface RewindObject {
  readonly name: string
  readonly outcome: Exclude<RewindOutcome, 'unchanged'>
}

export interface RewindSpace {
  /** An upper estimate of what the new versions take on each node, including the parts of multipart objects. */
  readonly neededBytes: number
  /** What uploads may still use. */
  readonly availableBytes: number
}

/** What a rewind would do, or has done. The space is always that of the plan, summed over the shards of the bucket. */
export interface RewindReport extends RewindCounts, RewindSpace {
  readonly toMs: number
  /** How many objects were created after the time and deleted since. They stay deleted, unless `restoreNewer` is set. */
  readonly newerDeleted: number
  /** When the call began, by the clock of versions. A rewind to this time undoes the rewind. */
  readonly startedAtMs: number
  /** The history is complete from this time on. Undefined if it is not known to be complete at any time. */
  readonly completeSinceMs: number | undefined
  /**
   * Set if the bucket was moving in at the time, and its origin has been removed. Objects that were deleted or overwritten before they
   * were fetched cannot be restored then, and the counts may lack them.
   */
  readonly lacksOrigin?: true
  /** How many objects end up private although they are public now, or were at that time. A rewind never publishes. */
  readonly keptPrivate?: number
  /** @internal Only for a rewind from a backup. */
  readonly leftOut?: Readonly<LeftOut>
  /** False if an object fits into no shard. Then rewind() refuses. */
  readonly hasSpace: boolean
  readonly shards: readonly (RewindSpace & { readonly shardId: string })[]
  /** Up to 20 objects of each outcome, by name. */
  readonly sample: readonly RewindObject[]
}

export interface RewindProgress {
  /** How many objects were restored, reverted or deleted, or turned out to be unavailable or skipped. */
  readonly done: number
  /** How many the plan expects. Never less than `done`. */
  readonly total: number
  /** The size of the objects that were restored or reverted. */
  readonly writtenBytes: number
}
