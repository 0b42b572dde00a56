// A page of an S3 listing, or of the trash.
import type { EarlierVersion } from './responses.js'

export interface Entry {
  readonly key: string
  /** Absent for a folder. */
  readonly object?: { readonly sizeBytes: number; readonly etag: string; readonly modifiedAtMs: number }
  /** Only in the trash. */
  readonly deleted?: EarlierVersion
}

export interface Page {
  readonly entries: readonly Entry[]
  /** The token of the following page. Undefined for the last one. */
  readonly next: string | undefined
}
