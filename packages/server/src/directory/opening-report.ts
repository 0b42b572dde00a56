// Reports how far a server is with opening its stores. It has no port yet, so other processes read that from a file.
// `steps` grows with any progress, and `stalledMs` is the time since it last grew.
import { describeWork, parseJson, ProgressMeter, replacePrivateFile, within } from '@backpack/system'
import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import * as z from 'zod'
import { dataFiles } from './data-directory.js'

const tickMs = 2_000
/** A line is printed after 6 s, and then every 30 s. */
const printTicks = { first: 3, every: 15 }
/** An older file was left by a process that was killed. */
const ageMsMax = 30_000

export const workSchema = z.looseObject({
  title: z.string(),
  progress: z.number(),
  endsAtMs: z.number().optional(),
})

const fileSchema = z.object({
  format: z.literal(1),
  atMs: z.number(),
  elapsedMs: z.number(),
  steps: z.number(),
  stalledMs: z.number(),
  work: z.array(workSchema),
})

export type Opening = z.output<typeof fileSchema>

interface Amount {
  readonly done: number
  readonly total: number
}

/** Undefined unless a process has been opening the directory for some seconds. Never rejects. */
export async function readOpening(directory: string): Promise<Opening | undefined> {
  const text = await readFile(join(directory, dataFiles.opening), 'utf8').catch(() => '')
  const opening = fileSchema.safeParse(parseJson(text)).data
  return opening && Math.abs(Date.now() - opening.atMs) <= ageMsMax ? opening : undefined
}

/** Only the owner of the directory's lock may have one. */
export class OpeningReport {
  readonly #path: string
  readonly #print: ((line: string) => void) | undefined
  readonly #startedAtMs = performance.now()
  /** By title. */
  readonly #work = new Map<string, { amount: Amount; readonly meter: ProgressMeter }>()
  readonly #stepMeter = new ProgressMeter()
  #steps = 0
  #ticks = 0
  #timer: NodeJS.Timeout | undefined
  #writing: Promise<unknown> | undefined
  #isClosed = false

  constructor(directory: string, print: ((line: string) => void) | undefined) {
    this.#path = join(directory, dataFiles.opening)
    this.#print = print
  }

  /** Each call counts as progress, even with the same amount. It is cheap. */
  note(title: string, amount: Amount): void {
    if (this.#isClosed) return
    this.#steps++
    const work = this.#work.get(title)
    if (work === undefined) this.#work.set(title, { amount, meter: new ProgressMeter() })
    else work.amount = amount
    this.#timer ??= setInterval(() => this.#tick(), tickMs).unref()
  }

  end(title: string): void {
    this.#work.delete(title)
    if (this.#work.size > 0) return
    clearInterval(this.#timer)
    this.#timer = undefined
    if (this.#ticks > 0) void this.#remove()
    this.#ticks = 0
  }

  /** It also removes the file of a process that was killed. */
  async close(): Promise<void> {
    this.#isClosed = true
    clearInterval(this.#timer)
    this.#ticks = 0
    await within(tickMs, this.#remove())
  }

  #tick(): void {
    const atMs = Date.now()
    const work = [...this.#work].map(([title, { amount, meter }]) => {
      meter.note(amount.done, amount.total)
      const { remainingMs } = meter
      const endsAtMs = remainingMs === undefined ? undefined : atMs + remainingMs
      return { title, progress: amount.total === 0 ? 0 : amount.done / amount.total, endsAtMs }
    })
    if (++this.#ticks % printTicks.every === printTicks.first)
      for (const each of work) this.#print?.(describeWork(each, atMs))
    const steps = this.#steps
    this.#stepMeter.note(steps, steps)
    const elapsedMs = Math.round(performance.now() - this.#startedAtMs)
    const stalledMs = Math.round(this.#stepMeter.stalledMs)
    const opening: Opening = { format: 1, atMs, elapsedMs, steps, stalledMs, work }
    // A server must start on a full disk, so an error is ignored.
    this.#writing ??= replacePrivateFile(this.#path, JSON.stringify(opening))
      .catch(() => undefined)
      .then(() => (this.#writing = undefined))
  }

  async #remove(): Promise<void> {
    await this.#writing
    await Promise.allSettled([this.#path, `${this.#path}.tmp`].map((path) => rm(path, { force: true })))
  }
}
