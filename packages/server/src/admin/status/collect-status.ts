// Collects everything that `status` shows. `status --json` prints the same object.
import {
  type BackupRecord,
  type DaemonEntry,
  type QueueFigures,
  readBackupRecords,
} from '@backpack/cluster-model'
import {
  countByTarget,
  describeGeneration,
  describeVariantCache,
  type GenerationReport,
  readGeneration,
  type OriginReport,
  readOriginReports,
  type ShownRepair,
  type VariantCache,
} from '@backpack/coordinator/core'
import { type Forecast, forecastFor } from '@backpack/coordinator/internal'
import { dirname } from 'node:path'
import { readOpening } from '../../directory/opening-report.js'
import { coordinatorUrls } from '../coordinator-urls.js'
import type { HistoryStatus } from './collect-history.js'
import { collectRetention, type RetentionStatus } from './collect-retention.js'
import {
  queryCondition,
  type ShownAlarm,
  type ShownBacklog,
  type ShownCondition,
  type ShownWork,
} from './query-condition.js'
import { queryJobs, type ShownJob } from './query-jobs.js'
import type { NodeState } from './query-nodes.js'
import type { Server } from '../with-server.js'
import { describeAddress } from '../cluster-options.js'

const parkedListedMax = 1_000
const generationShownMs = 7 * 86_400_000

export interface ClusterStatus {
  readonly cluster: string
  readonly atMs: number
  readonly shards: readonly ShardStatus[]
  readonly servers: readonly ServerStatus[]
  readonly retention?: RetentionStatus
  readonly history?: HistoryStatus
  /** Only for a server: its targets, the latest first. */
  readonly backups?: readonly BackupRecord[] | undefined
  /** Missing unless a bucket has an origin. */
  readonly origins?: readonly OriginReport[] | undefined
  /** Missing unless a bucket sends events, and a coordinator responds. */
  readonly events?: readonly ShownBacklog[] | undefined
  readonly rolledBack?: ShownCondition['rolledBack']
  /** Recent refusals for lack of CPU, and pictures that exceed the time limit. */
  readonly imageProblems?: ShownCondition['imageProblems']
  /** Missing unless variants are in use. */
  readonly variantCache?: VariantCache | undefined
  /** The generation of variants for stored photos that is running, or has ended within the last week. */
  readonly generation?: GenerationReport | undefined
  /** The long work that is in progress. */
  readonly work?: readonly ShownWork[] | undefined
  /** Only for a server that was observed for a day. */
  readonly forecast?: Forecast | undefined
  readonly queue: QueueStatus
  readonly daemons: readonly DaemonEntry[]
  /** The background jobs of all daemons that respond. */
  readonly jobs: readonly ShownJob[]
  /** How many multipart uploads the last sweep found orphaned, by bucket. */
  readonly orphanedUploads?: Readonly<Record<string, number>>
  /** Set if coordinators are registered, but none responded in time. Then the alarms that only they can raise are missing. */
  readonly areCoordinatorsSilent?: true
  /** Problems of the model. They are among the alarms, too. */
  readonly problems: readonly string[]
  /** Everything that is wrong, the worst first. */
  readonly alarms: readonly ShownAlarm[]
  /** The photos with too few copies. Null if that is unknown. */
  readonly underReplicated: number | null
}

export interface ShardStatus {
  readonly id: string
  readonly writable: boolean
  /** Null while unknown. */
  readonly capacityBytes: number | null
  readonly currentBytes: number
  /** The photos with too few copies. Null if that is unknown. */
  readonly underReplicated: number | null
  /** Null if none is in progress. */
  readonly repair: ShownRepair | null
  /** Ids of servers. */
  readonly nodes: readonly string[]
}

export interface ServerStatus {
  readonly id: string
  readonly url: string
  readonly state: NodeState
  /** Only for a store that `backpack start` runs. Absolute, or relative to its data directory. */
  readonly directory?: string | undefined
}

export type QueueStatus =
  | { readonly where: string; readonly figures: QueueFigures }
  /** Why there are no figures. */
  | { readonly error: string }

