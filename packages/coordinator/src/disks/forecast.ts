// Forecasts from daily samples when the space runs out. See docs/reference/alerts.md#the-forecast-of-space. Pure.

export const dayMs = 86_400_000
/** Whole weeks, so that the day of the week does not matter. */
const intervalsMax = 14
/** An import of four days touches this many intervals. */
const importIntervals = 5
/** Uploads on one day of each week raise the mean to 9/7 of the mean without the busiest intervals. More than this is an import. */
const unevenRatioMax = 4 / 3
/** In a longer interval, the server was off or the clock has jumped. */
const intervalMsMax = 8 * dayMs
const warningDays = { begin: 21, end: 35 }

export interface GrowthSample {
  readonly atMs: number
  readonly usedBytes: number
}

export interface Space extends GrowthSample {
  readonly capacityBytes: number
}

export interface Forecast {
  /** How long the growth was observed. */
  readonly observedDays: number
  /** Negative if the server shrinks. */
  readonly bytesPerDay: number
  /** Null if the server does not grow. */
  readonly fullAtMs: number | null
  /** Set while there are too few samples to tell an import from steady growth. */
  readonly isProvisional?: boolean
  /** The growth that `bytesPerDay` leaves out, because it came within a few days. */
  readonly importedBytes?: number
}

interface Interval {
  readonly ms: number
  readonly bytes: number
}

/** Undefined until a sample is a day old. `samples` are in order of time. */
export function forecastOf(
  samples: readonly GrowthSample[],
  now: Space,
  hasWarned = false,
): Forecast | undefined {
  const growth = steadyGrowthOf(samples, hasWarned) ?? provisionalGrowthOf(samples, now)
  if (growth === undefined) return undefined
  const days = Math.max(0, now.capacityBytes - now.usedBytes) / growth.bytesPerDay
  return { ...growth, fullAtMs: growth.bytesPerDay > 0 ? Math.round(now.atMs + days * dayMs) : null }
}

/** The days that are left, if they deserve a warning. One that has begun lasts until there is clearly more time. */
export function daysToWarnOf(
  forecast: Forecast | undefined,
  atMs: number,
  hasBegun: boolean,
): number | undefined {
  if (forecast === undefined || forecast.fullAtMs === null || forecast.isProvisional === true)
    return undefined
  const days = Math.floor((forecast.fullAtMs - atMs) / dayMs)
  return days <= (hasBegun ? warningDays.end : warningDays.begin) ? days : undefined
}

type Growth = Omit<Forecast, 'fullAtMs'>

/** It does not depend on the present time, which may be wrong. */
function steadyGrowthOf(samples: readonly GrowthSample[], hasWarned: boolean): Growth | undefined {
  const intervals = samples
    .map((sample, at) => between(samples[at - 1] ?? sample, sample))
    .filter(({ ms }) => ms > 0 && ms <= intervalMsMax)
    .slice(-intervalsMax)
  const growth = growthWithoutImport(intervals)
  // An owner who deletes photos after the warning gains room, but the uploads go on. Repeated deletions do slow the growth.
  const shrinks = ({ bytes }: Interval) => bytes < 0
  const isRepeated = intervals.findLastIndex(shrinks) - intervals.findIndex(shrinks) >= importIntervals
  if (growth === undefined || !hasWarned || isRepeated) return growth
  const rest = growthWithoutImport(intervals.filter((interval) => !shrinks(interval))) ?? growth
  return rest.bytesPerDay > growth.bytesPerDay ? rest : growth
}

function growthWithoutImport(intervals: readonly Interval[]): Growth | undefined {
  if (intervals.length <= importIntervals) return undefined
  const all = sumOf(intervals)
  const mean = meanOf(all)
  const bytesPerDay = Math.min(
    ...intervals
      .slice(importIntervals - 1)
      .map((_, at) => Math.max(0, meanOf(sumOf(intervals.toSpliced(at, importIntervals))).bytesPerDay)),
  )
  if (mean.bytesPerDay <= unevenRatioMax * bytesPerDay) return mean
  return { ...mean, bytesPerDay, importedBytes: Math.round(all.bytes - (bytesPerDay * all.ms) / dayMs) }
}

function provisionalGrowthOf(samples: readonly GrowthSample[], now: GrowthSample): Growth | undefined {
  const earlier = samples.filter(({ atMs }) => atMs <= now.atMs - dayMs)
  const first = earlier.find(({ atMs }) => atMs >= now.atMs - intervalsMax * dayMs) ?? earlier.at(-1)
  return first && { ...meanOf(between(first, now)), isProvisional: true }
}

function between(earlier: GrowthSample, later: GrowthSample): Interval {
  return { ms: later.atMs - earlier.atMs, bytes: later.usedBytes - earlier.usedBytes }
}

function sumOf(intervals: readonly Interval[]): Interval {
  return intervals.reduce((sum, { ms, bytes }) => ({ ms: sum.ms + ms, bytes: sum.bytes + bytes }))
}

function meanOf({ ms, bytes }: Interval): Growth {
  return { observedDays: Math.floor(ms / dayMs), bytesPerDay: Math.round((bytes * dayMs) / ms) }
}
