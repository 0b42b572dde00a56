// The metrics of a replicator.
import type { QueueFigures } from '@backpack/cluster-model'
import { MetricsRegistry } from '@backpack/http-server'
import { Histogram } from 'prom-client'
import type { ReplicatorStats } from './counters.js'

const prefix = 'backpack_replicator_'
const secondsBuckets = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60]

export class ReplicatorMetrics {
  readonly #registry = new MetricsRegistry(prefix)
  readonly #seconds: Histogram

  constructor() {
    this.#seconds = new Histogram({
      name: `${prefix}task_seconds`,
      help: 'How long tasks took that ended well, from their claim',
      buckets: secondsBuckets,
      registers: [this.#registry.registry],
    })
  }

  get contentType(): string {
    return this.#registry.contentType
  }

  observe(seconds: number): void {
    this.#seconds.observe(seconds)
  }

  async render(stats: ReplicatorStats): Promise<string> {
    this.#registry.total('copied', 'Blobs copied since the start', stats.copied)
    this.#registry.total('copied_bytes', 'Bytes of the blobs copied since the start', stats.copiedBytes)
    this.#registry.total('deleted', 'Tombstones written since the start', stats.deleted)
    this.#registry.total(
      'closed',
      'Tasks closed since the start that needed no change any more',
      stats.closed,
    )
    this.#registry.total('failed', 'Attempts failed since the start', stats.failed)
    this.#registry.total('parked_since_start', 'Tasks set aside by this process', stats.parked)
    this.#registry.total('repairs', 'Comparisons of a shard since the start', stats.repairs)
    this.#registry.total(
      'repaired',
      'Blobs and tombstones that repairs brought since the start',
      stats.repaired,
    )
    this.#registry.set('repairing', 'Shards whose nodes are being compared here', stats.repairing.length)
    this.#registry.set(
      'tombstones_stay',
      'Shards whose nodes may drop no further tombstones since the last comparison',
      Object.keys(stats.tombstonesStay).length,
    )
    this.#registry.set('under_way', 'Tasks under way', stats.underWay)
    this.#registry.set(
      'targets_paused',
      'Nodes whose tasks wait because they are away or full',
      stats.awayNodes.length,
    )
    this.#registry.set('queue_answers', 'Whether the queue answers', stats.queueAnswers ? 1 : 0)
    this.#setQueue(stats.queue)
    return this.#registry.render()
  }

  /** While the queue is unreachable, its figures are unknown and omitted. */
  #setQueue(figures: QueueFigures | undefined): void {
    const needsRepair = figures && Object.keys(figures.needsRepair).length
    const seconds = figures && figures.oldestAgeMs / 1_000
    this.#registry.set('queue_due', 'Tasks due now and in nobody’s hands', figures?.due)
    this.#registry.set(
      'queue_delayed',
      'Tasks that wait for a backoff, a turn or a paused node',
      figures?.delayed,
    )
    this.#registry.set('queue_leased', 'Tasks in the hands of a replicator', figures?.leased)
    this.#registry.set('queue_parked', 'Tasks set aside until somebody retries them', figures?.parked)
    this.#registry.set('queue_oldest_seconds', 'Age of the oldest task that is not parked', seconds)
    this.#registry.set('queue_servers', 'Servers of the queue', figures?.servers)
    this.#registry.set('queue_servers_up', 'Servers of the queue that answer', figures?.serversUp)
    this.#registry.set('needs_repair', 'Nodes to be compared whole', needsRepair)
  }
}
