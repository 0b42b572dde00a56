// Pools the memory of uploads, batches and responses for reuse. If each took new memory, the garbage collector would cost more than
// everything else that happens to the bytes. A pool that is not used for some seconds lets go of its memory.

/** Short, so that the buffers are garbage when V8 next shrinks an idle heap. */
const idleMs = 3_000

/** For the memory of the pools with `isReadOnly`: how many readers tryBorrow() has let in. */
const borrowers = new WeakMap<ArrayBufferLike, number>()

export interface ReusedBuffersOptions {
  /** Whether a buffer stays unchanged from when it is passed on until it is given back. Others may then borrow it. Default: no. */
  readonly isReadOnly?: boolean
  /** At most this much memory is pooled, */
  readonly freeBytesMax?: number
  /** in at most this many buffers of each size. */
  readonly freeMax?: number
}

export class ReusedBuffers {
  readonly #freeBytesMax: number
  readonly #freeMax: number
  readonly #isReadOnly: boolean
  /** By the logarithm of their size. */
  readonly #free = Array.from({ length: 32 }, (): ArrayBufferLike[] => [])
  #freeBytes = 0
  #wasUsed = false
  #timer: NodeJS.Timeout | undefined

  /** The defaults are for batches of some megabytes. */
  constructor({
    freeBytesMax = 32 * 1024 * 1024,
    freeMax = 4,
    isReadOnly = false,
  }: ReusedBuffersOptions = {}) {
    this.#freeBytesMax = freeBytesMax
    this.#freeMax = freeMax
    this.#isReadOnly = isReadOnly
  }

  /** Returns a buffer of this size, with old bytes. No other buffer shares its memory. */
  take(bytes: number): Buffer {
    const size = sizeLogOf(bytes)
    const memory = this.#free[size]?.pop()
    if (memory !== undefined) this.#freeBytes -= memory.byteLength
    const buffer = Buffer.from(memory ?? Buffer.allocUnsafeSlow(2 ** size).buffer, 0, bytes)
    if (this.#isReadOnly && memory === undefined) borrowers.set(buffer.buffer, 0)
    return buffer
  }

  /** Returns the whole underlying memory of this buffer to the pool. It must not be used afterwards. */
  giveBack({ buffer: memory }: Buffer): void {
    const free = this.#free[sizeLogOf(memory.byteLength)]
    if (free === undefined || free.length >= this.#freeMax) return
    if (this.#isReadOnly && borrowers.get(memory) !== 0) return
    if (this.#freeBytes + memory.byteLength > this.#freeBytesMax) return
    free.push(memory)
    this.#freeBytes += memory.byteLength
    this.#wasUsed = true
    this.#timer ??= setInterval(() => this.#emptyIfIdle(), idleMs).unref()
  }

  #emptyIfIdle(): void {
    if (!this.#wasUsed) {
      for (const free of this.#free) free.length = 0
      this.#freeBytes = 0
      clearInterval(this.#timer)
      this.#timer = undefined
    }
    this.#wasUsed = false
  }
}

/**
 * Keeps the memory of `bytes` from being reused, even if its owner gives it back, until the returned function is called, once. Returns
 * undefined unless it is from a pool with `isReadOnly`. The caller must then copy the bytes.
 */
export function tryBorrow({ buffer: memory }: Buffer): (() => void) | undefined {
  const count = borrowers.get(memory)
  if (count === undefined) return undefined
  borrowers.set(memory, count + 1)
  return () => borrowers.set(memory, (borrowers.get(memory) as number) - 1)
}

/** At least 4 KiB. */
function sizeLogOf(bytes: number): number {
  return Math.max(12, 32 - Math.clz32(Math.max(bytes, 1) - 1))
}
