// The queue of events as the coordinator uses it. It is opened when a bucket first has a target, so other installations pay nothing.
import type { ClusterWatch, EventQueue, QueuedEvent, ReplicationQueue } from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import { type DaemonLog, within } from '@backpack/system'
import type { CoordinatorLimits } from '../limits.js'
import { TaskBatches } from '../queue/task-batches.js'

export type EventSink = Pick<EventQueue, 'push'>

/** The events of one bucket that its receiver has not accepted yet. */
export interface EventBacklog {
  readonly bucket: string
  /** The scheme, host and port. */
  readonly receiver: string
  /** Null if the queue does not respond. */
  readonly waiting: number | null
  readonly waitingMax: number
  /** Of the oldest event of any bucket. */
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

const pushMsMax = 10_000
const retryMsMax = 60_000

export class EventLink {
  /** By the id of a target: why the last attempt to deliver an event failed. The sender keeps it up to date. */
  readonly errors = new Map<string, string>()
  readonly #replication: ReplicationQueue
  readonly #options: EventLinkOptions
  readonly #batches: TaskBatches<QueuedEvent>
  /** By the id of a target: the first and the latest of a series of failed deliveries, on the clock of performance.now(). */
  readonly #failed = new Map<string, { readonly firstMs: number; readonly lastMs: number }>()
  #opening: Promise<EventQueue> | undefined
  #isClosed = false
  #isFailing = false

  constructor(replication: ReplicationQueue, options: EventLinkOptions) {
    this.#replication = replication
    this.#options = options
    const push = async (events: readonly QueuedEvent[]) =>
      (options.eventSink ?? (await this.queue())).push(events)
    this.#batches = new TaskBatches({ push }, options.limits.pushesPerBatchMax)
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

  noteFailedDelivery(id: string, reason: string): void {
    this.errors.set(id, reason)
    const lastMs = performance.now()
    this.#failed.set(id, { firstMs: this.#recentFailures(id)?.firstMs ?? lastMs, lastMs })
  }

  /** One entry for each bucket with a target. Never throws. */
  async backlogs(): Promise<EventBacklog[]> {
    const { watch, limits, eventSink } = this.#options
    const targets = targetsIn(watch)
    if (targets.length === 0 || eventSink !== undefined) return []
    const figures = await this.queue()
      .then((queue) => queue.figures())
      .catch(() => undefined)
    const isFailing = (id: string) => {
      if (figures !== undefined && (figures.byTarget?.[id] ?? 0) === 0) this.#failed.delete(id)
      const { firstMs = Number.POSITIVE_INFINITY } = this.#recentFailures(id) ?? {}
      return Math.min(performance.now() - firstMs, figures?.oldestAgeMs ?? 0) >= 1.5 * limits.failingAfterMs
    }
    return targets.map(({ bucket, id, receiver }) => ({
      bucket,
      receiver,
      waiting: figures === undefined ? null : (figures.byTarget?.[id] ?? 0),
      waitingMax: limits.eventsPerBucketMax,
      oldestAgeMs: figures?.oldestAgeMs ?? 0,
      droppedSinceMs: figures?.needsRepair[id],
      error: this.errors.get(id),
      ...(isFailing(id) && { isFailing: true as const }),
    }))
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await (await this.#opening?.catch(() => undefined))?.close()
  }

  /** In a cluster, another coordinator may have made some of the attempts in between. */
  #recentFailures(id: string): { readonly firstMs: number; readonly lastMs: number } | undefined {
    const failed = this.#failed.get(id)
    return failed && performance.now() - failed.lastMs < 5 * retryMsMax ? failed : undefined
  }

  async #open(): Promise<EventQueue> {
    if (this.#replication.openEvents === undefined)
      throw new ClusterError('QUEUE_AWAY', 'The queue of this program cannot hold events')
    const tasksPerTargetMax = Math.max(1, this.#options.limits.eventsPerBucketMax)
    return this.#replication.openEvents({ tasksPerTargetMax, backoffMostMs: retryMsMax })
  }
}

export function targetsIn({ snapshot }: Pick<ClusterWatch, 'snapshot'>) {
  return [...snapshot.buckets.values()].flatMap(({ name, events }) =>
    events === undefined ? [] : { ...events, bucket: name },
  )
}
