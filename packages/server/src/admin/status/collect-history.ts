// Finds out for `status` how far back the history is complete.
import {
  type ClusterSnapshot,
  type ClusterTree,
  epochRecordCodec,
  type QueueFigures,
  readIfValid,
  treePaths,
} from '@backpack/cluster-model'
import { isClusterError, mayBeEmptiedAtMs } from '@backpack/protocol'
import { completeSinceOfShards } from '@backpack/coordinator/core'
import type { StoreReport } from '../../disks/query-stats.js'

export interface HistoryStatus {
  /** For all shards, in ms since 1970. Null if a shard has no store that can tell. */
  readonly completeSinceMs: number | null
  /** The buckets whose history begins later, because their trash was emptied: that time by bucket name. */
  readonly emptiedAtMs: Readonly<Record<string, number>>
}

export async function collectHistory(
  tree: ClusterTree,
  { shards, buckets, retention }: ClusterSnapshot,
  { reports, queue }: { reports: ReadonlyMap<string, StoreReport>; queue: QueueFigures | undefined },
): Promise<HistoryStatus> {
  const read = async ([id, { stats }]: [string, StoreReport]) => {
    const record = await readIfValid(tree, `${treePaths.lineage}/${id}`, epochRecordCodec)
    return [id, { stats, record }] as const
  }
  const nodes = await Promise.all([...reports].map(read)).catch((error: unknown) => {
    if (!isClusterError(error)) throw error
    return []
  })
  const sinceMs = completeSinceOfShards([...shards.values()], new Map(nodes), queue)
  const emptied = [...buckets.values()]
    .map(({ name, namespace }) => [name, mayBeEmptiedAtMs(retention, namespace)] as const)
    .filter(([, atMs]) => atMs > sinceMs)
  return {
    completeSinceMs: Number.isFinite(sinceMs) && shards.size > 0 ? sinceMs : null,
    emptiedAtMs: Object.fromEntries(emptied),
  }
}
