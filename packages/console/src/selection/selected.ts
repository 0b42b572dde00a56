// What is selected in a folder. It goes by key, so it outlasts scrolling and reloading.
import type { Entry } from '../server/page.js'

/** The server's limit for one request. */
export const selectedMax = 10_000

/** Dispatches `change`. */
export class Selected extends EventTarget {
  /** With `isAll`, these are the ones that are not selected. */
  readonly entries = new Map<string, Entry>()
  /** Everything in the listing, including what is not loaded. */
  isAll = false
  /** Where a range begins. */
  #anchor: string | undefined

  get isEmpty(): boolean {
    return !this.isAll && this.entries.size === 0
  }

  has({ key }: Entry): boolean {
    return this.isAll !== this.entries.has(key)
  }

  /** `prefix` is that of the listing. */
  within(prefix: string): { entries: Entry[]; except: Entry[] } {
    const listed = [...this.entries.values()]
    return this.isAll ? { entries: [{ key: prefix }], except: listed } : { entries: listed, except: [] }
  }

  toggle(entry: Entry): void {
    if (!this.entries.delete(entry.key)) this.#add([entry])
    this.#changed(entry.key)
  }

  /** Adds all from the last toggled entry to this one. `loaded` are the entries in memory, in their order. */
  extend(entry: Entry, loaded: readonly Entry[]): void {
    const ends = [this.#anchor, entry.key].map((key) => loaded.findIndex((each) => each.key === key))
    const isLoaded = !ends.includes(-1)
    const range = isLoaded ? loaded.slice(Math.min(...ends), Math.max(...ends) + 1) : [entry]
    if (this.isAll) for (const { key } of range) this.entries.delete(key)
    else this.#add(range)
    this.#changed(isLoaded ? this.#anchor : entry.key)
  }

  /** `isWhole`: `loaded` has every entry of the listing. */
  selectAll(loaded: readonly Entry[], isWhole: boolean): void {
    this.entries.clear()
    this.isAll = !isWhole
    if (isWhole) this.#add(loaded)
    this.#changed(undefined)
  }

  clear(): void {
    this.selectAll([], true)
  }

  #add(entries: readonly Entry[]): void {
    for (const entry of entries) if (this.entries.size < selectedMax) this.entries.set(entry.key, entry)
  }

  #changed(anchor: string | undefined): void {
    this.#anchor = anchor
    this.dispatchEvent(new Event('change'))
  }
}
