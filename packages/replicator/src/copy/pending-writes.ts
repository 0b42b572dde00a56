// Bounds the writes that a repair has in flight at one target. With many of them, the source need not wait for the target's syncs. A
// slow target or network gets few, because its requests would otherwise miss their deadlines.

/** Each holds up to 4 MiB. */
const atOnce = { min: 3, max: 12 }
/** A faster write raises the limit by one, and a slower one lowers it. */
const promptMs = 500

/** For one caller. */
export class PendingWrites {
  /** They never reject. */
  readonly #pending = new Set<Promise<void>>()
  #limit = atOnce.min
  #failure: { readonly error: unknown } | undefined

  add(write: Promise<void>): void {
    const startedAtMs = performance.now()
    const pending: Promise<void> = write
      .catch((error: unknown) => void (this.#failure ??= { error }))
      .finally(() => {
        this.#pending.delete(pending)
        const step = performance.now() - startedAtMs < promptMs ? 1 : -1
        this.#limit = Math.min(atOnce.max, Math.max(atOnce.min, this.#limit + step))
      })
    this.#pending.add(pending)
  }

  /** Waits until another write may begin. Throws the first error of a write. */
  async untilRoom(): Promise<void> {
    while (this.#pending.size >= this.#limit) await Promise.race(this.#pending)
    if (this.#failure !== undefined) throw this.#failure.error
  }

  /** Waits for all writes. Throws like untilRoom(). */
  async drain(): Promise<void> {
    await Promise.all(this.#pending)
    await this.untilRoom()
  }
}
