// Opens the core: reads the model, creates the components that core-context.ts lists, and starts their jobs.
import { type Closer, keepRestricted, openCluster } from '@backpack/cluster-model'
import { BodyReader, Departures } from '@backpack/http-server'
import {
  type DiskWatch,
  HttpNodeClient,
  isSecretAccepted,
  StoreFences,
  StoreRequests,
} from '@backpack/store-client'
import { Jobs } from '@backpack/system'
import { AlarmWatch } from './alarms/alarm-watch.js'
import { GrowthWatch } from './alarms/growth-watch.js'
import { BucketReopener } from './consistency/closed-buckets.js'
import { LifecycleJob } from './bucket/lifecycle/lifecycle-job.js'
import { findChangedUploads } from './history/versions/find-changed-uploads.js'
import { PartsMaintenance } from './bucket/multipart/parts-maintenance.js'
import { UsageJob } from './bucket/usage/usage-job.js'
import { IntentCleanup } from './consistency/write-intents.js'
import { ClusterClock } from './clock/cluster-clock.js'
import { VersionClock } from './clock/version-clock.js'
import { type Core, coreOf } from './core.js'
import type { CoreContext } from './core-context.js'
import { Leadership } from './leadership.js'
import { ModelVersion } from './consistency/model-version.js'
import { KnownPlaces, makePartListCache } from './bucket-caches.js'
import { fetchDigests, publishDigests } from './consistency/bucket-digests.js'
import { IncompleteNodes } from './consistency/incomplete-nodes.js'
import { IncompleteShards } from './consistency/incomplete-shards.js'
import { IntentReader } from './consistency/intent-reader.js'
import type { NodeFigures } from './nodes/measurements.js'
import { ClockCheck } from './nodes/node-figures.js'
import { NodeHealth, Stragglers } from './nodes/node-health.js'
import { NodeProbe } from './nodes/node-probe.js'
import { NodeRechecks } from './consistency/node-rechecks.js'
import { sumReleasedParts } from './history/versions/sum-released-parts.js'
import { Quotas } from './quota/quotas.js'
import { NodeStats } from './nodes/node-stats.js'
import { OrphanCopies } from './nodes/orphan-copies.js'
import { ReadLeases } from './consistency/read-leases.js'
import { RetentionDelivery } from './history/trash/deliver-retention.js'
import { ShardSizes } from './nodes/shard-sizes.js'
import { SharedDraw } from './placement/shared-draw.js'
import { StoreUuids } from './nodes/store-uuids.js'
import { WriteMeasurements } from './nodes/write-measurements.js'
import type { ResolvedOptions } from './options.js'
import { QueueLink } from './queue/queue-link.js'
import { ReadRepair } from './queue/read-repair.js'
import { bodyErrors, UploadReceiver } from './receive/receive-upload.js'
import { SpoolCheck } from './receive/spool-check.js'
import { guardSpool, prepareSpool } from './receive/spool-file.js'
import { InFlight, UploadCounters } from './receive/upload-counters.js'
import { RequestLog } from './request-log.js'
import { ServedCounts } from './served-counts.js'
import { BucketChecks } from './status/bucket-checks.js'
import { StatsdReporter } from './status/statsd.js'
import { DailyTraffic } from './traffic/daily-traffic.js'
import { TrafficMeter } from './traffic/traffic-meter.js'
import { TrafficHistory } from './traffic-history.js'
import { KeyMeter } from './key-activity/key-meter.js'
import { KeyRecorder } from './key-activity/key-recorder.js'
import { MassDeletionJob } from './mass-deletion/mass-deletion-job.js'
import { copiesOf } from './nodes/node-disks.js'
import { OriginJob } from './bucket/origin/origin-job.js'
import { readMoveProblems } from './bucket/origin/origin-report.js'
import { Origins } from './bucket/origin/origins.js'
import { EventLink } from './events/event-link.js'
import { EventSender } from './event-delivery/event-sender.js'
import { CurrentCopies } from './consistency/current-copies.js'

/**
 * Resolves when the model has been read. Adds a function to `closers` for everything that it starts, even if it throws TREE_AWAY,
 * CLIENT_MISSING or SPOOL_FAILED.
 */
