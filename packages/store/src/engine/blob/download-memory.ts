// The memory of downloads, apart from that of uploads. No client can keep it from the others by reading slowly: what does not fit
// is dropped while its client reads, and is read from the disk again.
import { MemoryBudget } from './incoming/memory-budget.js'
import { giveBackReadBuffer, takeReadBuffer } from './read-buffers.js'

/**
 * The part of the memory for what is being read from the disk. It never waits for a client. Four chunks keep all threads
 * busy. With more, new connections would wait for them.
 */
const readingBytesMax = 1024 * 1024

export class DownloadMemory {
  readonly #reading: MemoryBudget
  readonly #held: MemoryBudget

  constructor(bytesMax: number) {
    this.#reading = new MemoryBudget({ bytesMax: readingBytesMax })
    this.#held = new MemoryBudget({ bytesMax: bytesMax - readingBytesMax })
  }

  get usedBytes(): number {
    return this.#reading.usedBytes + this.#held.usedBytes
  }

  /** Reads `bytes` when there is memory for them. Throws STORE_BUSY if thousands of reads wait already. */
  async reading<T>(bytes: number, read: () => Promise<T>): Promise<T> {
    if (!this.#reading.tryTake(bytes)) await this.#reading.take(bytes)
    try {
      return await read()
    } finally {
      this.#reading.release(bytes)
    }
  }

  /** Whether `bytes` may stay in memory until their client has taken them. If so, the caller gives them back with release(). */
  tryHold(bytes: number): boolean {
    return this.#held.tryTake(bytes)
  }

  release(bytes: number): void {
    this.#held.release(bytes)
  }

  /**
   * Lends memory for one chunk, or for a blob that has no chunks, and for an answer's head before it. Returns undefined if too many
   * answers wait for their clients.
   */
  tryLend(dataBytes: number): Buffer | undefined {
    const buffer = takeReadBuffer(dataBytes)
    if (this.#held.tryTake(buffer.length)) return buffer
    giveBackReadBuffer(buffer)
    return undefined
  }

  /** The next download overwrites the memory. So the kernel must have taken all that was sent from it. */
  takeBack(lent: Buffer): void {
    this.#held.release(lent.length)
    giveBackReadBuffer(lent)
  }
}
