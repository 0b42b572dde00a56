// Finds out how close the variants are to their tightest limit. Pure.
import type { VariantLimits } from './variant-limits.js'
import type { VariantRing } from './variant-ring.js'
import type { SizesStats } from './variants.js'

/** A full ring evicts a whole volume at a time, so it stays a little below its limit. */
const fullRatio = 0.95
/** A ring for only a few variants stays further below it. */
const fullRatioAfterEviction = 0.5

/** `freeBytes` includes the space of the variants. */
export function fullnessOf(
  ring: Pick<VariantRing, 'usage' | 'countMax' | 'volumes' | 'dropped'> | undefined,
  { bytesMax, freeBytesMin }: VariantLimits,
  freeBytes: number,
): Pick<SizesStats, 'limitedBy' | 'usedRatio' | 'evictionAgeMs'> {
  const { chargedBytes = 0, diskBytes = 0, count = 0 } = ring?.usage ?? {}
  const ratioOf = (used: number, max: number) => (used >= max ? 1 : used / max)
  const ratios = [
    ['size', ratioOf(chargedBytes, bytesMax)],
    ['memory', ratioOf(count, ring?.countMax ?? Number.POSITIVE_INFINITY)],
    ['disk', ratioOf(diskBytes, freeBytes - freeBytesMin)],
  ] as const
  const [limitedBy, usedRatio] = ratios.reduce<(typeof ratios)[number]>(
    (most, each) => (each[1] > most[1] ? each : most),
    ratios[0],
  )
  if (usedRatio < (ring?.dropped ? fullRatioAfterEviction : fullRatio)) return { limitedBy, usedRatio }
  const nowMs = Date.now()
  // After a restart, a compacted volume looks younger than those that follow it.
  const oldestAtMs = Math.min(nowMs, ...(ring?.volumes ?? []).map(({ begunAtMs }) => begunAtMs))
  return { limitedBy, usedRatio, evictionAgeMs: nowMs - oldestAtMs }
}

/** What can be added before the ring counts as full. `countMax` is undefined if memory is no limit. Otherwise like fullnessOf(). */
export function roomOf(
  ring: Pick<VariantRing, 'usage'> | undefined,
  { bytesMax, freeBytesMin }: VariantLimits,
  { freeBytes, countMax }: { readonly freeBytes: number; readonly countMax: number | undefined },
): SizesStats['room'] {
  const { chargedBytes = 0, diskBytes = 0, count = 0 } = ring?.usage ?? {}
  const restOf = (used: number, max: number) => Math.max(0, Math.floor(fullRatio * max - used))
  return {
    sizeBytes: restOf(chargedBytes, bytesMax),
    diskBytes: restOf(diskBytes, freeBytes - freeBytesMin),
    ...(countMax !== undefined && { count: restOf(count, countMax) }),
  }
}
