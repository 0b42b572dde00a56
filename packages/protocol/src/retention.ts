// How long the stores of a cluster keep deleted and overwritten objects. docs/design/formats/retention.md specifies the setting.

const dayMs = 86_400_000

/** `GET` reads the setting that a store has, and `POST` offers it one. */
export const retentionTarget = '/-/retention'

/** The retention of a new server or cluster. */
export const defaultRetention = { keepDeletedMs: 7 * dayMs, yields: true } as const

/** The `--min-garbage` that plans and remedies recommend. It rewrites at most nine bytes for each byte that it frees. */
export const recommendedGarbagePercent = 10

/** A trash that yields still keeps everything for this long. */
const guaranteedMsMin = dayMs
/** Erasure needs the rest of its period for several passes over the volumes. */
const cappedRatio = 3 / 4

export interface RetentionPeriods {
  /** How long deleted and overwritten objects can be restored. Undefined: until compaction reclaims their space. */
  readonly keepDeletedMs?: number | undefined
  /** Whether a nearly full disk may shorten `keepDeletedMs`. True only for the default trash. */
  readonly yields?: boolean | undefined
  /** Their bytes are erased within this time. Undefined: they are not erased. */
  readonly eraseAfterMs?: number | undefined
}

/** Limits the compaction that follows the emptying of a trash. */
export interface GarbageThreshold {
  /** A volume is compacted for this trash only if at least this percentage of it is garbage. From 1 to 100. */
  readonly percent: number
  /** When the trash was last emptied without a threshold, or 0. The threshold applies only to what was replaced later. */
  readonly sinceMs: number
}

export interface Retention extends RetentionPeriods {
  /** Format 1 has no `thresholds`, and only format 3 has `erasureMs`. */
  readonly format: 1 | 2 | 3
  /** Chosen when the setting is first written. It tells the settings of different clusters apart. */
  readonly origin: string
  /** Grows with every change. A store never replaces a setting with one of a lower revision. */
  readonly revision: number
  readonly yields: boolean
  /** By namespace, in ms since 1970: what was deleted or overwritten until then is not retained. */
  readonly emptied: Readonly<Record<string, number>>
  /** The latest time among the entries that were pruned from `emptied`. */
  readonly prunedMs?: number | undefined
  /** @internal Set by the first erasure of an object or a folder. Its bytes are overwritten within this time. */
  readonly erasureMs?: number | undefined
  /** @internal By namespace, for each trash that was last emptied with `--min-garbage`. */
  readonly thresholds?: Readonly<Record<string, GarbageThreshold>> | undefined
}

export interface EffectiveRetention extends RetentionPeriods {
  readonly yields: boolean
  /** The part of `keepDeletedMs` that holds on a full disk too. 0 without retention. */
  readonly guaranteedMs: number
}

/**
 * Combines a setting with the options of one store. The longer retention and the shorter erasure period count, and erasure caps
 * retention. For example, the default of 7 days with erasure after 24 hours keeps objects for 18 hours.
 */
export function effectiveRetention(
  ...sources: readonly (RetentionPeriods | undefined)[]
): EffectiveRetention {
  const given = sources.filter((source) => source !== undefined)
  const eraseAfterMs = Math.min(...given.map((each) => each.eraseAfterMs ?? Number.POSITIVE_INFINITY))
  const periods = given.map(({ keepDeletedMs = 0, yields = false }) => {
    const fits = !yields && keepDeletedMs < eraseAfterMs
    const keptMs = fits ? keepDeletedMs : Math.min(keepDeletedMs, Math.floor(cappedRatio * eraseAfterMs))
    return { keptMs, guaranteedMs: yields ? Math.min(keptMs, guaranteedMsMin) : keptMs }
  })
  const keptMs = Math.max(0, ...periods.map((each) => each.keptMs))
  const guaranteedMs = Math.max(0, ...periods.map((each) => each.guaranteedMs))
  return {
    keepDeletedMs: keptMs || undefined,
    yields: guaranteedMs < keptMs,
    guaranteedMs,
    eraseAfterMs: Number.isFinite(eraseAfterMs) ? eraseAfterMs : undefined,
  }
}

/** The shorter of the two deadlines for erasing. Undefined if nothing is ever erased. */
export function erasesWithinMs(
  periods: Pick<Retention, 'eraseAfterMs' | 'erasureMs'> | undefined,
): number | undefined {
  const { eraseAfterMs, erasureMs } = periods ?? {}
  return eraseAfterMs === undefined ? erasureMs : Math.min(eraseAfterMs, erasureMs ?? eraseAfterMs)
}

/** Whether there is a period to honour. */
export function hasPeriod(periods: RetentionPeriods | undefined): boolean {
  return periods?.keepDeletedMs !== undefined || periods?.eraseAfterMs !== undefined
}

/** Stores may drop what was deleted or overwritten in the namespace until this time. 0 if its trash was never emptied. */
export function emptiedAtMs(retention: Retention | undefined, namespace: string | undefined): number {
  if (retention === undefined || namespace === undefined) return 0
  return Object.hasOwn(retention.emptied, namespace) ? (retention.emptied[namespace] ?? 0) : 0
}

/** Undefined unless the trash of the namespace was last emptied with a threshold. */
export function thresholdOf(
  retention: Retention | undefined,
  namespace: string | undefined,
): GarbageThreshold | undefined {
  const thresholds = retention?.thresholds
  if (thresholds === undefined || namespace === undefined) return undefined
  return Object.hasOwn(thresholds, namespace) ? thresholds[namespace] : undefined
}

/** What was deleted or overwritten in the namespace until this time is compacted at any cost. */
export function fullyEmptiedAtMs(retention: Retention | undefined, namespace: string | undefined): number {
  return thresholdOf(retention, namespace)?.sinceMs ?? emptiedAtMs(retention, namespace)
}

/** The history of the namespace is incomplete before this time. Unlike emptiedAtMs(), it allows for a pruned entry. */
export function mayBeEmptiedAtMs(retention: Retention | undefined, namespace: string): number {
  return emptiedAtMs(retention, namespace) || (retention?.prunedMs ?? 0)
}

/** A sentence without a full stop, for people. */
export function describeRetention(periods: RetentionPeriods | undefined): string {
  const { keepDeletedMs, yields, guaranteedMs, eraseAfterMs } = effectiveRetention(periods)
  const kept = keepDeletedMs === undefined ? 'only until compaction' : `for ${describePeriod(keepDeletedMs)}`
  const floor = yields ? ` (at least ${describePeriod(guaranteedMs)} on a nearly full disk)` : ''
  const erased = eraseAfterMs === undefined ? '' : `, and erased within ${describePeriod(eraseAfterMs)}`
  return `Deleted and overwritten objects are kept ${kept}${floor}${erased}`
}

const units = [
  ['day', dayMs],
  ['hour', 3_600_000],
  ['minute', 60_000],
  ['second', 1_000],
] as const

/** Exact, in the largest unit that fits: `7 days`, `24 hours`, `90 minutes`. */
export function describePeriod(ms: number): string {
  const [name, unitMs] = units.find(([, each]) => ms % each === 0 && (each < dayMs || ms > dayMs)) ?? []
  if (unitMs === undefined) return `${ms} ms`
  return `${ms / unitMs} ${name}${ms === unitMs ? '' : 's'}`
}
