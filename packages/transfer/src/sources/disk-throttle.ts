// Going through the thread pool costs several times as much as a call that the operating system serves from memory. But only the pool
// can wait for a slow disk or a server with many concurrent calls. So blocking calls are used as long as they prove to be fast.

const quickMsMax = 0.5
/** After a slow call, this many go through the pool. After this many fast ones a single one does, so that other work can run. */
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
