// Opens the core, and leads from each member of its interface to the code that does the work.
import {
  type Closer,
  openCluster,
  type ClusterTree,
  type ClusterWatch,
  type ReplicationQueue,
} from '@backpack/cluster-model'
import { hostname } from 'node:os'
import { BucketPhotos } from './bucket/bucket-photos.js'
import type { Core, CoreShard } from './core.js'
import type { CoreContext } from './core-context.js'
import { handleDelete } from './delete/handle-delete.js'
import { queryNode } from './nodes/query-node.js'
import { ShardSizes } from './nodes/shard-sizes.js'
import type { ResolvedOptions } from './options.js'
import { handleGet, handleHead } from './read/handle-read.js'
import { inspectReplicas, locateBlob } from './read/locate-blob.js'
import { readFromNodes } from './read/read-from-nodes.js'
import { shardToRead } from './read/shard-to-read.js'
import { findOriginal, readVariant, storeVariant } from './variants.js'
import { prepareSpool, guardSpool } from './receive/spool-file.js'
import { ClusterStatus } from './status/cluster-status.js'
import { handleDeletedVersions, handleUndelete } from './undelete/handle-undelete.js'
import { handlePut } from './upload/handle-put.js'
import { Jobs } from '@backpack/system'
import { HttpNodeClient, StoreRequests } from '@backpack/store-client'
import { BodyReader } from '@backpack/http-server'
import { AlarmWatch } from './alarms/alarm-watch.js'
import { PartListCache, KnownPlaces } from './nodes/bucket-caches.js'
import { PartsMaintenance } from './bucket/parts-maintenance.js'
import { InFlight, UploadCounters } from './receive/upload-counters.js'
import { ClockCheck } from './nodes/node-figures.js'
import { NodeStats } from './nodes/node-stats.js'
import { WriteMeasurements } from './nodes/write-measurements.js'
import { SharedDraw } from './nodes/shared-draw.js'
import { NodeHealth, Stragglers } from './nodes/node-health.js'
import { NodeProbe } from './nodes/node-probe.js'
import { QueueLink } from './queue/queue-link.js'
import { ReadRepair } from './queue/read-repair.js'
import { bodyErrors, UploadReceiver } from './receive/receive-upload.js'
import { ServedCounts } from './served-counts.js'
import { StoreUuids } from './nodes/store-uuids.js'
import { StatsdReporter } from './status/statsd.js'
import { OrphanCopies } from './nodes/orphan-copies.js'

/**
 * Resolves when the model has been read. Adds a function to `closers` for everything that it starts, even if it throws TREE_AWAY,
 * CLIENT_MISSING or SPOOL_FAILED.
 */
export async function openCore(options: ResolvedOptions, closers: Closer[]): Promise<Core> {
  await prepareSpool(options.spoolDirectory)
  const { tree, watch, queue } = await openCluster(options, closers)
  const sizes = new ShardSizes({ tree, watch, log: options.log }, `${hostname()}:${process.pid}`)
  closers.push(() => sizes.close())
  const context = makeContext(options, { tree, watch, queue, sizes }, closers)
  return { ...context, ...coreOf(context) }
}

function coreOf(context: CoreContext): Core {
  const { tree, watch, nodes, health, receiver, served, limits, log } = context
  return {
    put: (request) => handlePut(context, request),
    shard: (id) => new ShardBlobs(context, id),
    bucket: (name) => new BucketPhotos(context, name),
    replicas: {
      forward: (blob, attempt) => readFromNodes(context, blob, attempt),
      locate: (blob) => locateBlob(context, blob),
      inspect: (blob) => inspectReplicas(context, blob),
      stats: (node) =>
        queryNode(health, node, () =>
          nodes.getJson(node, '/-/stats', AbortSignal.timeout(limits.statsAnswerMs)),
        ),
    },
    variants: {
      findOriginal: (address) => findOriginal(context, address),
      read: (original, key, accept) => readVariant(context, { original, key }, accept),
      store: (original, key, variant) => storeVariant(context, { original, key }, variant),
      watchUploads: (watcher) => {
        context.images.watcher = watcher
      },
    },
    receiver,
    status: new ClusterStatus(context),
    served,
    snapshot: () => watch.snapshot,
    tree,
    limits,
    log,
  }
}

class ShardBlobs implements CoreShard {
  readonly #context: CoreContext
  readonly #id: string

  constructor(context: CoreContext, id: string) {
    this.#context = context
    this.#id = id
  }

  model() {
    return shardToRead(this.#context, this.#id)
  }

  open(name: string) {
    return handleGet(this.#context, { shardId: this.#id, name })
  }

  head(name: string) {
    return handleHead(this.#context, { shardId: this.#id, name })
  }

  delete(name: string) {
    return handleDelete(this.#context, { shardId: this.#id, name })
  }

  undelete(name: string, options?: { readonly version?: string | undefined }) {
    return handleUndelete(this.#context, { shardId: this.#id, name, version: options?.version })
  }

  deletedVersions(name: string) {
    return handleDeletedVersions(this.#context, { shardId: this.#id, name })
  }
}

// Assembles the context of a coordinator, after its tree, model and queue were opened.

/** What was opened before. */
interface OpenedResources {
  readonly tree: ClusterTree
  readonly watch: ClusterWatch
  readonly queue: ReplicationQueue
  readonly sizes: ShardSizes
}

/** Adds a function to `closers` for everything that it starts. */
function makeContext(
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
