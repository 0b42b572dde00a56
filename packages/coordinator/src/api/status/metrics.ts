// The metrics of a coordinator. Events are counted where they happen.
import { MetricsRegistry } from '@backpack/http-server'
import type { Core, ClusterCondition } from '../../core/index.js'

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

  async render(): Promise<string> {
    this.#registry.setRequests(this.#core.served.responses)
    const figures = this.#core.status.figures()
    this.#setOwn(figures)
    this.#setCluster(figures)
    this.#setChoice(figures)
    await this.#setQueue()
    setAlarms(this.#registry, await this.#core.status.alarms.look())
    return this.#registry.render()
  }

  #setOwn({ uploads, bodyMemoryBytes, spoolFiles }: Figures): void {
    const { served } = this.#core
    this.#registry.set('connections', 'Open connections', served.connections)
    this.#registry.total(
      'connections_refused',
      'Connections refused since the start',
      served.connectionsRefused,
    )
    this.#registry.set('uploads_under_way', 'Uploads under way', uploads.inFlight)
    this.#registry.total('files_uploaded', 'Uploads taken since the start', uploads.uploaded)
    this.#registry.total('files_read', 'Photos sent since the start', served.filesRead)
    this.#registry.total(
      'files_failed',
      'Uploads failed since the start, by no fault of their client',
      uploads.failed,
    )
    this.#registry.total(
      'files_refused',
      'Uploads refused since the start, by a fault of their client',
      uploads.refused,
    )
    this.#registry.total(
      'uploaded_bytes',
      'Bytes of the uploads taken since the start',
      uploads.uploadedBytes,
    )
    this.#registry.total(
      'direct_copies',
      'Copies made before the answer since the start',
      uploads.directCopies,
    )
    this.#registry.total(
      'queued_copies',
      'Copies that uploads left to the queue since the start',
      uploads.queuedCopies,
    )
    this.#registry.set('body_memory_bytes', 'Memory held by bodies under way', bodyMemoryBytes)
    this.#registry.set('spool_files', 'Bodies under way in spool files', spoolFiles)
  }

  #setCluster({ sizes, nodes, inFlightBytesByShard }: Figures): void {
    const { totalBytes, usedBytes, shards, writableShards } = sizes
    const { problems } = this.#core.snapshot()
    this.#registry.set('shards', 'Shards', shards)
    this.#registry.set('writable_shards', 'Shards that take uploads', writableShards)
    this.#registry.set('capacity_bytes', 'Capacity of all shards', totalBytes)
    this.#registry.set('used_bytes', 'Used bytes of all shards', usedBytes)
    this.#registry.set('nodes', 'Store nodes', nodes.length)
    this.#registry.set('nodes_up', 'Store nodes that answer', nodes.filter(({ isUp }) => isUp).length)
    this.#registry.set('model_problems', 'Parts of the model that cannot be used', problems.length)
    const perShard = this.#registry.labelled('in_flight_bytes', 'Bytes on their way to a shard', 'shard')
    perShard.reset()
    for (const [shard, bytes] of inFlightBytesByShard) perShard.set({ shard }, bytes)
  }

  #setChoice({ nodes, shardWeights }: Figures): void {
    const latencies = this.#registry.labelled(
      'node_write_us_per_byte',
      'Microseconds per byte of recent uploads',
      'node',
    )
    const failures = this.#registry.labelledTotal(
      'node_write_failures',
      'Uploads failed at a node since the start',
      'node',
    )
    const clocks = this.#registry.labelled(
      'node_clock_ahead_seconds',
      'How far the clock of the coordinator is ahead of that of a node',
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
      'Weight of a shard for 64 KiB, 0 when excluded',
      'shard',
    )
    weights.reset()
    for (const { id, weight } of shardWeights) weights.set({ shard: id }, weight)
  }

  async #setQueue(): Promise<void> {
    const figures = await this.#core.status.queueFigures()
    this.#registry.set('queue_servers_up', 'Servers of the queue that answer', figures?.serversUp ?? 0)
    if (figures === undefined) return
    const tasks = this.#registry.labelled('queue_tasks', 'Tasks in the queue, by state', 'state')
    for (const state of ['due', 'delayed', 'leased', 'parked'] as const) tasks.set({ state }, figures[state])
    this.#registry.set('queue_oldest_seconds', 'Age of the oldest task', figures.oldestAgeMs / 1000)
    this.#registry.set(
      'nodes_need_repair',
      'Nodes to be compared whole',
      Object.keys(figures.needsRepair).length,
    )
  }
}

function setAlarms(registry: MetricsRegistry, { alarms, underReplicated, copies }: ClusterCondition): void {
  const active = registry.labelled('alarms', 'What is wrong now', 'code', 'severity', 'shard', 'node')
  active.reset()
  for (const { code, severity, shard = '', node = '' } of alarms) active.inc({ code, severity, shard, node })
  registry.set('under_replicated_photos', 'Photos with too few copies', underReplicated)
  const ofShards = registry.labelled(
    'shard_under_replicated_photos',
    'Photos of a shard with too few copies',
    'shard',
  )
  ofShards.reset()
  for (const [shard, { missing }] of copies) if (missing !== undefined) ofShards.set({ shard }, missing)
}
