// The JSON of the routes `usage`, `latest` and `rules`.

export interface Usage {
  readonly bucket: string
  /** These three are missing until the bucket has been counted. */
  readonly objects?: number
  readonly bytes?: number
  readonly countedAtMs?: number
  /** At most a minute old. Its bytes include the unfinished uploads. */
  readonly estimate?:
    | {
        readonly objects: number
        readonly bytes: number
        readonly unfinishedUploads: number
        readonly unfinishedBytes: number | null
        readonly estimatedAtMs: number
      }
    | undefined
}

export interface LatestUpload {
  readonly key: string
  readonly etag: string
  readonly sizeBytes: number
  readonly writtenAtMs: number
}

/** What the console uses of a LifecycleRule. */
export interface RuleView {
  readonly id: string
  readonly enabled: boolean
  readonly prefix?: string | undefined
  readonly tags?: readonly { readonly key: string; readonly value: string }[] | undefined
  readonly sizeAboveBytes?: number | undefined
  readonly sizeBelowBytes?: number | undefined
  readonly expireAfterDays?: number | undefined
  readonly expireAtMs?: number | undefined
  readonly abortAfterDays?: number | undefined
}

export interface BucketRules {
  readonly lifecycle: readonly RuleView[]
  /** Only for administrators: the keys that have no other bucket. */
  readonly endingKeys?: readonly string[]
  /** Only for administrators. `command` sets the target. */
  readonly webhook?: { readonly command: string; readonly target?: WebhookTarget }
}

interface WebhookTarget {
  /** The scheme, host and port of the URL. */
  readonly receiver: string
  readonly kinds: readonly string[]
  readonly prefix: string
  readonly suffix: string
  readonly format: 's3' | 'minio'
  readonly hasAuthorization: boolean
}
