// What this process knows about the nodes that it talks to. Other modules use it: nodes that are down are read from last
// and get no first copies, and `node-probe.ts` probes them until they respond.

export class NodeHealth {
  /** By node id, in ms since 1970. */
  readonly #downSinceMs = new Map<string, number>()
  readonly #responded = new Set<string>()
  /** By node id, on the clock of performance.now(). */
  readonly #lastFailureMs = new Map<string, number>()
  #wasChosen = false

  noteSuccess(nodeId: string): void {
    this.#downSinceMs.delete(nodeId)
    this.#responded.add(nodeId)
  }

  /** The nodes that responded since the last call. */
  takeAnswered(): ReadonlySet<string> {
    const responded = new Set(this.#responded)
    this.#responded.clear()
    return responded
  }

  /** For callers that choose a node for a client. */
  isUp(nodeId: string): boolean {
    this.#wasChosen = true
    return !this.#downSinceMs.has(nodeId)
  }

  /** Whether isUp() was called since the last call. */
  takeChosen(): boolean {
    const wasChosen = this.#wasChosen
    this.#wasChosen = false
    return wasChosen
  }

  /** Whether the node may have missed writes within this time. */
  hasFailedWithin(nodeId: string, timeMs: number): boolean {
    const failedAtMs = this.#lastFailureMs.get(nodeId)
    return failedAtMs !== undefined && performance.now() - failedAtMs < timeMs
  }

  noteFailure(nodeId: string): void {
    this.#lastFailureMs.set(nodeId, performance.now())
    if (!this.#downSinceMs.has(nodeId)) this.#downSinceMs.set(nodeId, Date.now())
  }

  /** When the node began to fail, in ms since 1970. Undefined if it responded to the last request, or nothing is known. */
  downSinceMs(nodeId: string): number | undefined {
    return this.#downSinceMs.get(nodeId)
  }
}
