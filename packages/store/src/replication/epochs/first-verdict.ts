// A store cannot detect that its disk was rolled back to a snapshot; only a replicator can. So after a start, reads wait for the
// replicator's verdict.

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
