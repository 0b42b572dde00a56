// The queue of events as the coordinator uses it. It is opened when a bucket first has a target, so other installations pay nothing.
import type { ClusterWatch, EventQueue, QueuedEvent, ReplicationQueue } from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import { type DaemonLog, within } from '@backpack/system'
import type { CoordinatorLimits } from '../limits.js'
import { TaskBatches } from '../queue/task-batches.js'
import { droppedMessageOf } from './event-messages.js'
import { type FailedEvent, FailedEvents } from './failed-events.js'

export type EventSink = Pick<EventQueue, 'push'>

/** The events of one bucket that its receiver has not accepted yet. */
export interface EventBacklog {
  readonly bucket: string
  /** The scheme, host and port. */
  readonly receiver: string
  /** Null if the queue does not respond. */
  readonly waiting: number | null
  readonly waitingMax: number
  /** The age of the oldest event of any bucket. */
  readonly oldestAgeMs: number
  /** Set while new events are dropped. */
  readonly droppedSinceMs?: number | undefined
  /** Why the last attempt of this coordinator failed. */
  readonly error?: string | undefined
  /** Set if the attempts of this coordinator keep failing, even if only for some events. */
  readonly isFailing?: true | undefined
}

interface EventLinkOptions {
  readonly watch: ClusterWatch
  readonly limits: CoordinatorLimits
  readonly log: DaemonLog
  /** Receives new events in place of the queue, which is in another process. */
  readonly eventSink: EventSink | undefined
}

/** An event for no target, which shows whether the queue accepts events. The sender discards it. */
export const probeEvent: QueuedEvent = { to: '0'.repeat(16), modelVersion: 0, body: '{}' }

/** Each batch costs a sync. Small ones also split up the uploads that follow, which the stores would write together. */
const gatherMs = 3
const pushMsMax = 10_000
const retryMsMax = 60_000

export class EventLink {
  /** The ids of the claims that wait in the sender, or are in flight. */
  readonly held = new Set<string>()
  readonly #replication: ReplicationQueue
  readonly #options: EventLinkOptions
  readonly #batches: TaskBatches<QueuedEvent>
  /** By the id of a target. */
  readonly #failed = new Map<string, FailedEvents>()
  #opening: Promise<EventQueue> | undefined
  #isClosed = false
  #isFailing = false

  constructor(replication: ReplicationQueue, options: EventLinkOptions) {
    this.#replication = replication
    this.#options = options
    const push = async (events: readonly QueuedEvent[]) =>
      (options.eventSink ?? (await this.queue())).push(events)
    this.#batches = new TaskBatches({ push }, options.limits.pushesPerBatchMax, gatherMs)
  }

  /** A failure to open it is not remembered. */
  queue(): Promise<EventQueue> {
    if (this.#isClosed) return Promise.reject(new ClusterError('QUEUE_CLOSED', 'The queue is closed'))
    this.#opening ??= this.#open().catch((error: unknown) => {
      this.#opening = undefined
      throw error
    })
    return this.#opening
  }

  /** Resolves when the events are durable, or are recorded as dropped. Throws QUEUE_AWAY, with `details`. */
  async push(events: readonly QueuedEvent[], details = {}): Promise<void> {
    try {
      const pushed = this.#batches.push(events).then(() => true)
      if ((await within(pushMsMax, pushed)) !== true) throw new Error('The queue of events is too slow')
      this.#isFailing = false
    } catch (cause) {
      if (!this.#isFailing) this.#options.log.warn({ err: cause }, 'events cannot be queued, so changes fail')
      this.#isFailing = true
      throw new ClusterError('QUEUE_AWAY', 'The event of this change could not be queued', {
        ...details,
        cause,
      })
    }
  }

  /** Queues the notice that events from `sinceMs` on are missing, if the bucket has a target. Throws QUEUE_AWAY. */
  async reportLoss(bucket: string, sinceMs: number): Promise<void> {
    const { watch, log } = this.#options
    const { buckets, modelVersion = 0 } = watch.snapshot
    const to = buckets.get(bucket)?.events?.id
    if (to === undefined) return
    const queue = await this.queue()
    await queue.push([{ to, modelVersion, body: JSON.stringify(droppedMessageOf(bucket, sinceMs)) }])
    // A full queue has discarded this notice too, so the notice that it sends later must reach as far back.
    const { needsRepair } = await queue.figures()
    if ((needsRepair[to] ?? 0) > sinceMs) await queue.requireRepair?.(to, Math.max(1, sinceMs))
    log.warn({ bucket, sinceMs }, 'events were dropped, and their receiver is told so')
  }

  /** The sender keeps it up to date. */
  failedOf(targetId: string): FailedEvents {
    const failed = this.#failed.get(targetId) ?? new FailedEvents()
    this.#failed.set(targetId, failed)
    return failed
  }

  /** Returns the failed events of a bucket, and then drops the one whose id is `drop`. Throws QUEUE_AWAY. */
  async reviewFailed(bucket: string, drop?: string): Promise<FailedEvent[]> {
    await this.backlogs()
    const failed = this.#failed.get(this.#options.watch.snapshot.buckets.get(bucket)?.events?.id ?? '')
    const listed = failed?.list() ?? []
    for (const { claim, shown } of listed.filter((each) => each.shown.id === drop)) {
      // A receiver that refuses a notice would refuse the next one too.
      if (shown.key !== undefined) await this.reportLoss(bucket, Math.min(Date.parse(shown.time), Date.now()))
      await (await this.queue()).complete([claim.id])
      this.held.delete(claim.id)
      failed?.forget(claim)
    }
    return listed.map(({ shown }) => shown)
  }

  /** One entry for each bucket with a target. Never throws. */
  async backlogs(): Promise<EventBacklog[]> {
    const { watch, limits, eventSink } = this.#options
    const targets = targetsIn(watch)
    if (targets.length === 0 || eventSink !== undefined) return []
    const figures = await this.queue()
      .then((queue) => queue.figures())
      .catch(() => undefined)
    for (const id of this.#failed.keys())
      if (figures !== undefined && (figures.byTarget?.[id] ?? 0) === 0) this.#failed.delete(id)
    const isFailing = (id: string) =>
      Math.min(this.failedOf(id).failingForMs, figures?.oldestAgeMs ?? 0) >= 1.5 * limits.failingAfterMs
    return targets.map(({ bucket, id, receiver }) => ({
      bucket,
      receiver,
      waiting: figures === undefined ? null : (figures.byTarget?.[id] ?? 0),
      waitingMax: limits.eventsPerBucketMax,
      oldestAgeMs: figures?.oldestAgeMs ?? 0,
      droppedSinceMs: figures?.needsRepair[id],
      error: this.failedOf(id).lastError,
      ...(isFailing(id) && { isFailing: true as const }),
    }))
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await (await this.#opening?.catch(() => undefined))?.close()
  }

  async #open(): Promise<EventQueue> {
    if (this.#replication.openEvents === undefined)
      throw new ClusterError('QUEUE_AWAY', 'The queue of this program cannot hold events')
    const tasksPerTargetMax = Math.max(1, this.#options.limits.eventsPerBucketMax)
    return this.#replication.openEvents({ tasksPerTargetMax, backoffMostMs: retryMsMax })
  }
}

export function targetsIn({ snapshot }: Pick<ClusterWatch, 'snapshot'>) {
  return [...snapshot.buckets.values()].flatMap(({ name, events, createdAtMs }) =>
    events === undefined ? [] : { ...events, bucket: name, createdAtMs },
  )
}
