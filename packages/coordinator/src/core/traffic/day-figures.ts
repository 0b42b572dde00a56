// The figures of one day, and their file. See docs/design/formats/traffic.md. Pure.
import { parseJson } from '@backpack/system'
import * as z from 'zod'
import { addCounts, countNames, countsIn, noCounts } from './traffic-meter.js'

const dayMs = 86_400_000
const daysShown = 90
/** The spare days absorb the files of a wrong clock. */
const daysKept = 100
/** Further buckets count only in the total. */
const bucketsMax = 10_000

const amount = z.number().min(0)
const count = amount.default(0)
export const rowSchema = z.object({
  requests: count,
  clientErrors: count,
  serverErrors: count,
  bytesIn: count,
  bytesOut: count,
  variantHits: count,
  variantMisses: count,
  storedBytes: amount.optional(),
  objects: amount.optional(),
})
const fileSchema = z.object({
  format: z.literal(1),
  isDamaged: z.boolean().default(false),
  total: rowSchema,
  buckets: z.array(z.tuple([z.string(), rowSchema])).max(bucketsMax),
})
const zeroByDefault: ReadonlySet<string> = new Set(countNames)

export type Row = z.output<typeof rowSchema>

export interface DayFigures {
  /** Whether some figures of this day were lost with an unreadable file. */
  isDamaged: boolean
  readonly total: Row
  readonly buckets: Map<string, Row>
}

export function noFigures(): DayFigures {
  return { isDamaged: false, total: noCounts(), buckets: new Map() }
}

/** Adds the row if it is missing. If there is no room, the returned row belongs to nothing. */
export function rowOf({ buckets }: DayFigures, name: string): Row {
  return buckets.size < bucketsMax || buckets.has(name) ? countsIn(buckets, name) : noCounts()
}

/** Sizes do not add up: `sum` keeps the size that it has. */
export function addRow(sum: Row, row: Row): void {
  addCounts(sum, row)
  sum.storedBytes ??= row.storedBytes
  sum.objects ??= row.objects
}

export function addFigures(sum: DayFigures, { isDamaged, total, buckets }: DayFigures): void {
  sum.isDamaged ||= isDamaged
  addRow(sum.total, total)
  for (const [name, row] of buckets) addRow(rowOf(sum, name), row)
}

export function encodeDay({ isDamaged, total, buckets }: DayFigures): string {
  const file = { format: 1, isDamaged: isDamaged || undefined, total, buckets: [...buckets] }
  return `${JSON.stringify(file, (name, value: unknown) => (value === 0 && zeroByDefault.has(name) ? undefined : value))}\n`
}

/** Undefined if the text is damaged, or has another format. */
export function decodeDay(text: string): DayFigures | undefined {
  const file = fileSchema.safeParse(parseJson(text)).data
  return file && { isDamaged: file.isDamaged, total: file.total, buckets: new Map(file.buckets) }
}

export function dayOf(atMs: number): string {
  return new Date(atMs).toISOString().slice(0, 10)
}

/** Oldest first. */
export function daysUpTo(today: string): string[] {
  return Array.from({ length: daysShown }, (_, at) => dayOf(Date.parse(today) - (daysShown - 1 - at) * dayMs))
}

/** Days expire by their number and not by their age, and later days have room of their own. So no jump of the clock removes the history. */
export function surplusDays(days: Iterable<string>, today: string): string[] {
  const sorted = [...new Set(days)].sort()
  return [
    ...sorted.filter((day) => day <= today).slice(0, -daysKept),
    ...sorted.filter((day) => day > today).slice(daysKept),
  ]
}
