// Delivers queued events. Every coordinator that may lead runs one, and the leases of the queue divide the work among them. An event leaves
// the queue only when its receiver has accepted it, or when its target was removed. See docs/design/formats/events.md.
import { type Claim, type EventQueue, type QueuedEvent, treePaths } from '@backpack/cluster-model'
import { ClusterError, erasesWithinMs, messageOf } from '@backpack/protocol'
import { retryAfterMsOf, WebhookConnections, WebhookError } from '@backpack/store-client'
import { backoffMs, type PeriodicJob, within } from '@backpack/system'
import { setMaxListeners } from 'node:events'
import type { BucketWriteContext } from '../bucket/objects/bucket-scope.js'
import { probeEvent, targetsIn } from '../events/event-link.js'
import { startEventErasure } from './erase-events.js'
import { LostEvents } from './lost-events.js'
import { RequestLimit } from './request-limit.js'
import { type EventTarget, readEventTarget, sendEvent } from '../events/send-event.js'

type Setting = ReturnType<typeof targetsIn>[number]

interface Receiver {
  inFlight: number
  /** How many of the requests in flight are for events that have failed before. */
  retries: number
  readonly limit: RequestLimit
  /** Claimed, but beyond the limit. */
  readonly waiting: Claim<QueuedEvent>[]
  /** The number of deliveries that have failed in a row. */
  failures: number
  /** On the clock of performance.now(). */
  restsUntilMs: number
  /** From its Retry-After, on the same clock. */
  retriesAtMs: number
  target?: { readonly revision: number; readonly reading: Promise<EventTarget> } | undefined
}

const pollMs = 1_000
const claimsMax = 16
const treeMsMax = 2_000
/** Leases are renewed at every poll, so this is how long the events of a dead coordinator wait. */
const leaseMs = 15_000
/** Fewer failures in a row may be the fault of single events, and do not hold up the others. */
const failuresBeforeRest = 3
/** A receiver that responds may be rejecting only some events, so the others must get their turn soon. */
const pauseMsMax = { rejecting: 100, unavailable: 1_000, unreachable: 10_000 }
const unavailableCodes = new Set(['HTTP_429', 'HTTP_502', 'HTTP_503', 'HTTP_504'])

export class EventSender {
  readonly #context: BucketWriteContext
  readonly #connections = new WebhookConnections()
  /** By the id of the target. */
  readonly #receivers = new Map<string, Receiver>()
  readonly #deliveries = new Set<Promise<void>>()
  readonly #held: Set<string>
  readonly #stopWatching: () => void
  #settings = new Map<string, Setting>()
  #job: PeriodicJob | undefined
  #otherJobs: readonly Pick<PeriodicJob, 'close'>[] = []
  #stopListening: (() => void) | undefined
  #checksDroppedAtMs = 0
  #isClosed = false

  constructor(context: BucketWriteContext) {
    this.#context = context
    this.#held = context.events.held
    this.#stopWatching = context.watch.onChange(() => this.#follow())
    this.#follow()
  }

