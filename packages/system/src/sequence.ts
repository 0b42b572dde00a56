/** Runs pieces of work one after the other. A failure reaches only the caller of run(), who also bounds how many may wait. */
export class Sequence {
  #last: Promise<unknown> = Promise.resolve()

  /** Resolves when all work that was added so far has ended. Never rejects. */
  get idle(): Promise<unknown> {
    return this.#last
  }

  run<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#last.then(work)
    this.#last = result.catch(() => undefined)
    return result
  }
}
