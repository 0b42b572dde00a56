// The routes of a store for epoch histories and variants.

/** `GET /-/lineage`, and `POST /-/lineage?node=<id>&verdict=<known|sound|doubt|alone|misplaced>&run=<run>` */
export const lineageTarget = '/-/lineage'

/** The epoch history of a store. A replicator compares it with what it knows, and so notices a disk that was wiped or restored. */
export interface LineageReport {
  /** That of the store, which a backup keeps. Only `GET /-/lineage` reports it. */
  readonly uuid?: string | undefined
  /** A random text for each time that the store was opened. */
  readonly run: string
  /** The runs before it in this directory, the newest first. Those before the store joined a cluster are missing. */
  readonly earlierRuns: readonly string[]
  /** When something was last written, and what was last written before this run. In ms since 1970; 0: never. */
  readonly changedAtMs: number
  readonly openedWithChangeMs: number
  /** The node that the store was when it was last compared. Undefined if it never was. */
  readonly node?: string | undefined
  /** Whether it must be compared before it serves what it had when it was opened. */
  readonly isUnverified: boolean
  /** Whether it has just started, and its reads wait for a verdict. */
  readonly awaitsVerdict: boolean
  /** How many blobs were found damaged. It only grows during a run. */
  readonly damagesNoted: number
  /** Whether the store has no blob and no tombstone. */
  readonly isEmpty: boolean
}

/** The body of the response, in which `isUnverified` is called `inDoubt`. */
export function lineageJsonOf({ isUnverified, ...report }: LineageReport) {
  return { ...report, inDoubt: isUnverified }
}

/** A repair has compared the store with its siblings. */
export const verifiedVerdict = 'sound'
/** The store was restored, and must leave its old blobs to its siblings. */
export const unverifiedVerdict = 'doubt'

/**
 * `known`: this epoch continues the known history. `alone`: the store is unverified, but no sibling can respond, so it serves its old
 * blobs. `misplaced`: the disk belongs to another shard.
 */
export const lineageVerdicts = ['known', verifiedVerdict, unverifiedVerdict, 'alone', 'misplaced'] as const
export type LineageVerdict = (typeof lineageVerdicts)[number]

/** The key follows, then the name of the original as in every other target of a blob. X-Backpack-Version has its version. */
export const variantsTarget = '/-/sizes/'
export const variantKeyPattern = /^[a-z0-9_.-]{1,64}$/
export const storedVariantBytesMax = 16 * 1024 * 1024

/** A coordinator sends the digests with POST. GET returns the newest that the store has received since its start. */
export const bucketDigestsTarget = '/-/bucket-digests'
/** The length of one digest, in characters of base64url. */
export const bucketDigestLength = 8

export interface BucketDigests {
  readonly model: number
  /** The digests of all buckets in that version of the model, without separators. */
  readonly digests: string
}

/** For each namespace: its objects, their bytes, the bytes of parts and lists, and the open uploads. See docs/design/quotas.md. */
export const bucketSizesTarget = '/-/bucket-sizes'

export type BucketFigures = readonly [objects: number, bytes: number, partBytes: number, uploads: number]

/** A POST with `step=begin` makes a store record the names that writes replace. One with `step=end` and the same `id` returns them. */
export const replacedNamesTarget = '/-/replaced-names'

/** POST returns a LeaseGrant, and GET how long the leases granted so far can still be valid. */
export const leaseTarget = '/-/lease'
/** The term of a read lease. All daemons must agree on it. */
export const readLeaseMs = 100

/** A name belongs to the group with the number of its CRC-32 modulo this. */
export const leaseGroupCount = 4_096

export interface LeaseGrant {
  /** The `after` of the next request. */
  readonly cursor: number
  /**
   * The CRC-32 of each name that was written since `after`. Undefined without `after`, after a restart or a scan for the sums,
   * at midnight UTC, and after too many writes.
   */
  readonly changed?: readonly number[] | undefined
  /** The lowest 48 bits of the version of each write in `changed`. */
  readonly versions?: readonly number[] | undefined
  /** In place of `changed`: the groups in which a name was written since `after`. Undefined if the store was restarted since. */
  readonly groups?: readonly number[] | undefined
  /** With `changed`, the sum of each name's group; otherwise those of all groups. Undefined while the store has none. */
  readonly sums?: readonly number[] | undefined
  /** Without `after`, while the store computes its sums: a number that grows with its progress. */
  readonly scanSteps?: number | undefined
  /** The highest model version that the store has seen. */
  readonly model?: number | undefined
  readonly disk?: DiskReport | undefined
}

/** How a store's disk is doing at this moment. */
export interface DiskReport {
  /** An estimate of how long a further read would wait. */
  readonly waitMs: number
  /** How long the disk has had reads or writes in flight without finishing one. */
  readonly stalledMs: number
  /** How long the disk has been slow. Undefined if it is not. */
  readonly slowForMs?: number | undefined
}
