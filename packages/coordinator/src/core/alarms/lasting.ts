/** Tells which of several conditions have held in every call for some time. */
export class Lasting<Item> {
  readonly #keyOf: (item: Item) => string
  /** By key, on the clock of performance.now(). */
  #sinceMs = new Map<string, number>()

  constructor(keyOf: (item: Item) => string) {
    this.#keyOf = keyOf
  }

  /** `items` are all that hold now. */
  filter(items: readonly Item[], forMs: number): Item[] {
    const nowMs = performance.now()
    this.#sinceMs = new Map(items.map(this.#keyOf).map((key) => [key, this.#sinceMs.get(key) ?? nowMs]))
    return items.filter((item) => nowMs - (this.#sinceMs.get(this.#keyOf(item)) ?? nowMs) >= forMs)
  }
}
