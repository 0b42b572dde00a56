// The name index of one store in its child process, as the store sees it.
import { within } from '@backpack/system'
import type { NamesStatus } from './name-keeper.js'
import type { NamesRequest, NamesResponse, WorkerOrders } from './names-messages.js'
import type { IndexOwner, NamesProcess } from './names-process.js'

const closeMsMax = 10_000

export class NamesWorker {
  readonly #process: NamesProcess
  readonly #indexId: number
  status: NamesStatus = { state: 'making', progress: 0 }

  constructor(namesProcess: NamesProcess, orders: WorkerOrders, owner: IndexOwner) {
    this.#process = namesProcess
    this.#indexId = namesProcess.join(owner)
    // It fails only if the process ends, which the owner learns anyway.
    this.request({ kind: 'open', orders }).catch(() => undefined)
  }

  /** Rejects with the error of the index, or when its process ends. */
  async request(request: NamesRequest): Promise<NamesResponse> {
    const response = await this.#process.request(this.#indexId, request)
    this.status = response.status ?? this.status
    if (response.error !== undefined) throw new Error(response.error)
    return response
  }

  /** When it resolves, nothing touches the index any more. */
  async close(): Promise<void> {
    const closed = this.request({ kind: 'close' }).catch(() => undefined)
    // What is left undone is done after the next start.
    const isClosed = (await within(closeMsMax, closed)) !== undefined
    await this.#process.leave(this.#indexId, { isClosed })
  }
}
