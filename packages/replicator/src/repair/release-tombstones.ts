// After a comparison that found the nodes of a shard equal, they may drop old tombstones.
import type { ClusterWatch, Shard } from '@backpack/cluster-model'
import type { DaemonLog } from '@backpack/system'
import type { NodeClient } from '@backpack/store-client'
import { compareAcross } from './compare-across.js'
import { differenceIn, type RepairReport } from './repair-report.js'
import type { ShardLeadership } from './shard-leadership.js'
import { type ShardTombstones, tellTombstones } from './shard-tombstones.js'

export interface Compared {
  readonly report: RepairReport
  readonly tombstones: ShardTombstones
}

interface ReleaseParts {
  readonly watch: Pick<ClusterWatch, 'snapshot'>
  readonly nodes: Pick<NodeClient, 'post' | 'getStream' | 'lookUp' | 'delete'>
  readonly keepTombstonesMs: number
  readonly log: Pick<DaemonLog, 'info' | 'warn'>
  readonly leadership: ShardLeadership
}

/** Tells all nodes which tombstones they may drop. Returns why they may not. */
export async function releaseTombstones(
  shard: Shard,
  { report, tombstones, beforeMs }: Compared & { readonly beforeMs: number },
  { nodes, watch, keepTombstonesMs, log, leadership }: ReleaseParts,
): Promise<string | undefined> {
  // The model omits a node that it cannot read.
  const [problem] = watch.snapshot.problems
  const { signal } = leadership
  if (signal.aborted || !leadership.held()) return undefined
  const safeBeforeMs = Math.max(0, Math.min(beforeMs, tombstones.clockMs) - keepTombstonesMs)
  // What is new since the last time, and again what may be dropped now: a shard may have been restored from a backup since.
  const { droppedBeforeMs } = tombstones
  const spans = [
    [droppedBeforeMs, safeBeforeMs],
    [Math.max(droppedBeforeMs, leadership.comparedAcrossMs), beforeMs],
  ] as const
  const difference =
    differenceIn(report) ??
    (await compareAcross(shard, { nodes, snapshot: watch.snapshot, spans, beforeMs, signal }))
  if (difference === undefined) leadership.comparedAcrossMs = beforeMs
  const reason =
    tombstones.obstacle ??
    difference ??
    (problem === undefined ? undefined : `the model has a problem: ${problem}`) ??
    (await tellTombstones(shard.nodes, safeBeforeMs, { nodes, signal }))
  if (reason !== undefined) {
    const level = reason === leadership.tombstonesStay ? 'info' : 'warn'
    log[level]({ shard: shard.id, reason }, 'the stores of a shard may drop no further tombstones for now')
  }
  return reason
}
