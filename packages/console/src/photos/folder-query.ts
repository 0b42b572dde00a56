// The pages of a folder for a search and an order. S3 lists by name and searches by prefix, so anything else needs the whole folder.
import type { Entry, Page } from '../server/page.js'

/** The largest folder that is sorted, and searched within names. */
export const wholeFolderMax = 10_000

export const orders = {
  '': 'By name',
  newest: 'Newest first',
  oldest: 'Oldest first',
  largest: 'Largest first',
}

type ListPage = (prefix: string, token: string | undefined) => Promise<Page>

export class FolderQuery {
  /** Whether the folder has turned out to have more than `wholeFolderMax` entries. */
  isTooLarge = false
  readonly #folder: string
  readonly #listPage: ListPage
  #whole: Promise<Entry[] | undefined> | undefined

  constructor(folder: string, listPage: ListPage) {
    this.#folder = folder
    this.#listPage = listPage
  }

  /** Call it when the folder has changed. */
  forget(): void {
    this.#whole = undefined
  }

  async page({ search, order }: { search: string; order: string }, token: string | undefined): Promise<Page> {
    const needsWhole = (search !== '' || order !== '') && token === undefined
    const all = needsWhole ? await (this.#whole ??= this.#listWhole()) : undefined
    if (all === undefined) return this.#listPage(this.#folder + search, token)
    const wanted = fold(search)
    const entries = all.filter(({ key }) => fold(key.slice(this.#folder.length)).includes(wanted))
    const rank = ({ object }: Entry) => {
      if (object === undefined) return -Number.MAX_SAFE_INTEGER
      return (
        { newest: -object.modifiedAtMs, oldest: object.modifiedAtMs, largest: -object.sizeBytes }[order] ?? 0
      )
    }
    return { entries: entries.sort((one, other) => rank(one) - rank(other)), next: undefined }
  }

  async #listWhole(): Promise<Entry[] | undefined> {
    const all: Entry[] = []
    let token: string | undefined
    do {
      const { entries, next } = await this.#listPage(this.#folder, token).catch((error: unknown) => {
        this.forget()
        throw error
      })
      all.push(...entries)
      token = next
    } while (token !== undefined && all.length <= wholeFolderMax)
    this.isTooLarge = all.length > wholeFolderMax
    return this.isTooLarge ? undefined : all
  }
}

/** macOS writes accents as separate characters. */
function fold(text: string): string {
  return text.normalize().toLowerCase()
}
