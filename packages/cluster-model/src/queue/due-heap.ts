// A binary heap of items that wait for a time. Each item knows its position, so that it can be removed from the middle.

export interface Waiting {
  dueMs: number
  /** The position in the heap, or -1 outside a heap. Only the heap changes it. */
  heapAt: number
}

export class DueHeap<Item extends Waiting> {
  readonly #items: Item[] = []

  get size(): number {
    return this.#items.length
  }

  /** The item that is due first. */
  get first(): Item | undefined {
    return this.#items[0]
  }

  add(item: Item): void {
    this.#items.push(item)
    this.#siftUp(item, this.#items.length - 1)
  }

  remove(item: Item): void {
    const at = item.heapAt
    if (at === -1) return
    item.heapAt = -1
    const last = this.#items.pop() as Item
    if (last === item) return
    this.#siftUp(last, at)
    this.#siftDown(last, last.heapAt)
  }

  #siftUp(item: Item, from: number): void {
    let at = from
    while (at > 0) {
      const above = (at - 1) >> 1
      const parent = this.#items[above] as Item
      if (parent.dueMs <= item.dueMs) break
      this.#put(parent, at)
      at = above
    }
    this.#put(item, at)
  }

  #siftDown(item: Item, from: number): void {
    let at = from
    while (true) {
      const left = this.#items[2 * at + 1]
      const right = this.#items[2 * at + 2]
      const sooner = right !== undefined && left !== undefined && right.dueMs < left.dueMs ? right : left
      if (sooner === undefined || sooner.dueMs >= item.dueMs) break
      const below = sooner.heapAt
      this.#put(sooner, at)
      at = below
    }
    this.#put(item, at)
  }

  #put(item: Item, at: number): void {
    this.#items[at] = item
    item.heapAt = at
  }
}
