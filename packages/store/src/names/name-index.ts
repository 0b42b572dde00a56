// The ordered index of a store's names, which serves its listings. See docs/design/formats/names.md.
import { FairShares } from '@backpack/http-server'
import { StoreError } from '../errors.js'
import { DerivedIndex, type IndexContext, type IndexStats } from '../indexes/derived-index.js'
import { type ListEntry, type ListOptions, type NameLists, pageQueryOf, parseLines } from './list-options.js'
import type { Listing } from './name-kind.js'
import type { PageQuery } from './name-page.js'
import type { PageFormat } from './page-text.js'

/** This many listings are with the worker at a time. Others wait, for at most this time. */
const listings = { max: 64, waitMs: 30_000 }

export type NameIndexStats = IndexStats

export class NameIndex implements NameLists {
  readonly index: DerivedIndex<Listing, string>
  readonly #listings = new FairShares({ max: listings.max, spareRatio: 0 })

  constructor(context: IndexContext) {
    this.index = new DerivedIndex<Listing, string>(context, {
      name: 'names',
      title: 'name index',
      consequence: 'listings are refused',
      firstUse: 'listing',
      emptyQuery: { query: pageQueryOf({ limit: 1 }), format: { kind: 'lines' } },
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
      return await this.index.query({ query, format })
    } finally {
      this.#listings.give('')
    }
  }
}
