// The daily traffic and sizes of the buckets. A server has a file for each day, and holds only today and unsaved days in memory.
// See docs/design/formats/traffic.md.
import type { ClusterWatch } from '@backpack/cluster-model'
import {
  isDiskFull,
  type Jobs,
  type PeriodicJob,
  privateDirectoryMode,
  replacePrivateFile,
  within,
} from '@backpack/system'
import { mkdir, readdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import {
  addFigures,
  type DayFigures,
  dayOf,
  daysUpTo,
  decodeDay,
  encodeDay,
  noFigures,
  type Row,
  rowOf,
  surplusDays,
} from './day-figures.js'
import { addCounts, type TrafficMeter } from './traffic-meter.js'
import { type TrafficQuery, TrafficSummary } from './traffic-summary.js'

type BucketSizes = ReadonlyMap<string, { readonly objects: number; readonly bytes: number }>

interface DailyContext {
  readonly meter: TrafficMeter
  readonly watch: Pick<ClusterWatch, 'snapshot'>
  readonly jobs: Jobs
  /** See UsageJob.readCheaply(). */
  readonly readSizes: (options: { readonly mayCount: boolean }) => Promise<BucketSizes>
}

interface OpenDay extends DayFigures {
  /** Until then, the figures are only those since the start, and must not replace the file. */
  includesFile: boolean
  isSaved: boolean
}

const saveEveryMs = 60_000
/** A data directory that hangs must not prevent a stop. */
const closeMsMax = 5_000
const dayFile = /^\d{4}-\d\d-\d\d(?=\.json(?:\.tmp)?$)/

export class DailyTraffic {
  readonly #context: DailyContext
  readonly #days = new Map<string, OpenDay>()
  #folder: string | undefined
  #job: PeriodicJob | undefined
  #prunedOn = ''

  constructor(context: DailyContext) {
    this.#context = context
  }

  get isStored(): boolean {
    return this.#folder !== undefined
  }

  /** Saves the figures from now on. The caller must hold the lock of the data directory. */
  storeIn(folder: string): void {
    this.#folder = folder
    this.#job = this.#context.jobs.start({
      name: 'daily-traffic',
      failure: 'the daily figures of the traffic cannot be saved',
      waitMs: () => saveEveryMs,
      run: async () => {
        await this.updateSizes()
        await this.#save()
      },
    })
  }

  /** Books what the meter has counted on the present day. Call it every few seconds. */
  update(): void {
    const today = this.#today()
    for (const [name, counts] of this.#context.meter.settle()) {
      addCounts(today.total, counts)
      if (name !== '') addCounts(rowOf(today, name), counts)
      today.isSaved = false
    }
  }

  /** Books the last counts of the buckets, and returns them. Never rejects. */
  async updateSizes({ mayCount = false } = {}): Promise<BucketSizes> {
    const sizes = await this.#context.readSizes({ mayCount })
    const today = this.#today()
    const total = { objects: 0, bytes: 0 }
    const set = (row: Row, { objects, bytes }: typeof total) => {
      today.isSaved &&= row.objects === objects && row.storedBytes === bytes
      row.objects = objects
      row.storedBytes = bytes
    }
    for (const [name, size] of sizes) {
      set(rowOf(today, name), size)
      total.objects += size.objects
      total.bytes += size.bytes
    }
    const { buckets } = this.#context.watch.snapshot
    for (const [name, row] of today.buckets)
      if (row.objects !== undefined && !buckets.has(name)) set(row, { objects: 0, bytes: 0 })
    if (sizes.size === buckets.size) set(today.total, total)
    return sizes
  }

  /** The traffic of this machine. Never rejects. */
  async summarize(query: TrafficQuery): Promise<TrafficSummary> {
    this.update()
    const summary = new TrafficSummary(query)
    for (const day of daysUpTo(query.today)) {
      const open = this.#days.get(day)
      const reading = open === undefined ? this.#read(day) : this.#includeFile(day, open)
      const stored = await reading.catch(() => 'damaged' as const)
      const figures = open ?? stored
      if (stored === 'damaged') summary.damagedDays.add(day)
      if (typeof figures === 'object') summary.addDay(day, figures)
    }
    return summary
  }

  /** Call it when the last request has been counted. Never rejects. */
  async close(): Promise<void> {
    const job = this.#job
    if (job === undefined) return
    this.#job = undefined
    const saving = job.close().then(() => this.#save())
    await within(closeMsMax, saving).catch((error: unknown) => job.noteFailure(error))
  }

  #today(): OpenDay {
    const today = dayOf(Date.now())
    let open = this.#days.get(today)
    if (open === undefined) {
      open = { ...noFigures(), includesFile: false, isSaved: false }
      this.#days.set(today, open)
      for (const day of surplusDays(this.#days.keys(), today)) this.#days.delete(day)
    }
    return open
  }

  /** Throws the errors of the file system, because they may pass. */
  async #read(day: string): Promise<DayFigures | 'damaged' | undefined> {
    if (this.#folder === undefined) return undefined
    const text = await readFile(join(this.#folder, `${day}.json`), 'utf8').catch(ignoring('ENOENT'))
    return text === undefined ? undefined : (decodeDay(text) ?? 'damaged')
  }

  async #includeFile(day: string, open: OpenDay): Promise<undefined> {
    if (!this.isStored) return
    const stored = open.includesFile ? undefined : await this.#read(day)
    // Another call may have read it meanwhile.
    if (open.includesFile) return
    open.includesFile = true
    if (stored === 'damaged') open.isDamaged = true
    else if (stored !== undefined) addFigures(open, stored)
  }

  /** A day that cannot be saved stays in memory. A full disk has an alarm of its own. */
  async #save(): Promise<void> {
    const folder = this.#folder
    if (folder === undefined) return
    this.update()
    const today = dayOf(Date.now())
    const failures: unknown[] = []
    for (const [day, open] of this.#days) {
      try {
        if (!open.isSaved) await this.#write(folder, day, open)
      } catch (error) {
        open.isSaved = false
        if (!isDiskFull(error)) failures.push(error)
      }
      if (open.isSaved && day !== today) this.#days.delete(day)
    }
    if (this.#prunedOn !== today) await prune(folder, today)
    this.#prunedOn = today
    if (failures.length > 0) throw failures[0]
  }

  async #write(folder: string, day: string, open: OpenDay): Promise<void> {
    await mkdir(folder, privateDirectoryMode).catch(ignoring('EEXIST'))
    await this.#includeFile(day, open)
    // What is booked during the write clears the flag again.
    open.isSaved = true
    await replacePrivateFile(join(folder, `${day}.json`), encodeDay(open))
  }
}

async function prune(folder: string, today: string): Promise<void> {
  const names = (await readdir(folder).catch(ignoring('ENOENT'))) ?? []
  const days = names.flatMap((name) => dayFile.exec(name)?.[0] ?? [])
  for (const day of surplusDays(days, today))
    for (const name of [`${day}.json`, `${day}.json.tmp`]) await rm(join(folder, name), { force: true })
}

function ignoring(code: string): (error: unknown) => undefined {
  return (error) => {
    if ((error as NodeJS.ErrnoException).code !== code) throw error
  }
}
