import type { ReplicationQueue } from '@backpack/cluster-model'
import { sleep } from '@backpack/system'

interface Waiting<Item> {
  readonly tasks: readonly Item[]
  resolve(): void
  reject(error: unknown): void
}

/** Pushes the tasks of several uploads to the queue in batches. While one push is in flight, the next tasks are collected. */
export class TaskBatches<Item> {
  readonly #queue: Pick<ReplicationQueue<Item>, 'push'>
  readonly #pushesPerBatchMax: number
  readonly #gatherMs: number
  /** Whether the last batch had company. A single writer never waits. */
  #isBusy = false
  #waiting: Waiting<Item>[] = []
  #pushing = false

  /** Under load, a batch waits `gatherMs` for further tasks. */
  constructor(queue: Pick<ReplicationQueue<Item>, 'push'>, pushesPerBatchMax: number, gatherMs = 0) {
    this.#gatherMs = gatherMs
    this.#queue = queue
    this.#pushesPerBatchMax = pushesPerBatchMax
  }

  /** Like ReplicationQueue.push(). */
  push(tasks: readonly Item[]): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ tasks, resolve, reject })
      if (!this.#pushing) void this.#pushAll()
    })
  }

  async #pushAll(): Promise<void> {
    this.#pushing = true
    while (this.#waiting.length > 0) {
      if (this.#isBusy && this.#gatherMs > 0) await sleep(this.#gatherMs)
      const batch = this.#waiting.slice(0, this.#pushesPerBatchMax)
      this.#waiting = this.#waiting.slice(batch.length)
      try {
        await this.#queue.push(batch.flatMap(({ tasks }) => tasks))
        for (const { resolve } of batch) resolve()
      } catch (error) {
        for (const { reject } of batch) reject(error)
      }
      this.#isBusy = batch.length + this.#waiting.length > 2
    }
    this.#pushing = false
  }
}