  /** Events that are in flight stay queued. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#stopWatching()
    await Promise.all([this.#job?.close(), ...this.#otherJobs.map((job) => job.close())])
    this.#stopListening?.()
    this.#connections.close()
    await Promise.all(this.#deliveries)
  }

  #follow(): void {
    const { watch, tree } = this.#context
    this.#settings = new Map(targetsIn(watch).map((setting) => [setting.id, setting]))
    if (this.#settings.size > 0) return this.#start()
    if (this.#job !== undefined || erasesWithinMs(watch.snapshot.retention) === undefined) return
    // The queue may still have the events of a target that was removed. A Redis that never had events is left alone.
    if (watch.snapshot.setup === 'server') return this.#start()
    tree.get(treePaths.eventTargets).then(
      (node) => node && this.#start(),
      () => undefined,
    )
  }

  #start(): void {
    if (this.#job !== undefined || this.#isClosed) return
    this.#otherJobs = [new LostEvents(this.#context), startEventErasure(this.#context)]
    this.#job = this.#context.jobs.start({
      name: 'events',
      failure: 'the queue of events cannot be read',
      waitMs: () => pollMs,
      run: (signal) => this.#run(signal),
    })
    setMaxListeners(0, this.#job.signal)
    void this.#job.runNow()
  }

  async #run(signal: AbortSignal): Promise<void> {
    const queue = await this.#context.events.queue()
    this.#stopListening ??= queue.onTask?.(() => void this.#job?.runNow())
    for (const [id, { inFlight, waiting }] of this.#receivers)
      if (!this.#settings.has(id) && inFlight + waiting.length === 0) this.#receivers.delete(id)
    const nowMs = performance.now()
    const exceptTo = [...this.#receivers]
      .filter(([, receiver]) => !wantsClaims(receiver) || receiver.restsUntilMs > nowMs)
      .map(([id]) => id)
    for (const { restsUntilMs } of this.#receivers.values())
      if (restsUntilMs > nowMs) this.#job?.runWithin(restsUntilMs - nowMs)
    const claims = await queue.claim({ limit: claimsMax, leaseMs, exceptTo })
    for (const claim of claims.filter(({ id }) => !this.#held.has(id))) {
      this.#held.add(claim.id)
      this.#receiverOf(claim.task.to).waiting.push(claim)
    }
    for (const receiver of this.#receivers.values()) this.#fill(queue, receiver, signal)
    if (claims.length === claimsMax) this.#job?.runWithin(0)
    if (nowMs < this.#checksDroppedAtMs) return
    this.#checksDroppedAtMs = nowMs + pollMs
    if (this.#held.size > 0) await queue.renew([...this.#held], leaseMs)
    // A target that has been read stays usable while the tree is unreachable.
    for (const setting of this.#settings.values()) this.#targetOf(setting).catch(() => undefined)
    await this.#reportDropped(queue)
  }

  /** Begins the deliveries for which the receiver has room. */
  #fill(queue: EventQueue, receiver: Receiver, signal: AbortSignal): void {
    if (signal.aborted || performance.now() < receiver.retriesAtMs) return
    for (const claim of receiver.waiting.splice(0).sort((one, other) => one.attempts - other.attempts)) {
      // The owner may have dropped it.
      if (!this.#held.has(claim.id)) continue
      const isRetry = claim.attempts > 0
      if (!receiver.limit.allows(isRetry, receiver)) {
        receiver.waiting.push(claim)
        continue
      }
      receiver.inFlight++
      receiver.retries += Number(isRetry)
      const delivery: Promise<void> = this.#attempt(queue, claim, signal)
        // The event is due again when its lease ends.
        .catch(() => undefined)
        .finally(() => {
          this.#deliveries.delete(delivery)
          receiver.inFlight--
          receiver.retries -= Number(isRetry)
          this.#fill(queue, receiver, signal)
          if (wantsClaims(receiver)) void this.#job?.runNow()
        })
      this.#deliveries.add(delivery)
    }
  }

