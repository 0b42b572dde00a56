// A store cannot see that its disk went back to a snapshot; only a replicator can. So after a start, reads wait for its verdict.

export class FirstVerdict {
  /** Undefined if reads need not wait. Never rejects. */
  awaited: Promise<void> | undefined
  #endWait: (() => void) | undefined

  /** Without a replicator, the store serves after `waitMs`. */
  expect(waitMs: number): void {
    this.end()
    this.awaited = new Promise((resolve) => {
      const timer = setTimeout(() => this.end(), waitMs).unref()
      this.#endWait = () => {
        clearTimeout(timer)
        resolve()
      }
    })
  }

  end(): void {
    this.awaited = undefined
    this.#endWait?.()
  }
}
