// Tells a busy node from a dead one. With thousands of requests in flight, one of them can wait long for its turn.

/** With fewer requests in flight, a working node has no reason to be silent about one of them. */
const busyRequestsMin = 128

export class NodeLoad {
  /** The requests of this client that have not ended. */
  requests = 0
  /** When the node last responded to one that had waited long, on the clock of performance.now(). */
  heardAtMs = Number.NEGATIVE_INFINITY

  /** Whether the node has many requests, and has served another one within this time. */
  isBusy(withinMs: number): boolean {
    return this.requests >= busyRequestsMin && performance.now() - this.heardAtMs < withinMs
  }
}
