// The memory budget for downloads, separate from that for uploads. A slow client cannot starve the others: data that does not fit is
// dropped while its client reads, and is read from disk again.
import { MemoryBudget } from './incoming/memory-budget.js'
import { chunkBytes, wholeChecksumBytesMax } from '../volume/needle-format.js'

/**
 * The share of the memory for disk reads in flight. It is never held while waiting for a client. Four chunks keep all threads busy.
 * With more, new connections would have to wait for them.
 */
const readingBytesMax = 1024 * 1024

/** For the response head and the needle's prefix. */
const roomBytes = 48 * 1024

/**
 * The buffers of large reads are reused: allocating one would cost as much as reading and sending the data. A buffer is for one chunk,
 * or for all data of a blob that has no chunks. At most `freeMax` of each kind are pooled.
 */
const kinds = [
  { bytes: roomBytes + chunkBytes, freeMax: 32 },
  { bytes: roomBytes + wholeChecksumBytesMax, freeMax: 4 },
].map((kind) => ({ ...kind, free: [] as Buffer[] }))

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

  /** Reads `bytes` when there is memory for them. Throws STORE_BUSY if thousands of reads are already waiting. */
  async reading<T>(bytes: number, read: () => Promise<T>): Promise<T> {
    if (!this.#reading.tryTake(bytes)) await this.#reading.take(bytes)
    try {
      return await read()
    } finally {
      this.#reading.release(bytes)
    }
  }

  /** Whether `bytes` may stay in memory until their client has received them. If so, the caller frees them with release(). */
  tryHold(bytes: number): boolean {
    return this.#held.tryTake(bytes)
  }

  release(bytes: number): void {
    this.#held.release(bytes)
  }

  /**
   * Lends memory for one chunk, or for a blob that has no chunks, and for the response head before it. Returns undefined if too many
   * responses are waiting for their clients.
   */
  tryLend(dataBytes: number): Buffer | undefined {
    const buffer = acquireReadBuffer(dataBytes)
    if (this.#held.tryTake(buffer.length)) return buffer
    releaseReadBuffer(buffer)
    return undefined
  }

  /** The next download overwrites the buffer, so the kernel must have accepted everything that was sent from it. */
  takeBack(lent: Buffer): void {
    this.#held.release(lent.length)
    releaseReadBuffer(lent)
  }
}

/** Returns a buffer with room for `dataBytes`, which are one chunk or a blob without chunks, and for what comes before them. */
function acquireReadBuffer(dataBytes: number): Buffer {
  const kind = kinds.find(({ bytes }) => dataBytes + roomBytes <= bytes)
  if (kind === undefined) throw new RangeError(`${dataBytes} bytes exceed the limit for a single read`)
  return kind.free.pop() ?? Buffer.allocUnsafeSlow(kind.bytes)
}

/** The buffer must not be read or written afterwards, not even by the kernel. */
function releaseReadBuffer(buffer: Buffer): void {
  const kind = kinds.find(({ bytes }) => bytes === buffer.length)
  if (kind !== undefined && kind.free.length < kind.freeMax) kind.free.push(buffer)
}
