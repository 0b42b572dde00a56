// Local stores, a coordinator and a replicator in one process: a server, or one member of a cluster.
import {
  type ServerNode,
  closeAll,
  type Closer,
  type ClusterTree,
  treePaths,
  watchCluster,
  noteQueuedMisses,
} from '@backpack/cluster-model'
import { ClusterError, type Retention } from '@backpack/protocol'
import { Ballast, isDiskFull, Jobs, within } from '@backpack/system'
import { Replicator } from '@backpack/replicator/internal'
import { Coordinator, type Place, placeOf, type WorkerSettings } from '@backpack/coordinator/internal'
import type { Core } from '@backpack/coordinator/core'
import { join, resolve } from 'node:path'
import { scheduleBackups } from '../backup/schedule.js'
import { ballastBytes, dataFiles, describeFullDisk, refuseStart } from '../directory/data-directory.js'
import { OpeningReport } from '../directory/opening-report.js'
import { LocalStores } from '../disks/local-stores.js'
import { ModelCopier } from '../takeover/model-copier.js'
import { watchForSuccessor } from '../takeover/refuse-replaced.js'
import { readIdentity } from '../takeover/server-identity.js'
import { listenAsSuccessor } from '../takeover/successor.js'
import { compareWithLastStart, recordStart } from '../options/record-options.js'
import type { ServerOptions } from './server-options.js'
import { watchProcess } from './watch-process.js'
import { openMember } from './open-member.js'
import { openOwnConfiguration } from './open-own-configuration.js'
import { waitForSiblings } from '../member/wait-for-siblings.js'
import { planComparisons } from './plan-comparisons.js'
import { checkCopyRecord } from './check-copy-record.js'

const catchUpMsMax = 10_000
/** The process ends too soon to remove a compacted volume later. */
const commandSettings = { maintenance: false, compactGraceMs: 0, migrates: false }

export interface ServerCopy extends Place {
  readonly shard: string
  /** Why a local store does not run. */
  readonly problem: string | undefined
}

export interface OpenServer {
  /** It has no listeners yet. */
  readonly coordinator: Coordinator
  readonly opening: OpeningReport
  /** What another process needs to serve the same stores. */
  readonly workerSettings: WorkerSettings
  readonly copies: readonly ServerCopy[]
  /** The ids of the shards of which no copy could be opened. */
  readonly lostShards: readonly string[]
  /** False if the server cannot become ready until a missing disk returns. */
  readonly canBecomeReady: boolean
  /** The setting at the start. */
  readonly retention: Retention | undefined
  /** How many copies were still to be made when the previous process ended. */
  readonly queuedAtStart: number
  readonly warnings: readonly string[]
  /** Call it when the ports are open. It records the options, and listens for a server that this one has replaced. Returns further warnings. */
  readonly completeStart: () => Promise<readonly string[]>
  /** Drains the coordinator's listeners, then stops everything. Queued tasks stay queued. */
  readonly close: () => Promise<void>
}

