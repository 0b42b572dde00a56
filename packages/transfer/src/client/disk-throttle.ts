// The way through the thread pool costs several times as much as a call that the system answers from memory. But only the pool can wait
// for a slow disk or a server with many calls at once. So calls block as long as they turn out to be quick.

const quickMsMax = 0.5
/** After a slow call, so many go through the pool. After so many quick ones a single one does, so that other work gets its turn. */
const callsInRow = 64

export class DiskThrottle {
  readonly #nowMs: () => number
  #pooledLeft = 0
  #quick = 0

  constructor(nowMs = () => performance.now()) {
    this.#nowMs = nowMs
  }

  /** Returns undefined without making the call if the caller is to use the pool. */
  ifQuick<Result>(blocking: () => Result): Result | undefined {
    if (this.#pooledLeft > 0) {
      this.#pooledLeft--
      return undefined
    }
    const startMs = this.#nowMs()
    try {
      return blocking()
    } finally {
      if (this.#nowMs() - startMs > quickMsMax) this.#pooledLeft = callsInRow
      else if (++this.#quick % callsInRow === 0) this.#pooledLeft = 1
    }
  }
}
