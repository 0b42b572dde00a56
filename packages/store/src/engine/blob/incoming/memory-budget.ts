// Limits the memory of bodies that are being transferred, and shares it among the clients.
import { FairShares } from '@backpack/http-server'
import { StoreError } from '../../../errors.js'

const waitingMax = 10_000
/** One client may use the entire upload budget. This additional fraction is reserved for clients that use little. */
const spareUploadRatio = 0.25

interface Waiter {
  readonly bytes: number
  readonly wake: () => void
}

export interface MemoryBudgetOptions {
  readonly bytesMax: number
  /** Default: a caller waits indefinitely. */
  readonly waitMsMax?: number
  /** Extra memory beyond `bytesMax` for clients that hold little, as a fraction of it. Default: none. */
  readonly spareRatio?: number
}

export class MemoryBudget {
  readonly #bytesMax: number
  readonly #waitMsMax: number | undefined
  readonly #shares: FairShares
  /** By client, each in arrival order. */
  readonly #waiting = new Map<string, Set<Waiter>>()
  #waitingCount = 0

  constructor({ bytesMax, waitMsMax, spareRatio = 0 }: MemoryBudgetOptions) {
    this.#bytesMax = bytesMax
    this.#waitMsMax = waitMsMax
    this.#shares = new FairShares({ max: bytesMax, spareRatio })
  }

  get usedBytes(): number {
    return this.#shares.total
  }

  /** Takes `bytes` at once if they are free, and returns false otherwise. The caller frees them with release(). */
  tryTake(bytes: number, client = ''): boolean {
    return !this.#waiting.has(client) && this.#shares.take(client, bytes, this.#waiting.size > 0)
  }

  /** Whether tryTake() would succeed now. */
  isFree(bytes: number, client = ''): boolean {
    if (!this.tryTake(bytes, client)) return false
    this.release(bytes, client)
    return true
  }

  /** Whether half of the budget would still be free afterwards. This is for callers that can also manage with less. */
  isPlenty(bytes: number, client?: string): boolean {
    return 2 * (this.usedBytes + bytes) <= this.#bytesMax && this.isFree(bytes, client)
  }

  /** Takes `bytes`, and waits for them in a queue if necessary. Throws STORE_BUSY if the wait or the queue gets too long. */
  async take(bytes: number, client = ''): Promise<void> {
    if (this.tryTake(bytes, client)) return
    if (this.#waitingCount >= waitingMax)
      throw new StoreError('STORE_BUSY', 'Too many requests are waiting for memory')
    await new Promise<void>((resolve, reject) => {
      const giveUp = () => {
        this.#forget(client, waiter)
        this.#wakeNext()
        reject(new StoreError('STORE_BUSY', `No memory for another body within ${this.#waitMsMax} ms`))
      }
      const timer = this.#waitMsMax === undefined ? undefined : setTimeout(giveUp, this.#waitMsMax)
      const waiter = {
        bytes,
        wake: () => {
          clearTimeout(timer)
          resolve()
        },
      }
      const own = this.#waiting.get(client)
      if (own === undefined) this.#waiting.set(client, new Set([waiter]))
      else own.add(waiter)
      this.#waitingCount++
    })
  }

  release(bytes: number, client = ''): void {
    this.#shares.give(client, bytes)
    this.#wakeNext()
  }

  #wakeNext(): void {
    for (const [client, own] of this.#waiting) {
      for (const waiter of own) {
        if (!this.#shares.take(client, waiter.bytes)) break
        this.#forget(client, waiter)
        waiter.wake()
      }
    }
  }

  #forget(client: string, waiter: Waiter): void {
    const own = this.#waiting.get(client)
    if (own?.delete(waiter) !== true) return
    this.#waitingCount--
    if (own.size === 0) this.#waiting.delete(client)
  }
}

/** For the uploads of a store. */
export function uploadMemory(options: {
  readonly memoryBytesMax: number
  readonly waitMsMax: number
}): MemoryBudget {
  const { memoryBytesMax: bytesMax, waitMsMax } = options
  return new MemoryBudget({ bytesMax, waitMsMax, spareRatio: spareUploadRatio })
}
