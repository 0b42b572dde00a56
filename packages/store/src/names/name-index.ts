// The ordered index of a store's names, which serves its listings. See docs/design/formats/names.md.
import { FairShares } from '@backpack/http-server'
import type { PeriodicJob } from '@backpack/system'
import { StoreError } from '../errors.js'
import { DerivedIndex, type IndexContext, type IndexStats } from '../indexes/derived-index.js'
import { fillAttributes } from './fill-attributes.js'
import { type ListEntry, type ListOptions, type NameLists, pageQueryOf, parseLines } from './list-options.js'
import type { FillResult, NameQuery } from './name-kind.js'
import type { PageQuery } from './name-page.js'
import type { ReadAttributes } from './name-table.js'
import type { PageFormat } from './page-text.js'

/** This many listings are with the worker at a time. Others wait, for at most this time. */
const listings = { max: 64, waitMs: 30_000 }
/** The waits of the job that reads pending attributes. */
const fillWaitMs = { forIndex: 1_000, afterFailure: 30_000 }

export type NameIndexStats = IndexStats

export class NameIndex implements NameLists {
  readonly index: DerivedIndex<NameQuery, string | FillResult>
  readonly #listings = new FairShares({ max: listings.max, spareRatio: 0 })
  readonly #context: IndexContext
  /** Most stores never need it. */
  #fillJob: PeriodicJob | undefined
  #closed = false

  constructor(context: IndexContext) {
    this.#context = context
    this.index = new DerivedIndex<NameQuery, string | FillResult>(context, {
      name: 'names',
      title: 'name index',
      consequence: 'listings are refused',
      firstUse: 'listing',
      emptyQuery: { query: pageQueryOf({ limit: 1 }), format: { kind: 'lines' } },
      servesVisitors: true,
      onPending: () => this.#startFill(),
    })
  }

  prepare(): void {
    this.index.prepare()
  }

  async list(options: ListOptions): Promise<ListEntry[]> {
    return parseLines(await this.lines(options))
  }

  async lines(options: ListOptions): Promise<string> {
    return this.page(pageQueryOf(options), { kind: 'lines' })
  }

  async page(query: PageQuery, format: PageFormat): Promise<string> {
    if (!(await this.#listings.takeInTurn('', listings)))
      throw new StoreError('STORE_BUSY', 'Too many listings are waiting')
    try {
      return (await this.index.query({ query, format })) as string
    } finally {
      this.#listings.give('')
    }
  }

  async close(): Promise<void> {
    this.#closed = true
    await Promise.all([this.#fillJob?.close(), this.index.close()])
  }

  #startFill(): void {
    if (this.#closed) return
    this.#fillJob ??= this.#context.jobs.start({
      name: 'name-attributes',
      failure: 'ETags cannot be added to the name index, so listings are slow',
      waitMs: () => (this.#fillJob?.status.failing === true ? fillWaitMs.afterFailure : undefined),
      run: (signal) => this.#fill(signal),
    })
    this.#fillJob.runWithin(0)
  }

  async #fill(signal: AbortSignal): Promise<'skipped' | undefined> {
    const save = async (read?: ReadAttributes) => {
      const { pending } = (await this.index.query({ read })) as FillResult
      if (read !== undefined) this.#fillJob?.noteSuccess()
      return pending
    }
    try {
      if (await fillAttributes({ ...this.#context, save, signal })) return undefined
    } catch (error) {
      // The index is still being built, or reports its own failure.
      if (!(error instanceof StoreError) || error.code !== 'NAME_INDEX_BEHIND') throw error
    }
    this.#fillJob?.runWithin(fillWaitMs.forIndex)
    return 'skipped'
  }
}
