// Limits how many blobs are in flight at once, and how much memory they need together.

/** The limit on the total size of small blobs. Larger ones do not count, because there are few of them. */
const smallBytesMax = 8 * 1024 * 1024

export class InFlight {
  readonly #inFlightMax: number
  readonly #smallInFlightMax: () => number
  readonly #all = new Set<Promise<void>>()
  #bytes = 0
  #onEnded: () => void = () => undefined

  /** `atOnceMax` blobs of any size may be in flight, and `smallAtOnceMax` as long as their total size is small. */
  constructor(atOnceMax: number, smallAtOnceMax: () => number) {
    this.#inFlightMax = atOnceMax
    this.#smallInFlightMax = smallAtOnceMax
  }

  /** Resolves when a blob of this size may begin. */
  async roomFor(sizeBytes: number): Promise<void> {
    while (!this.#hasRoom(sizeBytes)) await new Promise<void>((resolve) => (this.#onEnded = resolve))
  }

  #hasRoom(sizeBytes: number): boolean {
    const { size } = this.#all
    if (size < this.#inFlightMax) return true
    return this.#bytes + sizeBytes <= smallBytesMax && size < this.#smallInFlightMax()
  }

  /** `work` must not reject. */
  add(sizeBytes: number, work: Promise<void>): void {
    this.#bytes += sizeBytes
    const ended = work.then(() => {
      this.#bytes -= sizeBytes
      this.#all.delete(ended)
      this.#onEnded()
    })
    this.#all.add(ended)
  }

  async allEnded(): Promise<void> {
    await Promise.all(this.#all)
  }
}
