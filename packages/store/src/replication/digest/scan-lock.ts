import { StoreError } from '../../errors.js'

const waitingMax = 16

/** Allows only one scan of the index logs at a time. Two at once would each take as long as both together. */
export class ScanLock {
  readonly #waiting: (() => void)[] = []
  #taken = false

  /** Waits for its turn, which the caller ends with release(). Throws STORE_BUSY if the queue is full, and the signal's reason. */
  async take(signal: AbortSignal | undefined): Promise<void> {
    if (this.#waiting.length >= waitingMax)
      throw new StoreError('STORE_BUSY', 'Too many digests are being computed')
    await this.takeAgain(signal)
  }

  /** Like take(), for a scan that has already begun. It is never refused. */
  async takeAgain(signal: AbortSignal | undefined): Promise<void> {
    signal?.throwIfAborted()
    if (!this.#taken) {
      this.#taken = true
      return
    }
    await new Promise<void>((resolve, reject) => {
      const wake = () => {
        signal?.removeEventListener('abort', leave)
        resolve()
      }
      const leave = () => {
        this.#waiting.splice(this.#waiting.indexOf(wake), 1)
        reject(signal?.reason as Error)
      }
      signal?.addEventListener('abort', leave, { once: true })
      this.#waiting.push(wake)
    })
  }

  release(): void {
    const next = this.#waiting.shift()
    if (next === undefined) this.#taken = false
    else next()
  }
}
