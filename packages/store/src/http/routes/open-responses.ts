// Limits the answers that hold memory until they are read. A slow reader cannot keep others from theirs: it makes room for them.
import type { ServerResponse } from 'node:http'
import { StoreError } from '../../errors.js'

export class OpenResponses {
  readonly #answersMax: number
  /** In the order in which they began. */
  readonly #open = new Set<ServerResponse>()

  constructor(answersMax: number) {
    this.#answersMax = answersMax
  }

  /**
   * Counts an answer until it is closed. Beyond the maximum, the oldest that waits for its client is ended. Throws STORE_BUSY if
   * none does.
   */
  add(response: ServerResponse): void {
    if (this.#open.size >= this.#answersMax) {
      const slow = [...this.#open].find(({ writableLength }) => writableLength > 0)
      if (slow === undefined) throw new StoreError('STORE_BUSY', 'Too many digests are being read')
      this.#open.delete(slow)
      slow.destroy()
    }
    this.#open.add(response)
    response.once('close', () => this.#open.delete(response))
  }
}
