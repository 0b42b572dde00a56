// The metrics of a coordinator. Events are counted where they happen.
import { lastBackupAtMs } from '@backpack/cluster-model'
import { MetricsRegistry } from '@backpack/http-server'
import type { Core, ClusterCondition } from '../../core/index.js'
import { renderTrafficMetrics } from './traffic-metrics.js'

type Figures = ReturnType<Core['status']['figures']>

export class CoordinatorMetrics {
  readonly #registry = new MetricsRegistry('backpack_coordinator_')
  readonly #core: Core

  constructor(core: Core) {
    this.#core = core
  }

  get contentType(): string {
    return this.#registry.contentType
  }

  async render(reader: { readonly isAdmin: boolean }): Promise<string> {
    await this.#core.served.workers?.group.collect()
    this.#registry.setRequests(this.#core.served.responses)
    const figures = this.#core.status.figures()
    this.#setOwn(figures)
    this.#setCluster(figures)
    this.#setChoice(figures)
    await this.#setQueue()
    setAlarms(this.#registry, await this.#core.status.alarms.look())
    return `${await this.#registry.render()}\n${await renderTrafficMetrics(this.#core, reader)}`
  }

  #setOwn({ uploads, bodyMemoryBytes, spoolFiles }: Figures): void {
    const { served } = this.#core
    this.#registry.total(
      'worker_restarts_total',
      'Workers that were replaced since the start',
      served.workers?.group.restarts ?? 0,
    )
    this.#registry.set('connections', 'Open connections', served.connections)
    this.#registry.total(
      'connections_refused',
      'Rejected connections since the start',
      served.connectionsRefused,
    )
    this.#registry.total(
      'fast_path_requests_total',
      'Requests for S3 and images since the start that were served without node:http',
      served.fastPathRequests,
    )
    this.#registry.total(
      'request_log_lost_lines',
      'Lines missing from the request log since the start',
      (this.#core.requestLog?.lostLines ?? 0) + served.lostLinesOfWorkers,
    )
    this.#registry.set('uploads_under_way', 'Uploads in progress', uploads.inFlight)
    this.#registry.total('files_uploaded', 'Successful uploads since the start', uploads.uploaded)
    this.#registry.total(
      'files_read',
      'Photos served since the start, including variants and range requests',
      served.filesRead,
    )
    this.#registry.total(
      'files_failed',
      'Uploads that failed since the start because of a server error',
      uploads.failed,
    )
    this.#registry.total(
      'files_refused',
      'Uploads rejected since the start because of a client error',
      uploads.refused,
    )
    this.#registry.total(
      'uploaded_bytes',
      'Bytes of successful uploads since the start',
      uploads.uploadedBytes,
    )
    this.#registry.total(
      'direct_copies',
      'Replicas written before the response since the start, excluding the first of each upload',
      uploads.directCopies,
    )
    this.#registry.total(
      'queued_copies',
      'Replicas left to the queue since the start because a store was unreachable, failing or slow, or because of --copies',
      uploads.queuedCopies,
    )
    this.#registry.set('body_memory_bytes', 'Memory used by uploads in progress', bodyMemoryBytes)
    this.#registry.set('spool_files', 'Spool files used by uploads in progress', spoolFiles)
  }

  #setCluster({ sizes, nodes, inFlightBytesByShard }: Figures): void {
    const { totalBytes, usedBytes, shards, writableShards } = sizes
    const { problems } = this.#core.snapshot()
    this.#registry.set('shards', 'Shards in the cluster', shards)
    this.#registry.set('writable_shards', 'Shards that accept uploads', writableShards)
    this.#registry.set('capacity_bytes', 'Capacity of all shards', totalBytes)
    this.#registry.set('used_bytes', 'Used bytes of all shards', usedBytes)
    this.#registry.set('nodes', 'Stores in the cluster', nodes.length)
    this.#registry.set('nodes_up', 'Reachable stores', nodes.filter(({ isUp }) => isUp).length)
    this.#registry.set('model_problems', 'Invalid parts of the cluster configuration', problems.length)
    const perShard = this.#registry.labelled(
      'in_flight_bytes',
      'Bytes of the uploads in progress to a shard',
      'shard',
    )
    perShard.reset()
    for (const [shard, bytes] of inFlightBytesByShard) perShard.set({ shard }, bytes)
  }

  #setChoice({ nodes, shardWeights }: Figures): void {
    const latencies = this.#registry.labelled(
      'node_write_us_per_byte',
      'Write time of recent uploads to a store, in microseconds per byte',
      'node',
    )
    const failures = this.#registry.labelledTotal(
      'node_write_failures',
      'Failed uploads to a store since the start',
      'node',
    )
    const clocks = this.#registry.labelled(
      'node_clock_ahead_seconds',
      'How far the clock of the coordinator is ahead of that of a store; negative if it is behind',
      'node',
    )
    for (const gauge of [latencies, failures, clocks]) gauge.reset()
    for (const { id: node, clockAheadMs, writeUsPerByte, writeFailures } of nodes) {
      if (clockAheadMs !== undefined) clocks.set({ node }, clockAheadMs / 1000)
      if (writeUsPerByte !== undefined) latencies.set({ node }, writeUsPerByte)
      failures.inc({ node }, writeFailures)
    }
    const weights = this.#registry.labelled(
      'shard_weight',
      'Placement weight of a shard for a 64 KiB photo; 0 if the shard is excluded',
      'shard',
    )
    weights.reset()
    for (const { id, weight } of shardWeights) weights.set({ shard: id }, weight)
  }

  async #setQueue(): Promise<void> {
    const figures = await this.#core.status.queueFigures()
    this.#registry.set('queue_servers_up', 'Reachable queue servers', figures?.serversUp ?? 0)
    if (figures === undefined) return
    const tasks = this.#registry.labelled(
      'queue_tasks',
      'Replication tasks by state: due, delayed, leased (claimed by a replicator) or parked',
      'state',
    )
    for (const state of ['due', 'delayed', 'leased', 'parked'] as const) tasks.set({ state }, figures[state])
    this.#registry.set(
      'queue_oldest_seconds',
      'Age of the oldest replication task',
      figures.oldestAgeMs / 1000,
    )
    this.#registry.set(
      'nodes_need_repair',
      'Stores that need a full repair',
      Object.keys(figures.needsRepair).length,
    )
  }
}

