// The JSON of the routes below /-/ui/. The console and the coordinator are built together, so these are not a public API.
export type { BucketRules, LatestUpload, RuleView, Usage } from './bucket-responses.js'

/** What the sender may see and do. The permissions only select what the console offers: every request is checked. */
export interface Session {
  /** The Host header as it reached the server. */
  readonly host: string
  /** Whether the server has administrators. */
  readonly isProtected: boolean
  /** Whether any access list has a key. */
  readonly hasKeys: boolean
  readonly mayCreateBuckets: boolean
  readonly mayManageKeys: boolean
  readonly maySeeHealth: boolean
  readonly maySeeTraffic: boolean
  /** The widths of variants that the image configuration allows. Absent: any. */
  readonly imageWidths?: readonly number[] | undefined
  /** The names of the watermarks in the image configuration. */
  readonly marks: readonly string[]
  readonly buckets: readonly BucketView[]
}

export interface BucketView {
  readonly name: string
  readonly exposure: 'open' | 'public-read' | 'partly-public' | 'private'
  /** Whether it has no access list. */
  readonly isOpen: boolean
  /** Whether objects may be only in its origin, so that its listings and its count are partial. */
  readonly isMoving: boolean
  readonly mayList: boolean
  readonly mayWrite: boolean
  /** The latest uploads, and with `mayWrite` the trash. */
  readonly maySearch: boolean
  readonly mayManage: boolean
  readonly hasObjectAcls: boolean
  /** Whether objects from before its ACLs have stayed public. */
  readonly keepsPublic: boolean
  /** What strangers can read, as `bucket show` says it. */
  readonly publicText: string
  /** Patterns of the keys that anybody may read, such as `public/*`. */
  readonly publicObjects: readonly string[]
  readonly publicVariants?:
    | {
        readonly variants: readonly string[]
        readonly widths: readonly number[]
        readonly qualities: readonly number[]
        readonly ratios: readonly string[]
        readonly crops?: readonly string[] | undefined
        readonly posters?: true | undefined
        readonly prefixes: readonly string[]
      }
    | undefined
  readonly quotaBytes?: number | undefined
  readonly requiredMark?: string | undefined
  readonly acceptedImages?:
    | { readonly types: readonly string[]; readonly bytesMax: number; readonly pixelsMax: number }
    | undefined
  readonly origins: readonly string[]
  readonly etags: 'md5' | 'opaque'
  /** Only for those who may see the cluster's health. */
  readonly shards?: { readonly used: readonly string[]; readonly unused: readonly string[] } | undefined
}

export interface Key {
  readonly accessKey: string
  readonly admin: boolean
  readonly buckets: readonly { readonly name: string; readonly write: boolean }[]
  readonly shards: readonly { readonly name: string; readonly write: boolean }[]
  /** A day in UTC. Null if no use is recorded. */
  readonly lastUsed: string | null
  readonly limits?: {
    readonly prefix: string
    readonly noDelete: boolean
    readonly writeOnly?: boolean | undefined
    readonly metrics: boolean
    readonly expiresAtMs?: number | undefined
  }
}

/** The result of an edit, in sentences without a full stop. */
export interface Report {
  readonly done: readonly string[]
  readonly warnings: readonly string[]
  /** If it is set, nothing was changed. To go ahead, repeat the request with these sentences in `accepted`. */
  readonly questions?: readonly string[]
}

export interface CreatedKey extends Report {
  readonly accessKey: string
  readonly secretKey: string
}

export interface ImageDetails {
  readonly width: number
  readonly height: number
  /** By the camera's clock, without a zone. */
  readonly takenAt?: string | undefined
  readonly camera?: string | undefined
  /** Absent if the metadata cannot be read. */
  readonly hasPosition?: boolean | undefined
}

export interface Copies {
  readonly shard: string
  readonly nodes: readonly {
    readonly name: string
    readonly state: 'stored' | 'outdated' | 'missing' | 'unreachable'
  }[]
}

