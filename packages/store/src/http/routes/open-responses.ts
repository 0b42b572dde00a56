// Limits the responses that hold memory until they are read. A slow reader cannot block others: it is evicted to make room for them.
import type { ServerResponse } from 'node:http'
import { StoreError } from '../../errors.js'

export class OpenResponses {
  readonly #responsesMax: number
  /** In the order in which they began. */
  readonly #open = new Set<ServerResponse>()

  constructor(responsesMax: number) {
    this.#responsesMax = responsesMax
  }

  /**
   * Counts a response until it is closed. Beyond the maximum, the oldest that waits for its client is aborted. Throws STORE_BUSY if
   * none does.
   */
  add(response: ServerResponse): void {
    if (this.#open.size >= this.#responsesMax) {
      const slow = [...this.#open].find(({ writableLength }) => writableLength > 0)
      if (slow === undefined) throw new StoreError('STORE_BUSY', 'Too many digests are being read')
      this.#open.delete(slow)
      slow.destroy()
    }
    this.#open.add(response)
    response.once('close', () => this.#open.delete(response))
  }
}
