// What this process knows about the nodes that it talks to. Other modules use it: nodes that are down are read from last
// and get no first copies, and `node-probe.ts` asks them until they answer.

export class NodeHealth {
  /** By node id, in ms since 1970. */
  readonly #downSinceMs = new Map<string, number>()
  readonly #answered = new Set<string>()
  /** By node id, on the clock of performance.now(). */
  readonly #lastFailureMs = new Map<string, number>()
  #wasChosen = false

  noteSuccess(nodeId: string): void {
    this.#downSinceMs.delete(nodeId)
    this.#answered.add(nodeId)
  }

  /** The nodes that answered since the last call. */
  takeAnswered(): ReadonlySet<string> {
    const answered = new Set(this.#answered)
    this.#answered.clear()
    return answered
  }

  /** For whoever chooses a node for a client. */
  isUp(nodeId: string): boolean {
    this.#wasChosen = true
    return !this.#downSinceMs.has(nodeId)
  }

  /** Whether somebody asked isUp() since the last call. */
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

  /** When the node began to fail, in ms since 1970. Undefined if it answered the last request, or nothing is known. */
  downSinceMs(nodeId: string): number | undefined {
    return this.#downSinceMs.get(nodeId)
  }
}
