// The periods that the owner can choose, and the figures within one. All days are in UTC. Pure.
import { dayMs, formatDay } from '../format.js'
import type { TrafficCounts, TrafficDay } from '../server/responses.js'

export interface Period {
  /** Its name in the URL. */
  readonly id: string
  readonly label: string
  /** The first and the last day, such as `2026-12-31`. */
  readonly from: string
  readonly to: string
}

const keptDays = 90

export function dayOf(atMs: number): string {
  return new Date(atMs).toISOString().slice(0, 10)
}

/** Includes today. */
export function lastDays(nowMs: number, count: number): Period {
  return {
    id: String(count),
    label: `Last ${count} days`,
    from: dayOf(nowMs - (count - 1) * dayMs),
    to: dayOf(nowMs),
  }
}

/** The current month ends today. */
export function monthBefore(nowMs: number, months: number): Period {
  const now = new Date(nowMs)
  const [year, month] = [now.getUTCFullYear(), now.getUTCMonth() - months]
  const from = dayOf(Date.UTC(year, month, 1))
  const to = dayOf(Math.min(nowMs, Date.UTC(year, month + 1, 0)))
  return { id: from.slice(0, 7), label: formatDay(from, { month: 'long', year: 'numeric' }), from, to }
}

/** Leaves out a month whose first days are no longer kept. */
export function periodsAt(nowMs: number): Period[] {
  const kept = lastDays(nowMs, keptDays)
  const months = [0, 1, 2].map((count) => monthBefore(nowMs, count))
  return [lastDays(nowMs, 7), lastDays(nowMs, 30), kept, ...months.filter(({ from }) => from >= kept.from)]
}

/** The start of each day. */
export function timesOf({ from, to }: Period): number[] {
  const length = (Date.parse(to) - Date.parse(from)) / dayMs + 1
  return Array.from({ length }, (_, at) => Date.parse(from) + at * dayMs)
}

export function daysIn({ from, to }: Period, days: readonly TrafficDay[]): TrafficDay[] {
  return days.filter(({ day }) => day >= from && day <= to)
}

export function sumOf(days: readonly TrafficDay[], counter: keyof TrafficCounts): number {
  return days.reduce((sum, day) => sum + day[counter], 0)
}
