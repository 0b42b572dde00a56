// After a repair that found the nodes of a shard equal, and compared it with the other shards of its buckets, they may drop old tombstones.
import type { ClusterSnapshot, ClusterWatch, Shard } from '@backpack/cluster-model'
import type { DaemonLog } from '@backpack/system'
import type { NodeClient } from '@backpack/store-client'
import { differenceIn, type RepairReport } from './report/outcome.js'
import type { ShardLeadership } from './schedule/shard-leadership.js'
import { type ShardTombstones, sendTombstoneTime } from './shard-tombstones.js'

export interface Compared {
  readonly report: RepairReport
  readonly tombstones: ShardTombstones
  /** Why the shard was not compared with the other shards of its buckets. */
  readonly acrossProblem: string | undefined
  /** That comparison covered the tombstones before this time, and they are old enough to be dropped. In ms since 1970. */
  readonly safeBeforeMs: number
}

interface ReleaseContext {
  readonly watch: Pick<ClusterWatch, 'snapshot'>
  readonly nodes: Pick<NodeClient, 'post'>
  readonly log: Pick<DaemonLog, 'info' | 'warn'>
  readonly leadership: ShardLeadership
}

/** Tells all nodes which tombstones they may drop. Returns why they may not. */
export async function releaseTombstones(
  shard: Shard,
  { report, tombstones, acrossProblem, safeBeforeMs }: Compared,
  { nodes, watch, log, leadership }: ReleaseContext,
): Promise<string | undefined> {
  // The model omits a node that it cannot read.
  const [problem] = watch.snapshot.problems
  const { signal } = leadership
  if (signal.aborted || !leadership.held()) return undefined
  const moving = movingBucketOf(watch.snapshot, shard)
  if (moving !== undefined) return `bucket ${moving} has an origin`
  const reason =
    tombstones.obstacle ??
    differenceIn(report) ??
    acrossProblem ??
    (problem === undefined ? undefined : `the model has a problem: ${problem}`) ??
    (await sendTombstoneTime(shard.nodes, safeBeforeMs, { nodes, signal }))
  if (reason !== undefined) {
    const level = reason === leadership.tombstonesStay ? 'info' : 'warn'
    log[level]({ shard: shard.id, reason }, 'tombstone removal is paused for a shard')
  }
  return reason
}

/** The name of a bucket of the shard that has an origin. Without its tombstone, a deleted name would be fetched from there again. */
export function movingBucketOf({ buckets }: ClusterSnapshot, shard: Shard): string | undefined {
  return [...buckets.values()].find(
    ({ origin, shards }) => origin !== undefined && shards.some(({ id }) => id === shard.id),
  )?.name
}
