// Moves expired names out of the way of listings, and back if the clock turns out to have been ahead. The keeper's loop calls it for
// one batch at a time, so nothing else changes the index during a batch.
import { hasExpired } from '../engine/volume/blob-metadata.js'
import { keySpaces } from './name-entry.js'
import { type ExpiredRun, type NamePage, type PageQuery, readPage } from './name-page.js'
import type { NameTable } from './name-table.js'

const batchNames = { sweep: 2_000, restore: 20_000 }
/** LevelDB steps over deleted keys until it compacts them. For a run of this length, that is not left to chance. */
const compactedNamesMin = 1_000

export class ExpirySweeper {
  readonly #table: NameTable
  readonly #pages = new Set<Promise<unknown>>()
  #sweeping: AsyncGenerator<void> | undefined
  #restoring: AsyncGenerator<void> | undefined
  #isCompacting = false

  constructor(table: NameTable) {
    this.#table = table
  }

  /** The clock has been set back to before the expiry of a name that was moved. A listing would miss it. */
  get mustRestore(): boolean {
    const { expiredToSeconds } = this.#table
    return expiredToSeconds !== 0 && !hasExpired(expiredToSeconds)
  }

  get hasWork(): boolean {
    return this.#sweeping !== undefined || this.#restoring !== undefined || this.mustRestore
  }

  /** Like readPage(). If `maySweep`, the expired names that it skips are swept later, unless a sweep is in progress. */
  async readPage(query: PageQuery, { maySweep }: { maySweep: boolean }): Promise<NamePage> {
    const runs: ExpiredRun[] = []
    const page = readPage(this.#table, query, (run) => runs.push(run))
    this.#pages.add(page)
    const result = await page.finally(() => this.#pages.delete(page))
    if (maySweep && runs.length > 0 && !this.hasWork && !this.#isCompacting)
      this.#sweeping = this.#sweep(runs)
    return result
  }

  /** Does one batch of work. Throws the errors of LevelDB, and IndexDamaged. */
  async step(): Promise<void> {
    if (this.mustRestore) this.#restoring ??= this.#restore()
    if (this.#restoring !== undefined) {
      if ((await this.#restoring.next()).done === true) this.#restoring = undefined
    } else if ((await this.#sweeping?.next())?.done === true) this.#sweeping = undefined
  }

  async *#sweep(runs: readonly ExpiredRun[]): AsyncGenerator<void> {
    const { database } = this.#table
    const long = runs.filter(({ names }) => names >= compactedNamesMin)
    // This writes LevelDB's memory to a table. Names that reach one table together with their deletions would stay in it.
    if (long.length > 0) await database.compactRange(Buffer.of(0), Buffer.of(0))
    for (const { first, last } of runs) {
      for await (const entries of this.#batches(first, last, batchNames.sweep)) {
        await this.#table.moveExpired(entries)
        yield
      }
    }
    // Listings and uploads need not wait for this. If it fails, so does the next write.
    this.#compact(long).catch(() => undefined)
  }

  async #compact(runs: readonly ExpiredRun[]): Promise<void> {
    this.#isCompacting = true
    try {
      // A compaction keeps what the snapshot of an earlier listing can see.
      await Promise.allSettled(this.#pages)
      for (const { first, last } of runs) await this.#table.database.compactRange(first, last)
    } finally {
      this.#isCompacting = false
    }
  }

  async *#restore(): AsyncGenerator<void> {
    let latestSeconds = 0
    const first = Buffer.of(keySpaces.expired)
    const last = Buffer.of(keySpaces.expired + 1)
    for await (const entries of this.#batches(first, last, batchNames.restore)) {
      latestSeconds = Math.max(latestSeconds, await this.#table.restoreExpired(entries))
      if (entries.length === batchNames.restore) yield
    }
    // This comes last, so that the work begins again after a kill.
    await this.#table.noteRestored(latestSeconds)
  }

  /** Each batch is read on demand, since the index changes in between. */
  async *#batches(first: Buffer, lte: Buffer, limit: number): AsyncGenerator<[Buffer, Buffer][]> {
    for (let from: { gte: Buffer } | { gt: Buffer } = { gte: first }; ;) {
      const entries: [Buffer, Buffer][] = await this.#table.database.iterator({ ...from, lte, limit }).all()
      const last = entries.at(-1)
      if (last === undefined) return
      yield entries
      from = { gt: last[0] }
    }
  }
}
