// What is selected in a folder. It goes by key, so it outlasts scrolling and reloading.
import type { Entry } from '../server/page.js'

/** The server's limit for one request. */
export const selectedMax = 10_000

/** Dispatches `change`. */
export class Selected extends EventTarget {
  readonly entries = new Map<string, Entry>()
  /** Everything in the listing, including what is not loaded. */
  isAll = false
  /** Where a range begins. */
  #anchor: string | undefined

  get isEmpty(): boolean {
    return !this.isAll && this.entries.size === 0
  }

  has({ key }: Entry): boolean {
    return this.isAll || this.entries.has(key)
  }

  /** `loaded` are the entries in memory, in their order. */
  toggle(entry: Entry, loaded: readonly Entry[]): void {
    if (this.isAll) this.#add(loaded)
    if (!this.entries.delete(entry.key)) this.#add([entry])
    this.#changed(entry.key)
  }

  /** Adds all from the last toggled entry to this one. */
  extend(entry: Entry, loaded: readonly Entry[]): void {
    if (this.isAll) return
    const ends = [this.#anchor, entry.key].map((key) => loaded.findIndex((each) => each.key === key))
    const isLoaded = !ends.includes(-1)
    this.#add(isLoaded ? loaded.slice(Math.min(...ends), Math.max(...ends) + 1) : [entry])
    this.#changed(isLoaded ? this.#anchor : entry.key)
  }

  /** `isWhole`: `loaded` has every entry of the listing. */
  selectAll(loaded: readonly Entry[], isWhole: boolean): void {
    this.entries.clear()
    if (isWhole) this.#add(loaded)
    else this.isAll = true
    this.#changed(undefined)
  }

  clear(): void {
    this.selectAll([], true)
  }

  #add(entries: readonly Entry[]): void {
    this.isAll = false
    for (const entry of entries) if (this.entries.size < selectedMax) this.entries.set(entry.key, entry)
  }

  #changed(anchor: string | undefined): void {
    this.#anchor = anchor
    this.dispatchEvent(new Event('change'))
  }
}
