// Adds up days and machines for one query of the console. Members send each other this summary, so that the response does not grow
// with days times buckets. Pure.
import * as z from 'zod'
import { addRow, type DayFigures, type Row, rowSchema } from './day-figures.js'
import { addCounts, type Counts, countsIn, noCounts } from './traffic-meter.js'

export const trafficQuerySchema = z.object({
  /** The last of the 90 days, by the clock of the machine that asks. */
  today: z.iso.date(),
  /** Whose days are wanted. Default: the total. */
  bucket: z.string().min(1).max(255).optional(),
  /** The period of the sums, including both days. */
  from: z.iso.date(),
  to: z.iso.date(),
})

const sizeSchema = z.object({ day: z.string(), storedBytes: z.number(), objects: z.number().optional() })

export const summarySchema = z.object({
  days: z.array(z.tuple([z.string(), rowSchema])),
  buckets: z.array(z.tuple([z.string(), rowSchema])),
  sizes: z.array(z.tuple([z.string(), z.object({ first: sizeSchema, last: sizeSchema })])),
  damagedDays: z.array(z.string()),
})

export type TrafficQuery = z.output<typeof trafficQuerySchema>
type SentSummary = z.output<typeof summarySchema>
type Size = z.output<typeof sizeSchema>

export class TrafficSummary {
  readonly days = new Map<string, Row>()
  readonly buckets = new Map<string, Counts>()
  /** By bucket. `first` is the last size before the period, or else the first one in it. */
  readonly sizes = new Map<string, { first: Size; last: Size }>()
  readonly damagedDays = new Set<string>()
  readonly #query: TrafficQuery

  constructor(query: TrafficQuery) {
    this.#query = query
  }

  addDay(day: string, { isDamaged, total, buckets }: DayFigures): void {
    const { bucket, from, to } = this.#query
    if (isDamaged) this.damagedDays.add(day)
    addRow(countsIn(this.days, day), bucket === undefined ? total : (buckets.get(bucket) ?? noCounts()))
    if (day > to) return
    for (const [name, row] of buckets) {
      const { storedBytes, objects } = row
      if (day >= from) addCounts(countsIn(this.buckets, name), row)
      if (storedBytes !== undefined) this.#addSize(name, { day, storedBytes, objects })
    }
  }

  /** Every machine records the sizes of the whole cluster, so another machine only fills the gaps in them. */
  addMachine({ days, buckets, sizes, damagedDays }: SentSummary): void {
    for (const [day, row] of days) addRow(countsIn(this.days, day), row)
    for (const [name, counts] of buckets) addCounts(countsIn(this.buckets, name), counts)
    for (const [name, { first, last }] of sizes) for (const size of [first, last]) this.#addSize(name, size)
    for (const day of damagedDays) this.damagedDays.add(day)
  }

  toJSON(): SentSummary {
    const { days, buckets, sizes, damagedDays } = this
    return { days: [...days], buckets: [...buckets], sizes: [...sizes], damagedDays: [...damagedDays] }
  }

  #addSize(name: string, size: Size): void {
    const { from } = this.#query
    const known = this.sizes.get(name)
    if (known === undefined) return void this.sizes.set(name, { first: size, last: size })
    const { first, last } = known
    if (first.day < from ? size.day < from && size.day > first.day : size.day < first.day) known.first = size
    if (size.day > last.day) known.last = size
  }
}