export async function openCore(options: ResolvedOptions, closers: Closer[]): Promise<Core> {
  const { limits, log, copies, random, spoolDirectory, statsd, freeSpaceLimits, clusterSecret } = options
  await prepareSpool(spoolDirectory)
  const { tree, watch, queue } = await openCluster(options, closers)
  const leadership = new Leadership(tree, options.mayLead)
  closers.push(() => leadership.close())
  const model: ModelVersion = new ModelVersion({
    tree,
    watch,
    limits,
    fetchDigests: (modelMin) => fetchDigests({ watch, nodes, health, limits }, modelMin),
  })
  const fences = new StoreFences({
    model: () => model.current,
    onNewerModel: (newer) => model.noteNewer(newer),
  })
  const health = new NodeHealth()
  const diskWatch: DiskWatch = ({ id }, sentAtMs) => {
    const node = watch.snapshot.servers.get(id)
    // The next call has the new report.
    if (node !== undefined && health.disks.has(id)) void leases.refresh(node)
    return health.disks.verdictOn(id, sentAtMs, copiesOf(watch.snapshot, id))
  }
  const nodes = new HttpNodeClient({
    connectionsPerNodeMax: limits.nodeConnectionsMax,
    clusterSecret,
    fences,
    directStores: options.directStores,
    diskWatch,
  })
  const reads = new StoreRequests({
    connectionsPerNodeMax: limits.nodeConnectionsMax,
    connectMs: limits.connectMs,
    silenceMsMax: limits.readSilenceMsMax,
    // Each read takes a connection. Workers together would open them faster than a busy store accepts them, and time out.
    slotsPerNode: options.isWorker ? Math.ceil(limits.nodeConnectionsMax / 8) : undefined,
    clusterSecret,
    fences,
    directStores: options.directStores,
    diskWatch,
  })
  const jobs = new Jobs(log, options.otherJobs)
  if (!options.isWorker && !options.isCommand)
    await keepRestricted({ tree, watch }, { jobs, isSecretAccepted }, closers)
  const requestLog =
    options.requestLog === undefined ? undefined : await RequestLog.open(options.requestLog, jobs)
  closers.push(async () => requestLog?.close())
  const incompleteShards = await IncompleteShards.open({ tree, jobs })
  closers.push(() => incompleteShards.close())
  const incompleteNodes = new IncompleteNodes(tree)
  closers.push(() => incompleteNodes.close())
  const currentCopies = await CurrentCopies.open({
    tree,
    watch,
    model,
    queue,
    nodes,
    health,
    limits,
    jobs,
    log,
  })
  closers.push(() => currentCopies.close())
  const bodies = new BodyReader(limits, bodyErrors)
  const spoolSpace = guardSpool(spoolDirectory, options.spoolReserveBytes)
  const spool = new SpoolCheck({
    directory: spoolDirectory,
    isInDataDirectory: watch.snapshot.setup !== 'daemons',
    space: spoolSpace,
    jobs,
    everyMs: limits.failingAfterMs / 6,
  })
  closers.push(() => spool.close())
  const writes = new WriteMeasurements()
  const sizes = new ShardSizes({ tree, watch, leadership, log })
  const signs = clusterSecret !== undefined
  const uuids = new StoreUuids({ tree, watch, queue, nodes, currentCopies, log, signs })
  const meter = new TrafficMeter(watch)
  const dailyTraffic: DailyTraffic = new DailyTraffic({
    meter,
    watch,
    jobs,
    readSizes: (how) => usage.readCheaply(how),
  })
  closers.push(() => dailyTraffic.close())
  const counters = {
    watch,
    uploads: new UploadCounters(limits),
    served: new ServedCounts(meter, new KeyMeter(watch)),
  }
  const keyRecorder =
    options.isWorker || options.isCommand ? undefined : new KeyRecorder({ ...counters, tree, jobs })
  closers.push(async () => keyRecorder?.close())
  const history = new TrafficHistory(counters)
  const retention = new RetentionDelivery({
    log,
    tree,
    watch,
    nodes,
    limits,
    jobs,
  })
  const onRound: StatsContext['onRound'] = (responded) => {
    incompleteNodes.refresh()
    if (!options.isCommand) leases.refreshCopies((nodeId) => responded.has(nodeId))
    if (options.isWorker) return
    retention.noteRound(responded, versions.timeMs - versions.largeLeadMs)
    maintenance.noteRound()
    history.note()
    dailyTraffic.update()
    keyRecorder?.noteRound()
    alarms.evaluateSoon()
  }
  const clock = new ClusterClock({ watch, limits, poll: (): Promise<void> => nodeStats.pollNow() })
  const versions = new VersionClock({ clock, tree, watch, health, limits, log })
  closers.push(() => versions.close())
  const nodeStats = startNodeStats(options, {
    clock,
    versions,
    watch,
    nodes,
    health,
    writes,
    leadership,
    sizes,
    uuids,
    jobs,
    onRound,
  })
  const leases: ReadLeases = new ReadLeases({ watch, nodes, limits, model, health })
  const queueLink = new QueueLink(queue, { limits, log, leases, currentCopies, taskSink: options.taskSink })
  const events = new EventLink(queue, { watch, limits, log, eventSink: options.eventSink })
  closers.push(() => events.close())
  const growth =
    options.mayLead && !options.isCommand ? new GrowthWatch({ tree, watch, leadership, jobs }) : undefined
  closers.push(async () => growth?.close())
  const quotas: Quotas = new Quotas({ watch, nodes, health, limits, currentCopies }, (bucketName) =>
    sumReleasedParts({ context, bucketName }),
  )
  const alarms: AlarmWatch = new AlarmWatch({
    quotas,
    growth,
    currentCopies,
    incompleteNodes,
    incompleteShards,
    isSpoolFull: () => spool.isFull(),
    readMoveProblems: () => readMoveProblems(tree, watch.snapshot),
    served: counters.served,
    nodes,
    arePartsOverdue: (): boolean => maintenance.isOverdue,
    checkBuckets: (occasion) => bucketChecks.read(occasion),
    tree,
    watch,
    health,
    nodeStats,
    queue: queueLink,
    events,
    limits,
    jobs,
  })
  const orphans = new OrphanCopies({ nodes, health, limits, log, jobs })
  const readRepair = new ReadRepair({
    queue: queueLink,
    incompleteNodes,
    log,
    waitMs: limits.readRepairAfterMs,
  })
  const origins: Origins = new Origins(() => context)
  const context: CoreContext = {
    tree,
    watch,
    leadership,
    model,
    nodes,
    reads,
    health,
    clock,
    versions,
    rechecks: new NodeRechecks({ nodes, health, limits }),
    leases,
    images: {},
    places: new KnownPlaces(limits),
    currentCopies,
    incompleteNodes,
    incompleteShards,
    intents: new IntentReader(tree),
    partLists: makePartListCache(),
    quotas,
    origins,
    events,
    releaseParts: (owner) => maintenance.release(owner),
    orphanedUploads: new Map(),
    stragglers: new Stragglers(limits.lateNodeTriedEveryMs),
    isUp: ({ id }) => health.isUp(id),
    queue: queueLink,
    readRepair,
    alarms,
    spool,
    receiver: new UploadReceiver({ limits, spoolDirectory, spoolSpace, bodies }),
    served: counters.served,
    requestLog,
    history,
    dailyTraffic,
    departures: new Departures(limits),
    inFlight: new InFlight(),
    sharedDraw: new SharedDraw(limits),
    uploads: counters.uploads,
    orphans,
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
  const bucketChecks = new BucketChecks(context)
  const reopener = new BucketReopener(context)
  const maintenance = new PartsMaintenance(context, findChangedUploads)
  const intents = new IntentCleanup(context)
  const lifecycle = new LifecycleJob(context)
  const originJob = new OriginJob(context, origins)
  const usage = new UsageJob(context)
  const massDeletions = options.mayLead ? new MassDeletionJob(context, keyRecorder) : undefined
  const sender = options.mayLead && !options.isCommand ? new EventSender(context) : undefined
  closers.push(
    () => nodes.close(),
    () => reads.close(),
    () => bodies.close(),
    () => context.departures.close(),
    () => alarms.close(),
    () => retention.close(),
    () => nodeStats.close(),
    () => probe.close(),
    () => reopener.close(),
    () => orphans.close(),
    () => readRepair.close(),
    () => maintenance.close(),
    () => lifecycle.close(),
    async () => void (await Promise.all([originJob.close(), origins.close()])),
    () => usage.close(),
    async () => massDeletions?.close(),
    async () => sender?.close(),
    () => intents.close(),
    () => bucketChecks.close(),
  )
  if (statsd !== undefined) {
    const reporter = new StatsdReporter(context, statsd, { sendsGauges: !options.isWorker })
    closers.push(() => reporter.close())
  }
  return coreOf(context, options, () => usage.read())
}

function startNodeStats(
  { limits, log, isWorker, isCommand, statsEveryMs = () => limits.sizesEveryMs }: ResolvedOptions,
  { clock, versions, watch, nodes, health, writes, leadership, sizes, uuids, jobs, onRound }: StatsContext,
): NodeStats {
  const clocks = new ClockCheck({ log, differenceMsMax: limits.clockDifferenceMsMax })
  return new NodeStats({
    watch,
    nodes,
    health,
    clock,
    limits,
    jobs,
    // A process that starts after a jump would take the wrong clock for a steady one.
    sendsTime: !isWorker && !isCommand,
    // The leader publishes the sizes for all coordinators, so its own configuration must not delay them.
    everyMs: () => (leadership.isLeader ? Math.min(limits.sizesEveryMs, statsEveryMs()) : statsEveryMs()),
    onRound: async (responded, signal) => {
      writes.keep(watch.snapshot.servers)
      clocks.note(responded)
      versions.observe([...responded.values()].map(({ highestVersionMs }) => highestVersionMs))
      onRound(responded)
      if (!isWorker) void publishDigests({ watch, nodes, health, limits }, responded)
      if (!leadership.isLeader) return
      await sizes.publish(responded, signal)
      await uuids.publish(responded, signal)
    },
  })
}

interface StatsContext
  extends Pick<
    CoreContext,
    'clock' | 'versions' | 'watch' | 'nodes' | 'health' | 'writes' | 'leadership' | 'jobs'
  > {
  readonly sizes: ShardSizes
  readonly uuids: StoreUuids
  /** Called after each round. */
  readonly onRound: (responded: ReadonlyMap<string, NodeFigures>) => void
}
