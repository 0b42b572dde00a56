// Collects what complete-since.ts needs to judge the history of a bucket: the queue, the epoch records and the reports of the nodes.
import type { EpochRecord, QueueFigures, ServerNode, Shard } from '@backpack/cluster-model'
import { codeOf, mayBeEmptiedAtMs } from '@backpack/protocol'
import { historyReportSchema } from '@backpack/store-client'
import * as z from 'zod'
import { completeSince, type NodeHistory } from './complete-since.js'
import { queryDataLoss } from '../../consistency/completeness.js'
import type { ConsistencyContext, ConsistencyScope } from '../../consistency/consistency-context.js'
import { bucketOf, withShards } from '../../consistency/current-bucket.js'

/** A version is older than its task by the duration of its write. */
const queuedAfterMsMax = 60_000

const statsSchema = z.object({ history: historyReportSchema })

export interface CompleteSinceOptions {
  /** The time of interest. See completeSince(). */
  readonly atMs: number
  /** The ids of nodes whose versions the caller could not read. They count as unreachable. */
  readonly without?: ReadonlySet<string> | undefined
}

/**
 * Returns the time since which the bucket's history is complete, like completeSince(). It vouches only for versions that were read
 * before the call, because compaction may drop more at any moment. Throws like bucketOf().
 */
export async function queryCompleteSince(
  scope: ConsistencyScope,
  { atMs, without }: CompleteSinceOptions,
): Promise<number> {
  const { context } = scope
  // A replicator tells a store about a gap before it closes the task or clears the record. So these are read before the stores.
  const [figures, records] = await Promise.all([
    context.queue.queryFigures(),
    context.incompleteNodes.records(),
  ])
  const queryNode = async (node: ServerNode, shard: Shard): Promise<NodeHistory> => {
    const { id } = node
    if (without?.has(id) === true) return { id, report: undefined }
    const record = records.get(id)
    const report = await queryReport(context, node, { record, isAlone: shard.nodes.length === 1 })
    // Its tasks may be on a Redis server that does not respond.
    const isBehind = context.currentCopies.of(shard)?.behind.includes(node) === true
    const mayHaveTasks = isBehind && figures?.serversUp !== figures?.servers
    return { id, report, lagsFromMs: mayHaveTasks ? 0 : lagOf(id, figures, record) }
  }
  const shards = await withShards(scope, (all) =>
    Promise.all(all.map((shard) => Promise.all(shard.nodes.map((node) => queryNode(node, shard))))),
  )
  const emptiedAtMs = mayBeEmptiedAtMs(context.watch.snapshot.retention, bucketOf(scope).namespace)
  return completeSince({ shards, emptiedAtMs }, atMs)
}

/**
 * Like queryCompleteSince(), for display only: it takes responses that the caller has already, by node id, and knows of a wiped store
 * only once a replicator has recorded it. The history is complete at every time from the result on.
 */
export function completeSinceOfShards(
  shards: readonly Shard[],
  responses: ReadonlyMap<string, { readonly stats: unknown; readonly record: EpochRecord | undefined }>,
  queue: QueueFigures | undefined,
): number {
  const histories = shards.map(({ nodes }) =>
    nodes.map(({ id }): NodeHistory => {
      const { stats, record } = responses.get(id) ?? {}
      const hasLostData = (record?.problem ?? 'new') !== 'new'
      const report = reportIn(stats, { record, isAlone: nodes.length === 1, hasLostData })
      return { id, report, lagsFromMs: lagOf(id, queue, record) }
    }),
  )
  const restoresMs = histories
    .flat()
    .flatMap(({ report }) => report?.restored ?? [])
    .map(({ untilMs }) => untilMs)
  return Math.max(completeSince({ shards: histories, emptiedAtMs: 0 }, Date.now()), ...restoresMs)
}

async function queryReport(
  context: ConsistencyContext,
  node: ServerNode,
  { record, isAlone }: { record: EpochRecord | undefined; isAlone: boolean },
): Promise<NodeHistory['report']> {
  try {
    const { stats, hasLostData } = await queryDataLoss(context, node, record)
    return reportIn(stats, { record, isAlone, hasLostData })
  } catch (error) {
    if (codeOf(error) === undefined) throw error
    return undefined
  }
}

function reportIn(
  stats: unknown,
  {
    record,
    isAlone,
    hasLostData,
  }: { record: EpochRecord | undefined; isAlone: boolean; hasLostData: boolean },
): NodeHistory['report'] {
  const report = statsSchema.safeParse(stats).data?.history
  if (report === undefined || !hasLostData) return report
  // No repair ever clears the record of a shard's only node. Its history begins when the loss was noticed.
  if (!isAlone || record?.sinceMs === undefined || record.problem === 'misplaced') return undefined
  return { ...report, keptSinceMs: Math.max(report.keptSinceMs, record.sinceMs) }
}

/** See NodeHistory.lagsFromMs. A node that was never compared with its shard may lack anything. */
function lagOf(
  id: string,
  figures: QueueFigures | undefined,
  record: EpochRecord | undefined,
): number | undefined {
  if (figures === undefined || id in figures.needsRepair || record?.run === undefined) return 0
  const tasks = figures.byTarget === undefined ? figures.total : (figures.byTarget[id] ?? 0)
  return tasks === 0 ? undefined : Date.now() - figures.oldestAgeMs - queuedAfterMsMax
}
