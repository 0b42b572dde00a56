import type { ClusterWatch } from '@backpack/cluster-model'
import type { RedisAccessArguments } from '@backpack/command-line'
import { openQueueAccess, type QueueAccess } from './queue-access.js'

/** Opens the queue at the first call, or at a later one if that failed. */
export class LazyQueue {
  readonly #watch: ClusterWatch
  readonly #access: RedisAccessArguments
  #opened: QueueAccess | undefined

  constructor(watch: ClusterWatch, access: RedisAccessArguments) {
    this.#watch = watch
    this.#access = access
  }

  async open(): Promise<QueueAccess> {
    this.#opened ??= await openQueueAccess(this.#watch, this.#access)
    return this.#opened
  }

  async close(): Promise<void> {
    await this.#opened?.close()
  }
}
