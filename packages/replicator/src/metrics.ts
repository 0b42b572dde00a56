// The metrics of a replicator.
import type { QueueFigures } from '@backpack/cluster-model'
import { MetricsRegistry } from '@backpack/http-server'
import type { Histogram } from '@prometheus-io/client'
import type { ReplicatorStats } from './counters.js'

const secondsBuckets = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60]

export class ReplicatorMetrics {
  readonly #registry: MetricsRegistry
  readonly #seconds: Histogram

  constructor({ withProcess }: { readonly withProcess: boolean }) {
    this.#registry = new MetricsRegistry('backpack_replicator_', { withProcess })
    this.#seconds = this.#registry.histogram(
      'task_seconds',
      'Duration of successful tasks, from claim to completion',
      secondsBuckets,
    )
  }

  get contentType(): string {
    return this.#registry.contentType
  }

  observe(seconds: number): void {
    this.#seconds.observe(seconds)
  }

  async render(stats: ReplicatorStats): Promise<string> {
    this.#registry.total('copied', 'Photos copied since the start', stats.copied)
    this.#registry.total('copied_bytes', 'Bytes of the photos copied since the start', stats.copiedBytes)
    this.#registry.total('deleted', 'Deletes replicated since the start', stats.deleted)
    this.#registry.total('closed', 'Tasks that no longer required a change since the start', stats.closed)
    this.#registry.total('failed', 'Failed attempts since the start', stats.failed)
    this.#registry.total('parked_since_start', 'Tasks parked by this process', stats.parked)
    this.#registry.total('repairs', 'Finished shard repairs since the start', stats.repairs)
    this.#registry.total('repaired', 'Photos and deletes copied by repairs since the start', stats.repaired)
    this.#registry.set('repairing', 'Shards that this replicator is repairing', stats.repairing.length)
    this.#registry.set(
      'tombstones_stay',
      'Shards whose last repair did not allow further tombstones to be dropped',
      Object.keys(stats.tombstonesStay).length,
    )
    this.#registry.set('under_way', 'Tasks in progress', stats.underWay)
    this.#registry.set(
      'targets_paused',
      'Stores whose tasks are paused because they are unreachable or full',
      stats.awayNodes.length,
    )
    this.#registry.set(
      'queue_answers',
      '1 if any queue server is reachable, otherwise 0',
      stats.queueAnswers ? 1 : 0,
    )
    this.#setQueue(stats.queue)
    return this.#registry.render()
  }

  /** While the queue is unreachable, its figures are unknown and omitted. */
  #setQueue(figures: QueueFigures | undefined): void {
    const needsRepair = figures && Object.keys(figures.needsRepair).length
    const seconds = figures && figures.oldestAgeMs / 1_000
    this.#registry.set('queue_due', 'Tasks that are due and not yet claimed', figures?.due)
    this.#registry.set(
      'queue_delayed',
      'Tasks waiting for a retry, for their turn or for a paused store',
      figures?.delayed,
    )
    this.#registry.set('queue_leased', 'Tasks claimed by a replicator', figures?.leased)
    this.#registry.set('queue_parked', 'Tasks parked until you retry them', figures?.parked)
    this.#registry.set('queue_oldest_seconds', 'Age of the oldest task that is not parked', seconds)
    this.#registry.set('queue_servers', 'Configured queue servers', figures?.servers)
    this.#registry.set('queue_servers_up', 'Reachable queue servers', figures?.serversUp)
    this.#registry.set(
      'needs_repair',
      'Stores that need a full repair, for which no more tasks are queued',
      needsRepair,
    )
  }
}