/** The counters are those of one coordinator since its start. */
export interface Sample {
  readonly atMs: number
  readonly uploads: number
  readonly uploadedBytes: number
  readonly reads: number
  readonly usedBytes: number
}

export interface Alarm {
  readonly severity: 'critical' | 'warning' | 'info'
  readonly message: string
  /** Commands stand between backquotes. */
  readonly remedy: string
  readonly node?: string | undefined
  readonly bucket?: string | undefined
  /** Only for a mass deletion: the time to which a rewind undoes it. */
  readonly rewindToMs?: number | undefined
  readonly sinceMs?: number | undefined
}

export interface ShardHealth {
  readonly id: string
  readonly capacityBytes?: number | undefined
  readonly currentBytes: number
  readonly readOnly: boolean
  readonly nodes: readonly string[]
  readonly leaving: readonly string[]
  /** Null stands for an unknown number, here and below. */
  readonly photos: number | null
  readonly underReplicated: number | null
  readonly repair: {
    readonly phase: 'comparing' | 'copying'
    readonly done: number
    readonly total: number
    readonly restMs?: number | undefined
  } | null
}

export interface Job {
  readonly name: string
  readonly running: boolean
  readonly failing: boolean
  readonly lastRunAtMs?: number | undefined
  readonly nextRunAtMs?: number | undefined
  readonly lastError?:
    | { readonly atMs: number; readonly code?: string | undefined; readonly message: string }
    | undefined
}

/** A bucket that has a target for events. */
export interface EventsView {
  readonly bucket: string
  readonly receiver: string
  readonly waiting: number | null
  readonly droppedSinceMs?: number | undefined
  readonly error?: string | undefined
  readonly listCommand: string
}

/** What the console uses of `GET /-/cluster`, and the recent history. */
export interface Health {
  readonly atMs: number
  readonly alarms: readonly Alarm[]
  readonly underReplicated: number | null
  readonly shards: readonly ShardHealth[]
  readonly servers: readonly { readonly id: string; readonly name: string; readonly up: boolean }[]
  readonly queue: {
    readonly figures: { readonly total: number; readonly parked: number; readonly oldestAgeMs: number } | null
  }
  readonly daemons: readonly {
    readonly kind: string
    readonly hostname: string
    readonly url?: string | undefined
    readonly startedAtMs: number
    readonly packageVersion: string
  }[]
  readonly jobs: readonly Job[]
  readonly work: readonly {
    readonly title: string
    /** From 0 to 1. */
    readonly progress: number
    readonly endsAtMs?: number | undefined
  }[]
  readonly events: readonly EventsView[]
  readonly imageProblems: readonly { readonly message: string; readonly remedy: string }[]
  /** Missing unless variants are in use. The requests are those to this machine since its start. */
  readonly variantCache?:
    | {
        readonly hits: number
        readonly misses: number
        readonly stores: readonly {
          readonly name: string
          readonly usedRatio: number
          readonly summary: string
        }[]
        readonly warning?: { readonly remedy: string } | undefined
      }
    | undefined
  /** The oldest first. The last one is of this moment. */
  readonly history: readonly Sample[]
}

export interface GenerationPlanView {
  readonly variants: readonly string[]
  readonly objects: number
  readonly lines: readonly string[]
  readonly warnings: readonly string[]
}

export interface GenerationState {
  readonly atMs: number
  readonly presets: readonly string[]
  /** The running one, or else the latest. */
  readonly generation?:
    | {
        readonly title: string
        readonly summary: string
        readonly reason?: string | undefined
        /** From 0 to 1. */
        readonly progress: number
        readonly endsAtMs?: number | undefined
        readonly endedAtMs?: number | undefined
        readonly counts: { readonly failed: number; readonly notImages: number }
        readonly failures: readonly { readonly name: string; readonly reason: string }[]
        readonly notImageNames: readonly string[]
      }
    | undefined
}

