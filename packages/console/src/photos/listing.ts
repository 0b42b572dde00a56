// The part of a folder that is in memory: a few pages around what is on screen. Of earlier pages only the tokens are kept, so memory
// and the height of the page do not grow with the folder.
import { messageOf } from '../format.js'
import type { Entry, Page } from '../server/page.js'

export const pagesMax = 6

/** Dispatches `change`. It makes one request at a time. */
export class Listing extends EventTarget {
  entries: readonly Entry[] = []
  /** How many entries precede these in the folder. */
  offset = 0
  error: string | undefined
  isLoading = false
  readonly #fetchPage: (token: string | undefined) => Promise<Page>
  /** The token of each page that was reached. The first one has none. */
  #tokens: (string | undefined)[] = [undefined]
  #firstPage = 0
  #pages: readonly Page[] = []
  #pendingReload: 'in place' | 'from the start' | undefined

  constructor(fetchPage: (token: string | undefined) => Promise<Page>) {
    super()
    this.#fetchPage = fetchPage
  }

  get hasEarlier(): boolean {
    return this.#firstPage > 0
  }

  get hasLater(): boolean {
    return this.#pages.length === 0 || this.#pages.at(-1)?.next !== undefined
  }

  loadLater(): Promise<void> {
    return this.#run(async () => {
      if (!this.hasLater) return
      this.#pages = [...this.#pages, await this.#fetch(this.#firstPage + this.#pages.length)]
      if (this.#pages.length <= pagesMax) return
      this.offset += this.#pages[0]?.entries.length ?? 0
      this.#pages = this.#pages.slice(1)
      this.#firstPage++
    })
  }

  loadEarlier(): Promise<void> {
    return this.#run(async () => {
      if (!this.hasEarlier) return
      const boundary = this.#tokens[this.#firstPage]
      const page = await this.#fetch(this.#firstPage - 1)
      // After uploads or deletes the page ends elsewhere, and the later ones would leave a gap or overlap it.
      this.#pages = [page, ...(page.next === boundary ? this.#pages : [])].slice(0, pagesMax)
      this.#firstPage--
      this.offset = this.hasEarlier ? Math.max(0, this.offset - page.entries.length) : 0
    })
  }

  /** The present entries stay until the new ones have arrived. */
  reload(where: 'in place' | 'from the start' = 'in place'): Promise<void> {
    if (this.isLoading && this.#pendingReload !== 'from the start') this.#pendingReload = where
    return this.#run(async () => {
      const [firstPage, count] = where === 'in place' ? [this.#firstPage, this.#pages.length] : [0, 1]
      const tokens = this.#tokens.slice(0, firstPage + 1)
      const pages: Page[] = []
      do {
        const page = await this.#fetchPage(tokens.at(-1))
        pages.push(page)
        tokens.push(page.next)
      } while (pages.length < count && tokens.at(-1) !== undefined)
      ;[this.#tokens, this.#pages, this.#firstPage] = [tokens, pages, firstPage]
      if (firstPage === 0) this.offset = 0
    })
  }

  async #fetch(number: number): Promise<Page> {
    const page = await this.#fetchPage(this.#tokens[number])
    this.#tokens[number + 1] = page.next
    return page
  }

  async #run(load: () => Promise<void>): Promise<void> {
    if (this.isLoading) return
    this.isLoading = true
    this.error = await load().then(() => undefined, messageOf)
    this.isLoading = false
    this.entries = this.#pages.flatMap((page) => page.entries)
    const pending = this.#pendingReload
    this.#pendingReload = undefined
    const reloaded = pending && this.reload(pending)
    this.dispatchEvent(new Event('change'))
    await reloaded
  }
}