/** Queries each component separately, with its own deadline. If one does not respond, the status says so and has the rest. */
export async function collectStatus(server: Server, signal: AbortSignal): Promise<ClusterStatus> {
  const { tree, address } = server
  const { snapshot } = await server.watch()
  const { shards, servers, daemons, problems } = snapshot
  // Loaded only here, because the HTTP client takes a while to load.
  const { queryNodes } = await import('./query-nodes.js')
  const { figuresIn, queryStats } = await import('../../disks/query-stats.js')
  const [states, reports, { status: queue, parked }, reported, { jobs, orphanedUploads }] = await Promise.all(
    [
      queryNodes(servers.values(), signal),
      queryStats(servers.values(), signal),
      readQueue(server),
      queryCondition(snapshot, signal),
      queryJobs(snapshot, signal),
    ],
  )
  signal.throwIfAborted()
  const figures = 'error' in queue ? undefined : queue.figures
  const backups =
    snapshot.setup !== 'daemons' ? await readBackupRecords(tree).catch(() => undefined) : undefined
  const { judgeHere } = await import('./judge-here.js')
  const condition =
    reported ??
    (await judgeHere({
      tree,
      model: snapshot,
      states,
      figures: figuresIn(reports),
      queue: figures,
      parked,
      backups,
    }))
  const originProblems: string[] = []
  const origins = await readOriginReports(tree, snapshot).catch(() => {
    originProblems.push('The progress of the moves cannot be read, so keep their origins')
    return []
  })
  const { collectHistory } = await import('./collect-history.js')
  const history = await collectHistory(tree, snapshot, { reports, queue: figures })
  const work = reported?.work ?? []
  const opening = 'file' in address ? await readOpening(dirname(address.file)) : undefined
  const starting = (opening?.work ?? [])
    .filter(({ title }) => !work.some((each) => each.title === title))
    .map((each) => ({ kind: 'opening', ...each }))
  const treeProblems =
    tree.state === 'connected'
      ? []
      : ['The cluster configuration cannot be read: showing its last known state']
  const atMs = Date.now()
  // An unreachable tree has an alarm.
  const forecast = await forecastFor({ tree, snapshot }, atMs, (id) => reports.get(id)?.figures).catch(
    () => undefined,
  )
  const recorded = await readGeneration(tree).catch(() => undefined)
  const generation = recorded && describeGeneration(recorded, atMs)
  return {
    cluster: describeAddress(address),
    atMs,
    shards: [...shards.values()].map(({ id, readOnly, capacityBytes, currentBytes, nodes }) => ({
      id,
      writable: !readOnly,
      capacityBytes: capacityBytes ?? null,
      currentBytes,
      underReplicated: condition.ofShards.get(id) ?? null,
      repair: condition.repairs.get(id) ?? null,
      nodes: nodes.map((node) => node.id),
    })),
    servers: [...servers.values()].map(({ id, url, localDirectory }) => ({
      id,
      url,
      state: states.get(id) ?? 'down',
      directory: localDirectory,
    })),
    retention: collectRetention(snapshot, figuresIn(reports)),
    history,
    backups,
    origins: origins.length === 0 ? undefined : origins,
    events: reported?.events,
    rolledBack: reported?.rolledBack,
    imageProblems: reported?.imageProblems,
    variantCache: describeVariantCache(
      snapshot,
      (id) => reports.get(id)?.figures,
      reported?.variantRequests ?? { hits: 0, misses: 0 },
    ),
    generation: atMs - (generation?.endedAtMs ?? atMs) < generationShownMs ? generation : undefined,
    work: [...starting, ...work],
    forecast,
    queue,
    daemons,
    jobs,
    orphanedUploads,
    ...(reported === undefined && coordinatorUrls(snapshot).length > 0 && { areCoordinatorsSilent: true }),
    problems: [...treeProblems, ...originProblems, ...problems],
    alarms: condition.alarms,
    underReplicated: condition.underReplicated,
  }
}

interface ReadQueue {
  readonly status: QueueStatus
  /** How many parked copies each node waits for, by its id. */
  readonly parked: ReadonlyMap<string, number>
}

async function readQueue(server: Server): Promise<ReadQueue> {
  try {
    const queue = await server.queue()
    const figures = await queue.figures()
    const parked = figures.parked === 0 ? [] : await queue.parked(parkedListedMax)
    return { status: { where: queue.where, figures }, parked: countByTarget(parked) }
  } catch (error) {
    return { status: { error: (error as Error).message }, parked: new Map() }
  }
}
