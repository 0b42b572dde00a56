// Allows only one scan of the index logs at a time. Two at once would each take as long as both together.
import { StoreError } from '../../errors.js'

const waitingMax = 16

export class ScanTurn {
  readonly #waitMsMax: number
  readonly #waiting: (() => void)[] = []
  #taken = false

  constructor({ waitMsMax }: { waitMsMax: number }) {
    this.#waitMsMax = waitMsMax
  }

  /** Waits for its turn. Throws STORE_BUSY if the wait or the queue gets too long. The caller ends the turn with release(). */
  async take(): Promise<void> {
    if (!this.#taken) {
      this.#taken = true
      return
    }
    if (this.#waiting.length >= waitingMax) throw busy()
    await new Promise<void>((resolve, reject) => {
      const wake = () => {
        clearTimeout(timer)
        resolve()
      }
      const timer = setTimeout(() => {
        this.#waiting.splice(this.#waiting.indexOf(wake), 1)
        reject(busy())
      }, this.#waitMsMax)
      this.#waiting.push(wake)
    })
  }

  /** Like take(), for a scan that has already begun. It waits as long as it takes. */
  async takeAgain(): Promise<void> {
    if (this.#taken) await new Promise<void>((resolve) => this.#waiting.push(resolve))
    this.#taken = true
  }

  release(): void {
    const next = this.#waiting.shift()
    if (next === undefined) this.#taken = false
    else next()
  }
}

function busy(): StoreError {
  return new StoreError('STORE_BUSY', 'Another digest is being made')
}