/** A warning, and the command that resolves it. */
export interface Advice {
  readonly says: string
  readonly command: string
}

export interface DiskView {
  /** A directory, or the URL of a store. */
  readonly place: string
  readonly shard: string
  readonly isUp: boolean
  readonly usedBytes?: number | undefined
  readonly availableBytes?: number | undefined
}

/** A bucket that has an origin. Commands in its sentences stand between backquotes. */
export interface MoveView {
  readonly bucket: string
  readonly source: string
  /** Whether the copy has ended. It may have left something behind. */
  readonly isCopied: boolean
  /** Set if the result of the copy is no longer known. */
  readonly isUnknown?: true | undefined
  readonly phase: 'counting' | 'copying' | 'verifying'
  readonly done: number
  readonly doneBytes: number
  readonly total: number
  readonly totalBytes: number
  readonly endsAtMs?: number | undefined
  readonly problem?: string | undefined
  /** One for each cause. */
  readonly leftBehind: readonly {
    readonly count: number
    readonly examples: readonly string[]
    readonly remedy: string
  }[]
  readonly hiddenCount: number
  /** Why the listing of the origin may be incomplete. */
  readonly caveat?: string | undefined
  readonly commands: { readonly list: string; readonly off: string }
}

/** The sentences have no full stop. */
export interface Safety {
  readonly atMs: number
  readonly copies: { readonly count: string; readonly loss: string; readonly advice: readonly Advice[] }
  readonly moves: readonly MoveView[]
  /** A cluster does not record its backups. */
  readonly backups?:
    | {
        readonly targets: readonly {
          readonly target: string
          readonly isUncertain?: boolean | undefined
          readonly succeededAtMs?: number | undefined
          readonly verifiedAtMs?: number | undefined
          readonly isSampled?: boolean | undefined
        }[]
        readonly advice: readonly Advice[]
      }
    | undefined
  readonly history: {
    /** The earliest time that a rewind can reach. 0: any. Null: unknown. */
    readonly sinceMs: number | null
    /** False if compaction may drop the history at any moment. */
    readonly isKept: boolean
    readonly retention: string
    /** The buckets whose history begins later. */
    readonly emptied: readonly { readonly bucket: string; readonly atMs: number }[]
    readonly advice: readonly Advice[]
  }
  readonly space: {
    readonly disks: readonly DiskView[]
    /** Null during the first day. A cluster has none. */
    readonly forecast?:
      | {
          readonly bytesPerDay: number
          readonly fullAtMs: number | null
          readonly isProvisional?: boolean
          readonly importedBytes?: number
        }
      | null
      | undefined
    readonly advice: readonly Advice[]
  }
}

/** Objects, and everything that begins with the prefixes. Both are relative to the folder. */
export interface Selection {
  readonly folder: string
  readonly keys: readonly string[]
  readonly prefixes: readonly string[]
  readonly except?: Pick<Selection, 'keys' | 'prefixes'> | undefined
}

/** Why an object was left as it is. */
export interface Problem {
  readonly key: string
  readonly message: string
}

export interface DeletedBatch extends AclBatch {
  /** The period of the deletions, by the clock of versions. */
  readonly fromMs: number
  readonly untilMs: number
}

export interface Move {
  readonly key: string
  readonly to: string
  /** If given, only this version is moved. */
  readonly etag?: string | undefined
  /** To reverse a move that may not have happened: the ETag of S3, which a move keeps. A missing object is then no problem. */
  readonly ifMovedEtag?: string | undefined
}

export interface MovedBatch {
  /** For each object that was moved, the move that takes it back. */
  readonly reversals: readonly Move[]
  readonly problems: readonly Problem[]
}

export interface AclObject {
  readonly key: string
  /** If given, only this content is published. */
  readonly checksum?: string | undefined
}

export interface AclBatch {
  readonly count: number
  /** How many needed no change. */
  readonly unchanged: number
  readonly problems: readonly Problem[]
}

