// Nodes that respond, but were too slow to store a copy. If every upload tried them, every upload would be slow.

export class Stragglers {
  readonly #triedEveryMs: number
  /** When the next upload may try the node, by its id. */
  readonly #nextMs = new Map<string, number>()

  constructor(triedEveryMs: number) {
    this.#triedEveryMs = triedEveryMs
  }

  noteLate(nodeId: string): void {
    this.#nextMs.set(nodeId, performance.now() + this.#triedEveryMs)
  }

  noteInTime(nodeId: string): void {
    this.#nextMs.delete(nodeId)
  }

  /** Whether this upload should try the node. For a straggler that is true once in a while, for one upload. */
  mayTry(nodeId: string): boolean {
    const nextMs = this.#nextMs.get(nodeId)
    if (nextMs === undefined) return true
    if (performance.now() < nextMs) return false
    this.noteLate(nodeId)
    return true
  }
}
