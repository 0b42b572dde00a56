// The JSON of the routes below /-/ui/. The console and the coordinator are built together, so these are not a public API.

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
  /** The widths of variants that the image configuration allows. Absent: any. */
  readonly imageWidths?: readonly number[] | undefined
  readonly buckets: readonly BucketView[]
}

export interface BucketView {
  readonly name: string
  readonly exposure: 'open' | 'public-read' | 'partly-public' | 'private'
  /** Whether it has no access list. */
  readonly isOpen: boolean
  readonly mayList: boolean
  readonly mayWrite: boolean
  readonly mayManage: boolean
  /** Patterns of the keys that anybody may read, such as `public/*`. */
  readonly publicObjects: readonly string[]
  readonly publicVariants?:
    | {
        readonly variants: readonly string[]
        readonly widths: readonly number[]
        readonly qualities: readonly number[]
        readonly ratios: readonly string[]
        readonly prefixes: readonly string[]
      }
    | undefined
  readonly acceptedImages?:
    | { readonly types: readonly string[]; readonly bytesMax: number; readonly pixelsMax: number }
    | undefined
  readonly origins: readonly string[]
  readonly etags: 'md5' | 'opaque'
  /** Only for those who may see the cluster's health. */
  readonly shards?: { readonly used: readonly string[]; readonly unused: readonly string[] } | undefined
}

export interface Usage {
  readonly bucket: string
  readonly objects: number
  readonly bytes: number
  readonly countedAtMs: number
}

export interface Key {
  readonly accessKey: string
  readonly admin: boolean
  readonly buckets: readonly { readonly name: string; readonly write: boolean }[]
  readonly shards: readonly { readonly name: string; readonly write: boolean }[]
}

/** The result of an edit, in sentences without a full stop. */
export interface Report {
  readonly done: readonly string[]
  readonly warnings: readonly string[]
}

export interface CreatedKey extends Report {
  readonly accessKey: string
  readonly secretKey: string
}

export interface Dimensions {
  readonly width: number
  readonly height: number
}

export interface Copies {
  readonly shard: string
  readonly nodes: readonly {
    readonly id: string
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

/** What the console uses of `GET /-/cluster`, and the recent history. */
export interface Health {
  readonly atMs: number
  readonly alarms: readonly Alarm[]
  readonly underReplicated: number | null
  readonly shards: readonly ShardHealth[]
  readonly servers: readonly { readonly id: string; readonly up: boolean }[]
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
  /** The oldest first. The last one is of this moment. */
  readonly history: readonly Sample[]
}

export interface TrashPage {
  /** By name, and for each name the newest first. */
  readonly entries: readonly {
    readonly name: string
    readonly version: string
    readonly sizeBytes: number
    readonly replacedAtMs: number
    /** False if it was overwritten. */
    readonly deleted: boolean
    /** Absent: until its space is reclaimed. */
    readonly restorableUntilMs?: number | undefined
  }[]
  /** Whether there are more, which a longer prefix or a later time would show. */
  readonly isTruncated: boolean
}

/** The plan or the result of a rewind. */
export interface RewindView {
  readonly toMs: number
  readonly restored: number
  readonly reverted: number
  readonly unchanged: number
  readonly unknown: number
  readonly unavailable: number
  readonly neededBytes: number
}
