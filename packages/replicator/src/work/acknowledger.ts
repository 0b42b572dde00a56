// Closes tasks in the queue, in batches. Tasks that end while one batch is in flight form the next one.
import type { ReplicationQueue } from '@backpack/cluster-model'

export class Acknowledger {
  readonly #queue: Pick<ReplicationQueue, 'complete'>
  #batch: string[] = []
  #next: Promise<void> | undefined
  #inFlight: Promise<unknown> = Promise.resolve()

  constructor(queue: Pick<ReplicationQueue, 'complete'>) {
    this.#queue = queue
  }

  /** Resolves when the queue has closed the task. Rejects as the queue's complete(). */
  complete(id: string): Promise<void> {
    this.#batch.push(id)
    this.#next ??= this.#flushAfter(this.#inFlight)
    return this.#next
  }

  async #flushAfter(before: Promise<unknown>): Promise<void> {
    await before
    const ids = this.#batch
    this.#batch = []
    this.#next = undefined
    const flush = this.#queue.complete(ids)
    this.#inFlight = flush.catch(() => undefined)
    await flush
  }
}
