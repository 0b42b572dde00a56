// A write or delete is carried out only while somebody waits for it. Otherwise it could replace what its client has written since.
import type { Requester as HttpRequester } from '@backpack/http-server'
import { ClusterError } from '@backpack/protocol'
import { deadlineExceeded, type WriteFence } from '@backpack/store-client'
import { SuspendedTime } from '@backpack/system'
import type { CoordinatorLimits } from '../limits.js'
import type { WritePlan } from './write-conflict.js'

/** A client, or a background job that may change its mind. */
export type Requester = Pick<HttpRequester, 'hasLeft'>

export class WriteDeadline {
  #started: { readonly deadlineMs: number; readonly suspended: SuspendedTime } | undefined
  readonly #limits: CoordinatorLimits
  readonly #requester: Requester | undefined

  /** Calls of the library and most background jobs have no `requester`. */
  constructor(limits: CoordinatorLimits, requester?: Requester) {
    this.#limits = limits
    this.#requester = requester
  }

  /** On the clock of performance.now(), so it moves back when the machine was suspended. Undefined while the body is arriving. */
  get deadlineMs(): number | undefined {
    return this.#started && this.#started.deadlineMs - this.#started.suspended.totalMs
  }

  /** The fence follows later changes of the deadline. */
  fenceWith(expected: string | undefined): WriteFence {
    if (expected === undefined) return this
    const read = () => this.deadlineMs
    return {
      expected,
      get deadlineMs() {
        return read()
      },
    }
  }

  /** Call it when the request is complete. Only the first call counts. */
  start(sizeBytes = 0): this {
    const { writeMs, writeBytesPerSecondMin } = this.#limits
    this.#started ??= {
      suspended: new SuspendedTime(),
      deadlineMs: performance.now() + writeMs + (1000 * sizeBytes) / writeBytesPerSecondMin,
    }
    return this
  }

  /**
   * Call it after making a version, and before sending it. If the process stalls later, that version is older than what the client
   * writes next. Rejects with DEADLINE_EXCEEDED.
   */
  async check(): Promise<void> {
    const { deadlineMs } = this
    if (deadlineMs === undefined) return
    if (performance.now() >= deadlineMs) throw deadlineExceeded()
    await requireWaiting(this.#requester)
  }

  /** Like check(), for a version that no node has been sent yet. `plan` is that of a conditional write. */
  async checkUnsent(plan: WritePlan | undefined): Promise<void> {
    try {
      await this.check()
    } catch (error) {
      plan?.noteUnsent()
      throw error
    }
  }
}

/** Rejects with DEADLINE_EXCEEDED if the client has given up. */
export async function requireWaiting(requester: Requester | undefined): Promise<void> {
  if ((await requester?.hasLeft()) !== true) return
  throw new ClusterError(
    'DEADLINE_EXCEEDED',
    'The client closed its connection while the request was waiting',
  )
}
