// An index of one store in its child process, as the store sees it.
import { within } from '@backpack/system'
import type { IndexStatus } from './index-keeper.js'
import type { IndexRequest, IndexResponse, WorkerOrders } from './index-messages.js'
import type { IndexOwner, IndexProcess } from './index-process.js'

const closeMsMax = 10_000

export class IndexWorker {
  readonly #process: IndexProcess
  readonly #indexId: number
  status: IndexStatus = { state: 'making', progress: 0 }

  constructor(indexProcess: IndexProcess, orders: WorkerOrders, owner: IndexOwner) {
    this.#process = indexProcess
    this.#indexId = indexProcess.join(owner)
    // It fails only if the process ends, which the owner learns anyway.
    this.request({ kind: 'open', orders }).catch(() => undefined)
  }

  /** Rejects with the error of the index, or when its process ends. */
  async request(request: IndexRequest): Promise<IndexResponse> {
    const response = await this.#process.request(this.#indexId, request)
    this.status = response.status ?? this.status
    if (response.error !== undefined) throw new Error(response.error)
    return response
  }

  /** When it resolves, nothing touches the index any more. Returns whether the next worker may trust the tables. */
  async close(): Promise<boolean> {
    const closed = this.request({ kind: 'close' }).catch(() => undefined)
    // What is left undone is done after the next start.
    const response = await within(closeMsMax, closed)
    await this.#process.leave(this.#indexId, { isClosed: response !== undefined })
    return response?.isVerified === true
  }
}
