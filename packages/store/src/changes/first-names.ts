// Keeps the first names in order that fit into some memory, of any number that arrive in any order. It is a heap with the last name
// on top, so no step blocks the event loop as a sort would.

interface Slot<Value> {
  readonly name: string
  readonly value: Value
  sizeBytes: number
}

/** A name has one character for each byte, so that names compare like their bytes. */
export class FirstNames<Value> {
  readonly #bytesMax: number
  readonly #slots = new Map<string, Slot<Value>>()
  readonly #heap: Slot<Value>[] = []
  #bytes = 0
  /** The first name that did not fit. */
  #end: string | undefined

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  get size(): number {
    return this.#heap.length
  }

  /** Whether names were left out. They all come after those that were kept. */
  get isTruncated(): boolean {
    return this.#end !== undefined
  }

  /** Whether the name comes before all that were left out. */
  admits(name: string): boolean {
    return this.#end === undefined || name < this.#end
  }

  get(name: string): Value | undefined {
    return this.#slots.get(name)?.value
  }

  /** For a new name that is admitted. */
  add(name: string, value: Value, sizeBytes: number): void {
    const heap = this.#heap
    const slot = { name, value, sizeBytes: 0 }
    let at = heap.length
    while (at > 0) {
      const parent = heap[(at - 1) >> 1] as Slot<Value>
      if (parent.name > name) break
      heap[at] = parent
      at = (at - 1) >> 1
    }
    heap[at] = slot
    this.#slots.set(name, slot)
    this.grow(name, sizeBytes)
  }

  /** For a name that is kept. The last names make room, but the first one always stays. */
  grow(name: string, bytes: number): void {
    ;(this.#slots.get(name) as Slot<Value>).sizeBytes += bytes
    this.#bytes += bytes
    while (this.#bytes > this.#bytesMax && this.size > 1) this.#end = this.pop().name
  }

  /** Removes the last name. There must be one. */
  pop(): { readonly name: string; readonly value: Value } {
    const heap = this.#heap
    const top = heap[0] as Slot<Value>
    const sinking = heap.pop() as Slot<Value>
    let at = 0
    for (let child = 1; child < heap.length; child = 2 * at + 1) {
      if ((heap[child + 1]?.name ?? '') > (heap[child] as Slot<Value>).name) child++
      if ((heap[child] as Slot<Value>).name < sinking.name) break
      heap[at] = heap[child] as Slot<Value>
      at = child
    }
    if (heap.length > 0) heap[at] = sinking
    this.#slots.delete(top.name)
    this.#bytes -= top.sizeBytes
    return top
  }
}
