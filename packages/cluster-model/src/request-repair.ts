// Asks the replicator that leads a shard to compare and repair it.
import { randomBytes } from 'node:crypto'
import type { RepairRequest } from './schema/repair-schemas.js'
import type { ClusterTree } from './tree/cluster-tree.js'
import { writeNode } from './tree/write-node.js'
import { repairRequestCodec, readIfValid } from './znode-codec.js'
import { treePaths } from './znode-paths.js'

export interface RequestOptions {
  /** Whether an identical request by another caller may be shared, although its repair may have begun earlier. Default: true. */
  readonly mayJoin?: boolean
}

export interface RequestedRepair {
  readonly path: string
  /** False if the request belongs to another caller, which removes it. */
  readonly isOwn: boolean
}

/**
 * The replicator writes the result into the request. The requester then removes it. Otherwise a replicator removes it later. Throws
 * TREE_AWAY, TREE_CLOSED.
 */
export async function requestRepair(
  tree: ClusterTree,
  { shard, node, dryRun }: Pick<RepairRequest, 'shard' | 'node' | 'dryRun'>,
  { mayJoin = true }: RequestOptions = {},
): Promise<RequestedRepair> {
  const names = mayJoin ? ((await tree.children(treePaths.repairRequests)) ?? []) : []
  for (const name of names) {
    if (!name.startsWith(`${shard}.`)) continue
    const path = `${treePaths.repairRequests}/${name}`
    const waiting = await readIfValid(tree, path, repairRequestCodec)
    if (waiting === undefined || waiting.result !== undefined) continue
    if (waiting.node === node && waiting.dryRun === dryRun) return { path, isOwn: false }
  }
  const path = `${treePaths.repairRequests}/${shard}.${randomBytes(6).toString('hex')}`
  await writeNode(tree, path, repairRequestCodec.encode({ shard, node, dryRun, askedAtMs: Date.now() }))
  return { path, isOwn: true }
}
