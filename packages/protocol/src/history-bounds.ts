// What a store knows about the completeness of its history. See "History" in docs/design/protocol.md.

/** `POST /-/history-gap?nodes=<id>,<id>&from=<ms>&until=<ms>`. Without `nodes`, the store was wiped. The period defaults to 0 until now. */
export const historyGapTarget = '/-/history-gap'

/** From `fromMs` up to, but not including, `untilMs`. In ms since 1970. */
export interface HistoryPeriod {
  readonly fromMs: number
  readonly untilMs: number
}

/** The field `history` of a store's statistics. */
export interface HistoryReport {
  /** The store has every version that it ever received and that was current at or after this time. 0: since its creation. */
  readonly keptSinceMs: number
  /** By the id of another node: versions that were current in this period may have reached that node, and not this store. */
  readonly missed: Readonly<Record<string, HistoryPeriod>>
  /** From the time of a backup to that of its restore. What was written then is unknown. */
  readonly restored: readonly HistoryPeriod[]
}
