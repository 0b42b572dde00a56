// The requests of a client for one node. With thousands of them, one can wait long for its turn, although the node is only busy.

/** With fewer requests in flight, a working node has no reason to be silent about one of them. */
const busyRequestsMin = 128

interface QueuedRequest {
  onSlot(): void
}

export class NodeLoad {
  /** The requests of this client that have not ended. */
  requests = 0
  /** When the node last responded to one that had waited long, on the clock of performance.now(). */
  heardAtMs = Number.NEGATIVE_INFINITY
  /** When it last responded to any. */
  respondedAtMs = Number.NEGATIVE_INFINITY
  #freeSlots: number
  #isAdmitting = false
  /** Oldest first. */
  readonly #waiting = new Set<QueuedRequest>()

  /** A request needs one of the slots to be sent. */
  constructor(slots = Number.POSITIVE_INFINITY) {
    this.#freeSlots = slots
  }

  /** Calls onSlot() now or later. */
  enter(request: QueuedRequest): void {
    if (this.#freeSlots === 0 || this.#waiting.size > 0) this.#waiting.add(request)
    else {
      this.#freeSlots--
      request.onSlot()
    }
  }

  /** Call it once after enter(), whether or not the request has got a slot. */
  leave(request: QueuedRequest): void {
    if (this.#waiting.size > 0 && this.#waiting.delete(request)) return
    this.#freeSlots++
    // A request that fails at once leaves within onSlot(). Recursion through a long queue would overflow the stack.
    if (this.#waiting.size === 0 || this.#isAdmitting) return
    this.#isAdmitting = true
    try {
      for (const next of this.#waiting) {
        if (this.#freeSlots === 0) break
        this.#waiting.delete(next)
        this.#freeSlots--
        next.onSlot()
      }
    } finally {
      this.#isAdmitting = false
    }
  }

  /** Whether the node has many requests, and has served another one within this time. */
  isBusy(withinMs: number): boolean {
    return this.requests >= busyRequestsMin && performance.now() - this.heardAtMs < withinMs
  }
}