/** @internal Throws START_REFUSED and the errors of its parts, such as EADDRINUSE. Then nothing is left running. */
export async function openServer(given: ServerOptions): Promise<OpenServer> {
  const declared =
    given.declaration &&
    (await (await import('./declare-at-start.js')).StartDeclaration.read(given.declaration, given))
  const options = {
    ...given,
    access: given.access && { ...given.access, firstBucket: declared?.firstBucket },
  }
  const { directory, isTemporary = false, storePort = 0, log, onFatal } = options
  const { isCommand = false, member } = options
  const closers: Closer[] = []
  try {
    const ballast = new Ballast(join(directory, dataFiles.ballast))
    const { tree, clusterSecret, queue, redis, membership, setUp } = await (member === undefined
      ? openOwnConfiguration(options, ballast, closers)
      : openMember({ ...options, member }, ballast, closers))
    const jobs = new Jobs(log)
    const noteStarted = await watchProcess(options, jobs, closers)
    const queuedAtStart = (await queue?.figures())?.total ?? 0
    const watch = await watchCluster(tree)
    closers.push(() => watch.close())

    const opening = new OpeningReport(directory, options.onProgress)
    closers.push(() => opening.close())
    const shared = { directory, clusterSecret, opening, signal: options.signal }
    const settings = { ...options.store, ballast: !isTemporary, ...(isCommand && commandSettings) }
    const stores = new LocalStores({ ...shared, tree, watch, settings, firstPort: storePort, log, onFatal })
    closers.push(() => stores.close())
    const version = await readIdentity(tree)
    await declared?.noteBuckets(tree)
    const { retention, ...applied } = await setUp(stores)
    await checkCopyRecord(tree, stores)
    if (member === undefined && queue !== undefined) await noteQueuedMisses(tree, queue, watch.snapshot)
    if (member === undefined && !isCommand) await planComparisons(tree, stores, log)
    const warnings = [...applied.warnings, ...((await declared?.apply(tree, clusterSecret)) ?? [])]
    if (!isCommand)
      warnings.push(...(await compareWithLastStart(tree, { directory, current: options.startOptions })))

    const copier =
      clusterSecret === undefined || member !== undefined
        ? undefined
        : await ModelCopier.open({ tree, watch, directory, clusterSecret, log, jobs, onNote: options.onNote })
    closers.push(async () => copier?.close())

    const daemon = {
      cluster: tree,
      queue,
      redis: redis && { ...redis, password: redis.password?.reveal() },
      log,
      clusterSecret: clusterSecret?.reveal(),
      directStores: stores.direct,
    }
    const replicator = await Replicator.open(daemon)
    closers.push(() => replicator.close())
    if (member !== undefined && !isCommand) closers.push(() => waitForSiblings(tree, watch, options.onNote))
    const { images, limits, s3Domains, trustedProxies, encryptedDisks } = options
    const spoolDirectory = options.spoolDirectory ?? join(directory, dataFiles.spool)
    const otherJobs = () => [...jobs.status(), ...replicator.jobs]
    const serving = {
      spoolDirectory,
      images,
      limits,
      s3Domains,
      trustedProxies,
      encryptedDisks,
      requestLog: options.requestLog,
    }
    const coordinator = await Coordinator.open({ ...daemon, ...serving, otherJobs, mayLead: !isCommand })
    const workerSettings = {
      cluster: { file: resolve(directory, dataFiles.model) },
      ballast: queue && { path: join(directory, dataFiles.ballast), sizeBytes: ballastBytes },
      options: { ...serving, clusterSecret: daemon.clusterSecret },
    }
    closers.push(() => coordinator.close())
    if (member === undefined && !isCommand)
      closers.push(
        async () => void (await Promise.allSettled([replicator.stopRepairs(), coordinator.close()])),
      )
    coordinator.exportMetrics(async () => [...(await stores.metrics()), await replicator.metrics()])
    // The watch may not have seen the stores that were added a moment ago, and they would be stopped.
    if (member !== undefined) await untilCurrent(tree, watch)
    if (!isCommand) stores.follow(jobs)
    if (!isTemporary) ballast.maintain(jobs, () => ballastBytes)
    closers.push(() => ballast.close())
    const backups = isCommand
      ? []
      : await scheduleBackups(options.backups ?? [], { tree, jobs, onNote: options.onNote })
    closers.push(async () => void (await Promise.all(backups.map((job) => job.close()))))

    const { status, served } = coordinator.core as Core
    served.findDeclarationProblem = () => declared?.problem(tree)
    let closing: Promise<void> | undefined
    const close = () => (closing ??= closeAll(closers))
    // A program that embeds the server may only log the error, so the server also closes itself.
    const onReplaced = (error: Error) => {
      onFatal(error)
      close().catch((err: unknown) => log.error({ err }, 'the server could not be closed'))
    }
    const completeStart = async () => {
      if (!isCommand && !isTemporary) status.dailyTraffic.storeIn(resolve(directory, dataFiles.traffic))
      stores.describeMachine = ({ fitness, traffic }) =>
        typeof traffic === 'string'
          ? status.describeTraffic(traffic)
          : status.describeMachine(fitness !== undefined && closing === undefined)
      closers.push(async () => membership?.announceStop())
      const nodes = [...watch.snapshot.servers.values()]
      const ports = version && (await listenAsSuccessor(directory, { ...version, nodes }))
      closers.push(async () => ports?.close())
      const unrecorded = options.startOptions && (await recordStart(tree, options.startOptions))
      noteStarted()
      return [...(ports?.warnings ?? []), ...(unrecorded ?? [])]
    }
    const unreachableNodes = () =>
      status.figures().nodes.flatMap(({ id, isUp }) => (isUp ? [] : (watch.snapshot.servers.get(id) ?? [])))
    if (membership === undefined) {
      const guard = watchForSuccessor(tree, { directory, jobs, unreachableNodes, onReplaced })
      closers.push(() => guard.close())
    } else membership.follow({ watch, jobs, onRefused: onReplaced })

    const shards = [...coordinator.snapshot.shards.values()]
    const copies = shards.flatMap(({ id: shard, nodes }) =>
      nodes.map((node) => ({ shard, ...placeOf(node, directory), problem: stores.problemOf(node.id) })),
    )
    const lostShards = shards.flatMap(({ id, nodes }) =>
      nodes.every((node) => stores.problemOf(node.id) !== undefined) ? id : [],
    )
    const isClosed = ({ id, localDirectory }: ServerNode) =>
      localDirectory !== undefined && !stores.running.some((store) => store.id === id)
    const canBecomeReady = await status.readiness.isPossibleWithout(isClosed)
    void copier?.superseded.then(onReplaced)
    return {
      coordinator,
      opening,
      workerSettings,
      copies,
      lostShards,
      canBecomeReady,
      retention,
      queuedAtStart,
      warnings,
      completeStart,
      close,
    }
  } catch (error) {
    await closeAll(closers).catch((err: unknown) => log.error({ err }, 'the server could not be closed'))
    if (isDiskFull(error))
      refuseStart(
        describeFullDisk(error, directory),
        'Free some space on that disk. A few megabytes are enough to start.',
      )
    throw error
  }
}

/** Throws TREE_AWAY. */
async function untilCurrent(
  tree: ClusterTree,
  watch: Awaited<ReturnType<typeof watchCluster>>,
): Promise<void> {
  await tree.get(treePaths.serversMap)
  const caughtUp = watch.catchUp().then(() => true)
  if ((await within(catchUpMsMax, caughtUp)) === undefined)
    throw new ClusterError('TREE_AWAY', 'ZooKeeper does not respond')
}
