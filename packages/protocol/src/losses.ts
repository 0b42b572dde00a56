// What a store reports about the versions that it has lost. See docs/design/formats/losses.md.

export const lossesTarget = '/-/losses'
export const lossesPerPageMax = 1_000

/** The newest version of a name on one store, which that store cannot serve. Another store may have an intact copy. */
export interface Loss {
  readonly name: string
  readonly version: string
  /** Whether it is a damaged deletion. */
  readonly tombstone: boolean
  /** Whether a loss marker stands for it. Otherwise the store still has the damaged needle. */
  readonly isMarked: boolean
  /** Seconds since 1970; 0 if the blob does not expire. */
  readonly expirySeconds: number
}

export interface LossPage {
  readonly losses: Loss[]
  /** The `after` of the next page. Undefined on the last one. */
  readonly next?: string | undefined
}

/** An incomplete write that recovery has discarded. It may never have been acknowledged. */
export interface RolledBackWrite {
  readonly name: string
  readonly version: string
  /** The time of the recovery, in ms since 1970. */
  readonly atMs: number
}
