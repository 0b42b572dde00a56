// Assembles the context of a coordinator, after its tree, model and queue were opened.
import { Jobs } from '@backpack/system'
import {
  type Closer,
  type ClusterTree,
  type ClusterWatch,
  type ReplicationQueue,
} from '@backpack/cluster-model'
import { HttpNodeClient, StoreRequests } from '@backpack/store-client'
import { BodyReader } from '@backpack/http-server'
import { AlarmWatch } from './alarms/alarm-watch.js'
import { PartListCache } from './nodes/part-list-cache.js'
import { PartsMaintenance } from './bucket/parts-maintenance.js'
import type { CoreContext } from './core-context.js'
import { InFlight } from './receive/in-flight.js'
import { ClockCheck } from './nodes/clock-check.js'
import { NodeStats } from './nodes/node-stats.js'
import { WriteMeasurements } from './nodes/write-measurements.js'
import { SharedDraw } from './nodes/shared-draw.js'
import { NodeHealth } from './nodes/node-health.js'
import { KnownPlaces } from './nodes/known-places.js'
import { Stragglers } from './nodes/stragglers.js'
import { NodeProbe } from './nodes/node-probe.js'
import type { ResolvedOptions } from './options.js'
import { QueueLink } from './queue/queue-link.js'
import { ReadRepair } from './queue/read-repair.js'
import { bodyErrors, UploadReceiver } from './receive/receive-upload.js'
import { ServedCounts } from './served-counts.js'
import { guardSpool } from './receive/spool-space.js'
import type { ShardSizes } from './nodes/shard-sizes.js'
import { StoreUuids } from './nodes/store-uuids.js'
import { StatsdReporter } from './statsd.js'
import { OrphanCopies } from './nodes/orphan-copies.js'
import { UploadCounters } from './receive/upload-counters.js'

/** What was opened before. */
export interface OpenedResources {
  readonly tree: ClusterTree
  readonly watch: ClusterWatch
  readonly queue: ReplicationQueue
  readonly sizes: ShardSizes
}

/** Adds a function to `closers` for everything that it starts. */
export function makeContext(
  options: ResolvedOptions,
  { tree, watch, queue, sizes }: OpenedResources,
  closers: Closer[],
): CoreContext {
  const {
    limits,
    log,
    copies,
    random,
    spoolDirectory,
    spoolReserveBytes,
    statsd,
    freeSpaceLimits,
    clusterSecret,
  } = options
  const nodes = new HttpNodeClient({ connectionsPerNodeMax: limits.nodeConnectionsMax, clusterSecret })
  const reads = new StoreRequests({
    connectionsPerNodeMax: limits.nodeConnectionsMax,
    connectMs: limits.connectMs,
    silenceMsMax: limits.readSilenceMsMax,
    clusterSecret,
  })
  const jobs = new Jobs(log)
  const health = new NodeHealth()
  const bodies = new BodyReader(limits, bodyErrors)
  const spoolSpace = guardSpool(spoolDirectory, spoolReserveBytes)
  const writes = new WriteMeasurements()
  const uuids = new StoreUuids({ tree, watch, nodes, log, signs: clusterSecret !== undefined })
  const onRound = () => alarms.evaluateSoon()
  const nodeStats = startNodeStats(options, { watch, nodes, health, writes, sizes, uuids, jobs, onRound })
  const queueLink = new QueueLink(queue, { limits, log })
  const alarms = new AlarmWatch({ tree, watch, health, nodeStats, queue: queueLink, limits, jobs })
  const givenUp = new OrphanCopies({ nodes, health, limits, log, jobs })
  const readRepair = new ReadRepair({ queue: queueLink, log, waitMs: limits.readRepairAfterMs })
  const served = new ServedCounts()
  const context: CoreContext = {
    tree,
    watch,
    nodes,
    reads,
    health,
    images: {},
    places: new KnownPlaces(limits),
    partLists: new PartListCache(),
    releaseParts: (owner) => maintenance.release(owner),
    stragglers: new Stragglers(limits.lateNodeTriedEveryMs),
    isUp: ({ id }) => health.isUp(id),
    queue: queueLink,
    readRepair,
    alarms,
    receiver: new UploadReceiver({ limits, spoolDirectory, spoolSpace, bodies }),
    served,
    s3Endpoints: served.s3Endpoints,
    inFlight: new InFlight(),
    sharedDraw: new SharedDraw(limits),
    uploads: new UploadCounters(limits),
    orphans: givenUp,
    limits,
    log,
    jobs,
    copies,
    random,
    writes,
    nodeStats,
    freeSpaceLimits,
  }
  const probe = new NodeProbe(context)
  const maintenance = new PartsMaintenance(context, () => sizes.held)
  closers.push(
    () => nodes.close(),
    () => reads.close(),
    () => bodies.close(),
    () => alarms.close(),
    () => nodeStats.close(),
    () => probe.close(),
    () => givenUp.close(),
    () => readRepair.close(),
    () => maintenance.close(),
  )
  if (statsd !== undefined) {
    const reporter = new StatsdReporter(context, statsd)
    closers.push(() => reporter.close())
  }
  return context
}

function startNodeStats(
  { limits, log, statsEveryMs = () => limits.sizesEveryMs }: ResolvedOptions,
  { watch, nodes, health, writes, sizes, uuids, jobs, onRound }: StatsContext,
): NodeStats {
  const clocks = new ClockCheck({ log, differenceMsMax: limits.clockDifferenceMsMax })
  return new NodeStats({
    watch,
    nodes,
    health,
    limits,
    jobs,
    // The leader publishes the sizes for all coordinators, so its own configuration must not delay them.
    everyMs: () => (sizes.held ? Math.min(limits.sizesEveryMs, statsEveryMs()) : statsEveryMs()),
    onRound: async (responded, signal) => {
      writes.keep(watch.snapshot.servers)
      clocks.note(responded)
      onRound()
      if (!sizes.held) return
      await sizes.publish(responded, signal)
      await uuids.publish(responded, signal)
    },
  })
}

interface StatsContext {
  readonly watch: ClusterWatch
  readonly nodes: HttpNodeClient
  readonly health: NodeHealth
  readonly writes: WriteMeasurements
  readonly sizes: ShardSizes
  readonly uuids: StoreUuids
  readonly jobs: Jobs
  /** Called after each round. */
  readonly onRound: () => void
}
