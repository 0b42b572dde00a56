// Divides a limited resource, such as upload slots, among clients. A global limit would let one client block the others, and a
// per-client limit would reject a proxy or an application server that is the only client.

export interface ShareLimits {
  /** One client may hold all of this while no other client needs it. */
  readonly max: number
  /** Spare capacity above the limit, for clients that hold little, as a fraction of `max`. */
  readonly spareRatio: number
}

interface Waiter {
  readonly amount: number
  readonly settle: (isTaken: boolean) => void
}

export class FairShares {
  #max = 0
  #spareMax = 0
  readonly #held = new Map<string, number>()
  /** By client, each in order of arrival. The client to be served next comes first. */
  readonly #waiting = new Map<string, Set<Waiter>>()
  #total = 0

  constructor(limits: ShareLimits) {
    this.resize(limits)
  }

  /** Clients keep what they hold, even beyond the new limits. */
  resize({ max, spareRatio }: ShareLimits): void {
    this.#max = max
    this.#spareMax = spareRatio === 0 ? 0 : Math.ceil(max * spareRatio)
  }

  get total(): number {
    return this.#total
  }

  /**
   * Returns false if nothing is available to this client now. Otherwise give() must follow. Beyond `max`, a client may hold at most
   * half of what is free, so that some is left for the next client. A client that holds more gets nothing until others have released
   * theirs. With `contended` this also applies below `max`: another client is waiting.
   */
  take(client: string, amount = 1, contended = false): boolean {
    const held = this.#held.get(client) ?? 0
    if (contended || this.#total + amount > this.#max) {
      const free = this.#max + this.#spareMax - this.#total
      if (held + amount > Math.ceil(free / 2)) return false
    }
    this.#held.set(client, held + amount)
    this.#total += amount
    return true
  }

  /**
   * Like take(), but waits for at most `waitMs`. Waiting clients take turns. The caller bounds how many wait, usually by its limit on
   * connections.
   */
  takeInTurn(
    client: string,
    { amount = 1, waitMs }: { amount?: number; waitMs: number },
  ): true | Promise<boolean> {
    if (!this.#waiting.has(client) && this.take(client, amount)) return true
    const own = this.#waiting.get(client) ?? new Set()
    this.#waiting.set(client, own)
    return new Promise((resolve) => {
      const settle = (isTaken: boolean) => {
        clearTimeout(timer)
        own.delete(waiter)
        if (own.size === 0) this.#waiting.delete(client)
        resolve(isTaken)
      }
      const waiter = { amount, settle }
      const timer = setTimeout(
        () => {
          settle(false)
          this.#wake()
        },
        Math.max(0, waitMs),
      )
      own.add(waiter)
    })
  }

  give(client: string, amount = 1): void {
    this.#total -= amount
    const left = (this.#held.get(client) ?? 0) - amount
    if (left > 0) this.#held.set(client, left)
    else this.#held.delete(client)
    if (this.#waiting.size > 0) this.#wake()
  }

  /** A client that is served moves to the end, so the loop comes to it again. */
  #wake(): void {
    for (const [client, own] of this.#waiting) {
      const [first] = own
      if (first !== undefined && this.take(client, first.amount)) {
        this.#waiting.delete(client)
        this.#waiting.set(client, own)
        first.settle(true)
      }
      // If a client that holds nothing must wait, so must those after it.
      else if (!this.#held.has(client)) return
    }
  }
}
