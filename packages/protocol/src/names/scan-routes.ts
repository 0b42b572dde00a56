// The routes of a store for the scan of a bucket.

/** `GET` lists names in the order of the volumes. */
export const scanOrderTarget = '/-/scan'
/** `POST` reads a batch of small blobs for a scan, and `GET` one large blob. */
export const scanReadTarget = '/-/blobs/scan'

/** A volume id and the first offset that has not been passed. */
export const scanPositionPattern = /^(\d{1,7}):(\d{1,10})$/

/** The first line of the order. */
export interface ScanHead {
  /** A position has a meaning only while this stays the same. */
  readonly copy: string
  /** Needles with later versions may be left out. */
  readonly untilMs: number
}

/** Each further line: a name without the prefix and the position after it, or only a position. The last line is `"end"`. */
export type ScanLine = readonly [after: string, name?: string]
