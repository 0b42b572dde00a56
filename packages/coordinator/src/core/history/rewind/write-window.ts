/**
 * Concurrent writes share their requests to the stores, their syncs and their changes of the configuration file. The reads of clients wait
 * behind them, so a higher limit speeds up the rewind at the cost of those reads.
 */
const writesMax = 256
const bytesMax = 64 * 1024 * 1024
/** A larger object counts as this much, so that a few of them are copied at a time. */
const objectBytesMax = bytesMax / 4

/** Bounds the writes of a rewind that are in flight, by their number and their size. It has one caller, who awaits each call. */
export class WriteWindow {
  #writes = 0
  #bytes = 0
  #failure: { readonly error: unknown } | undefined
  #onEnd: (() => void) | undefined

  /** Resolves when `write` has begun. Once a write has failed, it throws that error instead. */
  async begin(sizeBytes: number, write: () => Promise<void>): Promise<void> {
    const bytes = Math.min(sizeBytes, objectBytesMax)
    // Writes that begin one by one would each have requests of their own.
    const limit = this.#writes === writesMax ? writesMax / 2 : writesMax
    while (this.#writes > limit || this.#bytes + bytes > bytesMax) await this.#nextEnd()
    if (this.#failure !== undefined) throw this.#failure.error
    this.#writes++
    this.#bytes += bytes
    void write()
      .catch((error: unknown) => (this.#failure ??= { error }))
      .then(() => {
        this.#writes--
        this.#bytes -= bytes
        this.#onEnd?.()
      })
  }

  /** Waits until all writes have ended, and then throws the first error. */
  async drain(): Promise<void> {
    while (this.#writes > 0) await this.#nextEnd()
    if (this.#failure !== undefined) throw this.#failure.error
  }

  #nextEnd(): Promise<void> {
    return new Promise((resolve) => (this.#onEnd = resolve))
  }
}
