// Caches the part lists of recently read photos, because clients download a large photo in many ranges. A list never changes.

/** About 20 MB, and ten photos with the most parts. */
const weightMax = 101_000
/** What a list costs in memory besides its parts, counted in parts. */
const listWeight = 4

export interface PlacedPart {
  readonly id: string
  readonly shardId: string
  /** Of its first byte in the photo. */
  readonly offset: number
  readonly sizeBytes: number
}

export class PartListCache {
  /** The least recently used comes first. */
  readonly #lists = new Map<string, readonly PlacedPart[]>()
  #weight = 0

  /** By the name that the list has in the stores. */
  get(name: string): readonly PlacedPart[] | undefined {
    const list = this.#lists.get(name)
    if (list === undefined) return undefined
    this.#lists.delete(name)
    this.#lists.set(name, list)
    return list
  }

  set(name: string, list: readonly PlacedPart[]): void {
    if (this.#lists.has(name)) return
    this.#lists.set(name, list)
    this.#weight += list.length + listWeight
    for (const [oldest, { length }] of this.#lists) {
      if (this.#weight <= weightMax) return
      this.#lists.delete(oldest)
      this.#weight -= length + listWeight
    }
  }
}
