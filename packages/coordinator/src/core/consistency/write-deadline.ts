// A write or delete is carried out only while somebody waits for it. Otherwise it could replace what its client has written since.
// See docs/design/protocol.md#deadlines-and-fences.
//
// Every writer must choose its version first, then call check(), and then send. In the opposite order:
//
//   C1       finds that its client is still waiting for x=1, and is paused
//   client   gives up, and writes x=2 through C2 as v6
//   C1       resumes, chooses v8, and replaces x=2
//
// In the right order, a pause before the check fails it, and a pause after it leaves C1 with a version below v6.
import type { Requester } from '@backpack/http-server'
import { ClusterError } from '@backpack/protocol'
import { deadlineExceeded, type WriteFence } from '@backpack/store-client'
import { SuspendedTime } from '@backpack/system'
import type { CoordinatorLimits } from '../limits.js'
import type { WritePlan } from './conditional-write.js'

/** The caller's last check before a delete is sent, after its version is chosen. It rejects to drop the delete. */
export type BeforeSend = () => Promise<void>

/** `sinceMs` counts only with `recheck`. */
export type Assumptions = Pick<WriteFence, 'expected' | 'sinceMs' | 'recheck'>

export class WriteDeadline {
  #started: { readonly deadlineMs: number; readonly suspended: SuspendedTime } | undefined
  readonly #limits: CoordinatorLimits
  readonly #requester: Requester | undefined

  /** Calls of the library and background jobs have no `requester`. */
  constructor(limits: CoordinatorLimits, requester?: Requester) {
    this.#limits = limits
    this.#requester = requester
  }

  /** On the clock of performance.now(), so it moves back when the machine was suspended. Undefined while the body is arriving. */
  get deadlineMs(): number | undefined {
    return this.#started && this.#started.deadlineMs - this.#started.suspended.totalMs
  }

  fenceWith(assumed: Assumptions): WriteFence {
    return new FollowingFence(this, assumed)
  }

  /**
   * Call it when the request has arrived whole, so that a slow client does not use up the time. A larger write gets longer: by default,
   * one of 100 MiB has 30 s + 100 s. Only the first call counts.
   */
  start(sizeBytes = 0): this {
    const { writeMs, writeBytesPerSecondMin } = this.#limits
    this.#started ??= {
      suspended: new SuspendedTime(),
      deadlineMs: performance.now() + writeMs + (1000 * sizeBytes) / writeBytesPerSecondMin,
    }
    return this
  }

  /** Call it after choosing a version, and before sending it. Passes until start() is called. Rejects with DEADLINE_EXCEEDED. */
  async check(): Promise<void> {
    const { deadlineMs } = this
    if (deadlineMs === undefined) return
    if (performance.now() >= deadlineMs) throw deadlineExceeded()
    await requireWaiting(this.#requester)
  }

  /** False if the client has lost the right to this write. check() then throws the reason. */
  readonly isAuthorized = (): boolean => {
    try {
      this.#requester?.authorize?.()
      return true
    } catch {
      return false
    }
  }

  /** Like check(), for a version that no node has been sent yet. If it fails, a conditional write with this `plan` removes its intent. */
  async checkUnsent(plan: WritePlan | undefined, beforeSend?: BeforeSend): Promise<void> {
    try {
      await this.check()
      if (beforeSend !== undefined) await beforeSend()
    } catch (error) {
      plan?.noteUnsent()
      throw error
    }
  }
}

/** It follows later changes of the deadline: an early upload is sent before its deadline starts. */
class FollowingFence implements WriteFence {
  readonly expected: Assumptions['expected']
  readonly sinceMs: Assumptions['sinceMs']
  readonly recheck: Assumptions['recheck']
  readonly #deadline: WriteDeadline

  constructor(deadline: WriteDeadline, { expected, sinceMs, recheck }: Assumptions) {
    this.expected = expected
    this.sinceMs = recheck && sinceMs
    this.recheck = recheck
    this.#deadline = deadline
  }

  get deadlineMs(): number | undefined {
    return this.#deadline.deadlineMs
  }
}

/** Rejects with DEADLINE_EXCEEDED if the client has given up, and with the adapter's error if it has lost its right. */
export async function requireWaiting(requester: Requester | undefined): Promise<void> {
  if ((await requester?.hasLeft()) !== true) return requester?.authorize?.()
  throw new ClusterError(
    'DEADLINE_EXCEEDED',
    'The client closed its connection while the request was waiting',
    { isAbandoned: true },
  )
}