function setAlarms(
  registry: MetricsRegistry,
  { alarms, underReplicated, copies, backups = [] }: ClusterCondition,
): void {
  const active = registry.labelled(
    'alarms',
    'Active alarms, one series each',
    'code',
    'severity',
    'shard',
    'node',
  )
  active.reset()
  for (const { code, severity, shard = '', node = '' } of alarms) active.inc({ code, severity, shard, node })
  registry.set(
    'under_replicated_photos',
    'Photos that are missing from at least one store of their shard',
    underReplicated,
  )
  const ageOf = (atMs: number) => Math.round((Date.now() - atMs) / 1000)
  const lastMs = lastBackupAtMs(backups)
  registry.set(
    'backup_age_seconds',
    'The age of the last successful backup of a server; missing if there was none',
    lastMs === undefined ? undefined : ageOf(lastMs),
  )
  const ofTargets = registry.labelled(
    'backup_target_age_seconds',
    'The age of the last successful backup to a target',
    'target',
  )
  ofTargets.reset()
  for (const { target, succeededAtMs } of backups)
    if (succeededAtMs !== undefined) ofTargets.set({ target }, ageOf(succeededAtMs))
  const ofShards = registry.labelled(
    'shard_under_replicated_photos',
    'Under-replicated photos of a shard',
    'shard',
  )
  ofShards.reset()
  for (const [shard, { missing }] of copies) if (missing !== undefined) ofShards.set({ shard }, missing)
}
