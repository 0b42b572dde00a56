/** What a listing of a bucket showed. */
export interface BucketUsage {
  readonly objects: number
  /** The sum of their sizes, without replicas and variants. */
  readonly bytes: number
  /** When the count began, in ms since 1970. */
  readonly countedAtMs: number
}
