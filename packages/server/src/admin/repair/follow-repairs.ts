// Waits for requested repairs, and reads their progress.
import {
  type RequestedRepair,
  type ClusterTree,
  repairRequestCodec,
  type RepairResult,
  type RepairState,
  repairStateCodec,
  treePaths,
} from '@backpack/cluster-model'
import { CliError } from '@backpack/command-line'
import { backoffMs, sleep } from '@backpack/system'
import { readLeader } from './find-leader.js'

const polling = { firstMs: 100, mostMs: 1_000 }
/** ZooKeeper notices a killed replicator after up to 10 s, and then another one takes over. */
const leaderlessMsMax = 30_000

export interface RequestedShard extends RequestedRepair {
  readonly shard: string
}

export interface ShardRepairView {
  readonly shard: string
  readonly finished: boolean
  /** Missing until the repair has ended. */
  readonly result?: RepairResult | undefined
  /** Missing until the first repair of the shard. */
  readonly state?: RepairState | undefined
}

export interface FollowOptions {
  readonly dryRun: boolean
  readonly signal: AbortSignal
  /** Default: until the end. */
  readonly waitMsMax?: number
  /** Called after each poll of the tree. */
  readonly onPoll: (views: readonly ShardRepairView[]) => void
}

/** Resolves when all repairs have ended or the timeout expires. Throws CliError if no replicator continues them, and TREE_AWAY. */
export async function followRepairs(
  tree: ClusterTree,
  requested: readonly RequestedShard[],
  { dryRun, signal, waitMsMax = Infinity, onPoll }: FollowOptions,
): Promise<readonly ShardRepairView[]> {
  const views = new Map<string, ShardRepairView>()
  const startedAtMs = performance.now()
  let ledAtMs = startedAtMs
  for (let polls = 0; ; polls++) {
    for (const each of requested)
      if (views.get(each.shard)?.finished !== true) views.set(each.shard, await poll(tree, each, dryRun))
    const all = [...views.values()]
    onPoll(all)
    const left = all.find(({ finished }) => !finished)
    if (left === undefined || performance.now() - startedAtMs > waitMsMax) return all
    if ((await readLeader(tree, left.shard)) !== undefined) ledAtMs = performance.now()
    if (performance.now() - ledAtMs > leaderlessMsMax) {
      throw new CliError(
        `The replicator that was repairing shard ${left.shard} has stopped, and no other has taken over.`,
        {
          advice: 'Start a replicator. It resumes the repair automatically.',
        },
      )
    }
    await sleep(backoffMs(polls, polling), { signal })
  }
}

async function poll(
  tree: ClusterTree,
  { shard, path, isOwn }: RequestedShard,
  dryRun: boolean,
): Promise<ShardRepairView> {
  const node = await tree.get(path)
  const state = await readState(tree, shard)
  if (node === undefined) {
    // Another client requested the repair, and has read the result already.
    return { shard, finished: true, result: dryRun ? state?.lastDryRun : state?.last, state }
  }
  const { result } = repairRequestCodec.decode(path, node.data)
  // Otherwise a replicator removes it later.
  if (result !== undefined && isOwn) await tree.remove(path).catch(() => undefined)
  return { shard, finished: result !== undefined, result, state }
}

async function readState(tree: ClusterTree, shardId: string): Promise<RepairState | undefined> {
  const path = treePaths.repairState(shardId)
  const node = await tree.get(path)
  return node === undefined ? undefined : repairStateCodec.decode(path, node.data)
}