export interface LeftPrivate extends AclObject {
  readonly reason: 'replaced' | 'unknown' | 'withdrawn' | 'was-private'
}

export interface Restored extends Pick<RewindView, 'keptPrivate' | 'leftPrivate'> {
  readonly count: number
  /** How many were waiting when this request began. */
  readonly total: number
  readonly isComplete: boolean
  /** The first of `problemCount`. The last response has those of all earlier ones, too. */
  readonly problems: readonly Problem[]
  readonly problemCount: number
}

export interface EarlierVersion {
  readonly name: string
  readonly version: string
  readonly sizeBytes: number
  readonly modifiedAtMs: number
  readonly replacedAtMs: number
  /** False if it was overwritten. */
  readonly deleted: boolean
  /** Absent: until its space is reclaimed. */
  readonly restorableUntilMs?: number | undefined
}

export interface TrashPage {
  /** The latest deletion first. */
  readonly entries: readonly EarlierVersion[]
  /** The number of entries in all pages. */
  readonly total: number
  /** Set if the oldest part of a large trash was not read, so that `total` is only a minimum. */
  readonly isTotalPartial?: boolean
  readonly hasMore: boolean
}

export interface Versions {
  readonly current?: string | undefined
  /** The newest first. */
  readonly earlier: readonly EarlierVersion[]
}

/** The plan or the result of a rewind. */
export interface RewindView {
  readonly toMs: number
  readonly restored: number
  readonly reverted: number
  readonly unchanged: number
  readonly unknown: number
  readonly unavailable: number
  readonly newerDeleted: number
  readonly lacksOrigin?: true
  readonly keptPrivate?: number
  /** In a result: the first of these objects. */
  readonly leftPrivate?: readonly LeftPrivate[]
  readonly neededBytes: number
  /** The first names of each outcome. */
  readonly sample: readonly { readonly name: string; readonly outcome: string }[]
}

export interface RewindProposal {
  /** The last moment before a mass deletion in the bucket, if there is an alarm for one. */
  readonly toMs?: number | undefined
}

/** Bytes are those of the bodies. */
export interface TrafficCounts {
  readonly requests: number
  readonly clientErrors: number
  readonly serverErrors: number
  readonly bytesIn: number
  readonly bytesOut: number
  readonly variantHits: number
  readonly variantMisses: number
}

export interface TrafficDay extends TrafficCounts {
  /** In UTC, such as `2026-12-31`. */
  readonly day: string
  /** The last count of that day. */
  readonly storedBytes?: number | undefined
  readonly objects?: number | undefined
}

/** The sums of a period. */
export interface TrafficOfBucket extends TrafficCounts {
  readonly name: string
  readonly isRemoved: boolean
  /** The last count up to the end of the period. */
  readonly storedBytes?: number | undefined
  readonly objects?: number | undefined
  /** Negative if the bucket has shrunk. */
  readonly growthBytes?: number | undefined
}

/** The response to `GET traffic`. The parameter `bucket` selects the figures of `days`, and `from` and `to` the period of `buckets`. */
export interface TrafficReport {
  readonly atMs: number
  /** The figures of the last 90 days, oldest first. A day without figures is left out. The total includes requests outside of buckets. */
  readonly days: readonly TrafficDay[]
  /** In order of name. */
  readonly buckets: readonly TrafficOfBucket[]
  /** The days whose figures are missing or too low, because a file could not be read. */
  readonly damagedDays: readonly string[]
  /** False for separate daemons and temporary servers: the figures are those of this process, since its start. */
  readonly isStored: boolean
  /** Both lists are empty unless this is a member of a cluster. The `missing` machines are unreachable. */
  readonly machines: {
    readonly counted: readonly string[]
    readonly missing: readonly string[]
  }
  readonly space: {
    readonly samples: readonly { readonly atMs: number; readonly usedBytes: number }[]
    readonly capacityBytes: number
    readonly fullAtMs?: number | undefined
  }
}
