// Which generations a backup keeps. Pure, except for the time zone.
import * as z from 'zod'

const dayMs = 86_400_000
const countMax = 1_000
/** A larger loss protects the state before it. */
const lostRatioMax = 0.2

export interface Keep {
  readonly daily: number
  readonly weekly: number
  /** False for the default of a new target. */
  readonly isChosen: boolean
}

export interface Dated {
  readonly createdAtMs: number
  /** When a large loss was found after this state. */
  readonly lossAtMs?: number | undefined
}

export const defaultKeep: Keep = { daily: 7, weekly: 4, isChosen: false }

/** `14d,8w`, `14d`, `8w`, or a number of days. */
export const keepArgument = z.string().transform((text, context): Keep => {
  const match = /^(?:(\d{1,4})d?)?(?:(?:^|(?<=d) ?|, ?)(\d{1,4})w)?$/i.exec(text.trim())
  const daily = Number(match?.[1] ?? 1)
  const weekly = Number(match?.[2] ?? 0)
  if (match?.[0] && daily > 0 && Math.max(daily, weekly) <= countMax) return { daily, weekly, isChosen: true }
  const message = 'must be the daily and weekly generations, such as 7d,4w, or 1 for only the latest state'
  context.issues.push({ code: 'custom', message, input: text })
  return z.NEVER
})

export function keepsHistory(keep: Keep | undefined): keep is Keep {
  return keep !== undefined && keep.daily + keep.weekly > 1
}

/** How long a state is protected after a large loss. With a run every day, no other generation gets older either. */
export function periodMsOf({ daily, weekly }: Keep): number {
  return (daily + 7 * weekly) * dayMs
}

export function isLargeLoss(lost: number, objects: number): boolean {
  return lost > lostRatioMax * objects
}

export function isProtected({ lossAtMs }: Dated, keep: Keep, nowMs: number): boolean {
  return lossAtMs !== undefined && nowMs < lossAtMs + periodMsOf(keep)
}

/**
 * Takes the states with the newest first. It keeps the last state of each of the last `daily` days that have one, and then the last of
 * each of `weekly` earlier weeks. Days without a backup do not count, so a pause of the backups costs no history.
 */
export function chooseKept<State extends Dated>(
  states: readonly State[],
  { daily, weekly }: Keep,
): Set<State> {
  const kept = new Set<State>()
  for (const [periodOf, count] of [
    [dayOf, daily],
    [weekOf, weekly],
  ] as const) {
    const seen = new Set<number>()
    const sizeMax = kept.size + count
    for (const state of states) {
      const period = periodOf(state.createdAtMs)
      if (!seen.has(period) && kept.size < sizeMax) kept.add(state)
      seen.add(period)
    }
  }
  return kept
}

/**
 * The states that stay whatever the dates of later ones are: the last of each day and of each week, until they are nearly as old as
 * chooseKept() lets them become. With a correct clock, that keeps them all too. `dueUntilMs` is as in PruneOptions.
 */
export function chooseYoung<State extends Dated>(
  states: readonly State[],
  { daily, weekly }: Keep,
  dueUntilMs: (periodMs: number) => number,
): Set<State> {
  const young = new Set<State>()
  for (const [periodOf, days] of [
    [dayOf, daily - 1],
    [weekOf, 7 * Math.max(0, weekly - 1)],
  ] as const) {
    const seen = new Set<number>()
    const untilMs = dueUntilMs(days * dayMs)
    for (const state of states) {
      const period = periodOf(state.createdAtMs)
      if (!seen.has(period) && days > 0 && state.createdAtMs > untilMs) young.add(state)
      seen.add(period)
    }
  }
  return young
}

function dayOf(timeMs: number): number {
  return Math.floor((timeMs - new Date(timeMs).getTimezoneOffset() * 60_000) / dayMs)
}

/** Weeks begin on Monday, and day 0 was a Thursday. */
function weekOf(timeMs: number): number {
  return Math.floor((dayOf(timeMs) + 3) / 7)
}
