// Limits how many blobs are on their way at once, and how much memory they need together.

/** Small blobs hold this many bytes together. Larger ones do not count, because there are few of them. */
const smallBytesMax = 8 * 1024 * 1024

export class InFlight {
  readonly #atOnceMax: number
  readonly #smallAtOnceMax: () => number
  readonly #all = new Set<Promise<void>>()
  #bytes = 0
  #onEnded: () => void = () => undefined

  /** `atOnceMax` blobs of any size may be on their way, and `smallAtOnceMax` as long as they are small together. */
  constructor(atOnceMax: number, smallAtOnceMax: () => number) {
    this.#atOnceMax = atOnceMax
    this.#smallAtOnceMax = smallAtOnceMax
  }

  /** Resolves when a blob of this size may begin. */
  async roomFor(sizeBytes: number): Promise<void> {
    while (!this.#hasRoom(sizeBytes)) await new Promise<void>((resolve) => (this.#onEnded = resolve))
  }

  #hasRoom(sizeBytes: number): boolean {
    const { size } = this.#all
    if (size < this.#atOnceMax) return true
    return this.#bytes + sizeBytes <= smallBytesMax && size < this.#smallAtOnceMax()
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
