// A page of an S3 listing.

export interface Entry {
  readonly key: string
  /** Absent for a folder. */
  readonly object?: { readonly sizeBytes: number; readonly etag: string }
}

export interface Page {
  readonly entries: readonly Entry[]
  /** The token of the following page. Undefined for the last one. */
  readonly next: string | undefined
}
