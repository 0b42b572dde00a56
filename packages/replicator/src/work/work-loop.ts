// Keeps all slots busy. Each task is claimed, run and settled.
import type { Claim } from '@backpack/cluster-model'
import { setMaxListeners } from 'node:events'
import type { CircuitBreakers } from '../circuit-breakers.js'
import { messageOf } from '@backpack/protocol'
import { runTask } from '../copy/run-task.js'
import { failed, type TaskResult } from '../copy/task-result.js'
import type { CopyContext } from '../copy/copy-context.js'
import { Claimer } from './claimer.js'
import { giveBack, settleTask, type SettleContext } from './settle-task.js'
import { roomFor } from './task-room.js'

/** How often a lease is prolonged within its time. */
const renewalsPerLease = 3

export interface WorkContext extends SettleContext {
  readonly copy: CopyContext
  readonly concurrency: number
  readonly leaseMs: number
}

interface InFlight {
  readonly claim: Claim
  readonly ended: Promise<void>
}

export class WorkLoop {
  readonly #parts: WorkContext
  readonly #breakers: CircuitBreakers
  readonly #claimer: Claimer
  readonly #underWay = new Map<string, InFlight>()
  /** The ids of tasks that have run, while their result is being reported to the queue. */
  readonly #settling = new Set<string>()
  readonly #abort = new AbortController()
  readonly #renewals: NodeJS.Timeout
  readonly #running: Promise<void>
  readonly #endListening: (() => void) | undefined
  #closing = false
  /** Whether a task came since the last claim. */
  #isTold = false
  #wake: () => void = () => undefined

  /** Starts at once. */
  constructor(parts: WorkContext) {
    this.#parts = parts
    this.#breakers = parts.copy.breakers
    // Every request under way adds a listener.
    setMaxListeners(0, this.#abort.signal)
    this.#claimer = new Claimer(parts.queue, parts.copy)
    this.#renewals = setInterval(() => void this.#renew(), parts.leaseMs / renewalsPerLease)
    this.#endListening = parts.queue.onTask?.(() => {
      this.#isTold = true
      this.#wake()
    })
    this.#running = this.#run()
  }

  /** How many tasks are under way. */
  get size(): number {
    return this.#underWay.size
  }

  get queueAnswers(): boolean {
    return this.#claimer.queueAnswers
  }

  /** Takes no more tasks. Lets those under way end for `withinMs`, and gives the rest back. */
  async close(withinMs: number): Promise<void> {
    this.#closing = true
    this.#endListening?.()
    this.#wake()
    await this.#running
    const timer = setTimeout(() => this.#abort.abort(new Error('The replicator is closing')), withinMs)
    await Promise.all([...this.#underWay.values()].map(({ ended }) => ended))
    clearTimeout(timer)
    clearInterval(this.#renewals)
  }

  async #run(): Promise<void> {
    const { concurrency, leaseMs, copy } = this.#parts
    while (!this.#closing) {
      const underWay = [...this.#underWay.values()].map(({ claim }) => claim.task.to)
      const room = roomFor({ concurrency, underWay, away: this.#breakers.ids() })
      if (room.limit === 0) {
        await this.#pause(leaseMs)
        continue
      }
      this.#isTold = false
      const { claims, waitMs } = await this.#claimer.claim({ ...room, leaseMs })
      if (this.#closing) await this.#giveBack(claims)
      else for (const claim of claims) this.#start(claim)
      // Nothing tells that tasks are due again because their node is back.
      const pauseMs = this.#breakers.ids().length > 0 ? Math.min(waitMs, copy.limits.pollMsMax) : waitMs
      if (pauseMs > 0 && !this.#closing && !this.#isTold) await this.#pause(pauseMs)
    }
  }

  async #giveBack(claims: readonly Claim[]): Promise<void> {
    const { queue, log } = this.#parts
    try {
      for (const claim of claims) if (!this.#underWay.has(claim.id)) await giveBack(queue, claim)
    } catch (error) {
      log.warn({ err: error }, 'tasks were not given back; they are due when their leases end')
    }
  }

  /** Waits until a task comes or ends, at most `waitMs`. */
  #pause(waitMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, waitMs)
      this.#wake = () => {
        clearTimeout(timer)
        resolve()
      }
    })
  }

  #start(claim: Claim): void {
    const previous = this.#underWay.get(claim.id)
    // A pause of its target may have given back a task that is still running here. Its result settles this claim too.
    if (previous !== undefined && !this.#settling.has(claim.id)) return
    // A failed task can be due again before the queue has confirmed the failure. Then this claim is its next attempt.
    const work = previous === undefined ? this.#work(claim) : previous.ended.then(() => this.#work(claim))
    const ended = work.finally(() => {
      if (this.#underWay.get(claim.id)?.claim === claim) this.#underWay.delete(claim.id)
      this.#wake()
    })
    this.#underWay.set(claim.id, { claim, ended })
  }

  /** Never rejects. */
  async #work(claim: Claim): Promise<void> {
    const { queue, counters, log } = this.#parts
    const startedAtMs = performance.now()
    try {
      const result = await this.#runTask(claim)
      this.#settling.add(claim.id)
      if (result === undefined) return await giveBack(queue, claim)
      await settleTask(this.#parts, claim, result)
      if (result.outcome === 'done') counters.onDone((performance.now() - startedAtMs) / 1_000)
    } catch (error) {
      log.warn({ err: error, path: claim.task.path }, 'the queue was not told how a task ended')
    } finally {
      this.#settling.delete(claim.id)
    }
  }

  /** Undefined when close() ended it early. */
  async #runTask(claim: Claim): Promise<TaskResult | undefined> {
    const { copy, log } = this.#parts
    try {
      return await runTask(copy, { ...claim, isHint: true }, this.#abort.signal)
    } catch (error) {
      if (this.#abort.signal.aborted) return undefined
      log.error({ err: error, task: claim.task }, 'a task met a fault')
      return failed(`A fault of the replicator: ${messageOf(error)}`, copy.limits.attemptsMax)
    }
  }

  async #renew(): Promise<void> {
    const { queue, leaseMs, log } = this.#parts
    const ids = [...this.#underWay.keys()]
    if (ids.length === 0) return
    try {
      await queue.renew(ids, leaseMs)
    } catch (error) {
      log.warn({ err: error }, 'leases were not prolonged')
    }
  }
}