  async #attempt(queue: EventQueue, claim: Claim<QueuedEvent>, signal: AbortSignal): Promise<void> {
    try {
      await this.#deliver(claim, signal).finally(() => this.#held.delete(claim.id))
    } catch (error) {
      if (signal.aborted) return
      const receiver = this.#receiverOf(claim.task.to)
      const code = webhookCodeOf(error)
      // If an event fails again, that may be its own fault.
      if (
        code === 'HTTP_429' ||
        (claim.attempts === 0 && (code === 'ETIMEDOUT' || unavailableCodes.has(code)))
      )
        receiver.limit.noteOverload()
      // Another coordinator may be able to reach the receiver, so the leases of the waiting events end.
      const returned = code === 'ETIMEDOUT' ? receiver.waiting.splice(0).map(({ id }) => id) : []
      for (const id of returned) this.#held.delete(id)
      await Promise.all([
        queue.fail(claim.id, claim.attempts),
        returned.length > 0 && queue.renew(returned, 1),
      ])
      return
    }
    await queue.complete([claim.id])
  }

  async #deliver(claim: Claim<QueuedEvent>, signal: AbortSignal): Promise<void> {
    const { to, modelVersion, body } = claim.task
    const { watch, events, log } = this.#context
    if (to === probeEvent.to) return
    const setting = this.#settings.get(to)
    if (setting === undefined) {
      // The target existed in that version, so its absence from a later one shows that the operator has removed it.
      if ((watch.snapshot.modelVersion ?? 0) > modelVersion) return
      throw new ClusterError('MODEL_OUTDATED', 'The target of the event is not known yet')
    }
    const receiver = this.#receiverOf(to)
    const position = receiver.inFlight
    try {
      const target = await this.#targetOf(setting)
      const startedAtMs = performance.now()
      await sendEvent(target, body, { connections: this.#connections, signal })
      receiver.limit.noteAccepted({ position, tookMs: performance.now() - startedAtMs })
    } catch (error) {
      if (this.#held.has(claim.id)) events.failedOf(to).note(claim, messageOf(error))
      if (!signal.aborted) this.#noteFailure(setting, error)
      throw error
    }
    if (receiver.failures >= failuresBeforeRest) {
      log.info({ bucket: setting.bucket }, 'the receiver of events accepts them again')
      receiver.restsUntilMs = receiver.retriesAtMs
      void this.#job?.runNow()
    }
    receiver.failures = 0
    events.failedOf(to).forget(claim)
  }

  #noteFailure({ id, bucket }: Setting, error: unknown): void {
    const { log } = this.#context
    const receiver = this.#receiverOf(id)
    receiver.retriesAtMs = Math.max(receiver.retriesAtMs, performance.now() + retryAfterMsOf(error))
    receiver.restsUntilMs = Math.max(receiver.restsUntilMs, receiver.retriesAtMs)
    if (++receiver.failures < failuresBeforeRest) return
    if (receiver.failures === failuresBeforeRest)
      log.warn({ bucket, reason: messageOf(error) }, 'events cannot be delivered, and will be sent again')
    const rounds = Math.floor(receiver.failures / claimsMax)
    const pauseMs = backoffMs(rounds, { firstMs: pollMs, mostMs: pauseMsMaxAfter(error) })
    receiver.restsUntilMs = Math.max(performance.now() + pauseMs, receiver.retriesAtMs)
    this.#job?.runWithin(pauseMs)
  }

  /** The notice is queued after events are accepted again, so a receiver that lists the bucket when it gets it misses nothing. */
  async #reportDropped(queue: EventQueue): Promise<void> {
    const { events, limits } = this.#context
    const { needsRepair, byTarget } = await queue.figures()
    for (const { id, bucket } of this.#settings.values()) {
      if (needsRepair[id] === undefined || (byTarget?.[id] ?? 0) > limits.eventsPerBucketMax / 2) continue
      const sinceMs = await queue.beginRepair(id)
      if (sinceMs === undefined) continue
      await events.reportLoss(bucket, sinceMs)
      await queue.endRepair(id)
    }
  }

  #targetOf({ id, bucket, revision }: Setting): Promise<EventTarget> {
    const receiver = this.#receiverOf(id)
    if (receiver.target?.revision === revision) return receiver.target.reading
    const reading = within(treeMsMax, readEventTarget(this.#context.tree, bucket)).then((target) => {
      if (target?.id === id && target.revision >= revision) return target
      throw new ClusterError('MODEL_OUTDATED', 'The target cannot be read from the cluster configuration')
    })
    receiver.target = { revision, reading }
    reading.catch(() => (receiver.target = undefined))
    return reading
  }

  #receiverOf(id: string): Receiver {
    const receiver = this.#receivers.get(id) ?? {
      inFlight: 0,
      retries: 0,
      limit: new RequestLimit(),
      waiting: [],
      failures: 0,
      restsUntilMs: 0,
      retriesAtMs: 0,
    }
    this.#receivers.set(id, receiver)
    return receiver
  }
}

function wantsClaims(receiver: Receiver): boolean {
  return receiver.waiting.length < claimsMax && receiver.limit.allows(false, receiver)
}

/** codeOf() knows only the codes of the cluster. */
function webhookCodeOf(error: unknown): string {
  return error instanceof WebhookError ? error.code : ''
}

function pauseMsMaxAfter(error: unknown): number {
  const code = webhookCodeOf(error)
  if (!code.startsWith('HTTP_')) return pauseMsMax.unreachable
  return unavailableCodes.has(code) ? pauseMsMax.unavailable : pauseMsMax.rejecting
}
