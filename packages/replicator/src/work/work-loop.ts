// Keeps all slots busy. Each task is claimed, run and settled.
import { type Jobs, type PeriodicJob, ThreadSlices } from '@backpack/system'
import type { Claim } from '@backpack/cluster-model'
import { setMaxListeners } from 'node:events'
import type { CircuitBreakers } from '../circuit-breakers.js'
import { messageOf } from '@backpack/protocol'
import { reportGap } from '../copy/report-gap.js'
import { runTask } from '../copy/run-task.js'
import { failed, type TaskResult } from '../copy/task-result.js'
import type { CopyContext } from '../copy/copy-context.js'
import { Claimer, roomFor } from './claimer.js'
import { giveBack, settleTask, type SettleContext } from './settle-task.js'

/** How often a lease is renewed within its duration. */
const renewalsPerLease = 3

export interface WorkContext extends SettleContext {
  readonly copy: CopyContext
  readonly concurrency: number
  readonly leaseMs: number
  readonly jobs: Jobs
}

interface InFlight {
  readonly claim: Claim
  readonly ended: Promise<void>
}

export class WorkLoop {
  readonly #context: WorkContext
  readonly #breakers: CircuitBreakers
  readonly #claimer: Claimer
  readonly #inFlight = new Map<string, InFlight>()
  /** The ids of tasks that have run, while their result is being reported to the queue. */
  readonly #settling = new Set<string>()
  readonly #abort = new AbortController()
  readonly #renewals: PeriodicJob
  readonly #running: Promise<void>
  readonly #endListening: (() => void) | undefined
  #closing = false
  /** Whether a task was announced since the last claim. */
  #isNotified = false
  #wake: () => void = () => undefined

  /** Starts at once. */
  constructor(context: WorkContext) {
    this.#context = context
    this.#breakers = context.copy.breakers
    // Every request in flight adds a listener.
    setMaxListeners(0, this.#abort.signal)
    this.#claimer = new Claimer(context.queue, context.copy)
    this.#renewals = context.jobs.start({
      name: 'lease-renewal',
      failure: 'leases were not renewed',
      everyMs: context.leaseMs / renewalsPerLease,
      run: () => this.#renew(),
    })
    this.#endListening = context.queue.onTask?.(() => {
      this.#isNotified = true
      this.#wake()
    })
    this.#running = this.#run()
  }

  /** How many tasks are in flight. */
  get size(): number {
    return this.#inFlight.size
  }

  get queueAnswers(): boolean {
    return this.#claimer.queueAnswers
  }

  /** Claims no more tasks. Gives those in flight `withinMs` to finish, and releases the rest. */
  async close(withinMs: number): Promise<void> {
    this.#closing = true
    this.#endListening?.()
    this.#wake()
    await this.#running
    const timer = setTimeout(() => this.#abort.abort(new Error('The replicator is closing')), withinMs)
    await Promise.all([...this.#inFlight.values()].map(({ ended }) => ended))
    clearTimeout(timer)
    await this.#renewals.close()
  }

  async #run(): Promise<void> {
    const { concurrency, leaseMs, copy } = this.#context
    const slices = new ThreadSlices()
    while (!this.#closing) {
      const inFlight = [...this.#inFlight.values()].map(({ claim }) => claim.task.to)
      const room = roomFor({ concurrency, inFlight, unreachable: this.#breakers.ids() })
      if (room.limit === 0) {
        await this.#pause(leaseMs)
        if (slices.isOver) await slices.next()
        continue
      }
      this.#isNotified = false
      const { claims, waitMs } = await this.#claimer.claim({ ...room, leaseMs })
      if (this.#closing) await this.#giveBack(claims)
      else for (const claim of claims) this.#start(claim)
      // There is no notification when tasks are due again because their node has recovered.
      const pauseMs = this.#breakers.ids().length > 0 ? Math.min(waitMs, copy.limits.pollMsMax) : waitMs
      if (pauseMs > 0 && !this.#closing && !this.#isNotified) await this.#pause(pauseMs)
      if (slices.isOver) await slices.next()
    }
  }

  async #giveBack(claims: readonly Claim[]): Promise<void> {
    const { queue, log } = this.#context
    try {
      for (const claim of claims) if (!this.#inFlight.has(claim.id)) await giveBack(queue, claim)
    } catch (error) {
      log.warn({ err: error }, 'tasks were not released; they are retried when their leases expire')
    }
  }

  /** Waits until a task arrives or ends, at most `waitMs`. */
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
    const previous = this.#inFlight.get(claim.id)
    // A pause of its target may have released a task that is still running here. Its result settles this claim too.
    if (previous !== undefined && !this.#settling.has(claim.id)) return
    // A failed task can be due again before the queue has confirmed the failure. Then this claim is its next attempt.
    const work = previous === undefined ? this.#work(claim) : previous.ended.then(() => this.#work(claim))
    const ended = work.finally(() => {
      if (this.#inFlight.get(claim.id)?.claim === claim) this.#inFlight.delete(claim.id)
      this.#wake()
    })
    this.#inFlight.set(claim.id, { claim, ended })
  }

  /** Never rejects. */
  async #work(claim: Claim): Promise<void> {
    const { queue, counters, log } = this.#context
    const startedAtMs = performance.now()
    try {
      const result = await this.#runTask(claim)
      this.#settling.add(claim.id)
      if (result === undefined) return await giveBack(queue, claim)
      await settleTask(this.#context, claim, result)
      if (result.outcome === 'done') counters.onDone((performance.now() - startedAtMs) / 1_000)
    } catch (error) {
      log.warn(
        { err: error, path: claim.task.path },
        'the result of a task could not be written to the queue',
      )
    } finally {
      this.#settling.delete(claim.id)
    }
  }

  /** Undefined when close() ended it early. */
  async #runTask(claim: Claim): Promise<TaskResult | undefined> {
    const { copy, log } = this.#context
    try {
      const result = await runTask(copy, { ...claim, isHint: true }, this.#abort.signal)
      return await reportGap(copy, claim, result, this.#abort.signal)
    } catch (error) {
      if (this.#abort.signal.aborted) return undefined
      log.error({ err: error, task: claim.task }, 'a task failed with an internal error')
      return failed(`Internal error of the replicator: ${messageOf(error)}`, copy.limits.attemptsMax)
    }
  }

  async #renew(): Promise<void> {
    const { queue, leaseMs } = this.#context
    if (this.#inFlight.size > 0) await queue.renew([...this.#inFlight.keys()], leaseMs)
  }
}
