// Records that a shard missed a change of a bucket, and may still have an object that was replaced or deleted in another shard.
// See "Completeness" in docs/design/protocol.md, and formats/buckets.md for the znode.
//
// A repair must not remove a record that also stands for a change which it has not compared. So it claims the record first, and a writer
// that finds a claim revokes it:
//
//     writer   misses shard 1 with x, and creates the record
//     repair   claims the record, which then has znode version 1, and begins to compare
//     writer   misses shard 1 with y, and clears the claim: znode version 2
//     repair   ends, perhaps without having seen y, and cannot remove version 1. The shard stays incomplete until the next repair
//
// A writer that finds an unclaimed record that reaches back far enough writes nothing, so an outage does not cost a write to ZooKeeper
// for each object.
import * as z from 'zod'
import { changeNode } from './change-node.js'
import type { ClusterTree } from './tree/cluster-tree.js'
import { isConflict, retryOnConflict } from './tree/write-node.js'
import { jsonCodec, withFallback } from './znode-codec.js'
import { treePaths } from './znode-paths.js'

const hourMs = 3_600_000

const recordSchema = z.object({ format: z.literal(1), fromMs: z.number().min(0), claimed: z.boolean() })

/** After an unreadable record, any change may be missing. */
const codec = withFallback(jsonCodec(recordSchema), () => ({ format: 1 as const, fromMs: 0, claimed: false }))

export interface IncompleteClaim {
  /** No missed change has a version before this time, in ms since 1970. */
  readonly fromMs: number
  /** Marks the shard as complete. Returns false if it missed another change since the claim. Throws TREE_AWAY and TREE_CLOSED. */
  release(): Promise<boolean>
}

/**
 * `versionMs` is the time of the missed version. It is rounded down to the hour, so that writes that arrive slightly out of order need
 * not lower the record again. Returns whether the shard was complete before. Throws TREE_AWAY and TREE_CLOSED.
 */
export async function markIncomplete(
  tree: ClusterTree,
  shardId: string,
  versionMs: number,
): Promise<boolean> {
  const fromMs = versionMs - (versionMs % hourMs)
  let wasComplete = false
  await changeNode(tree, pathOf(shardId), codec, (record) => {
    wasComplete ||= record === undefined
    return { format: 1 as const, fromMs: Math.min(fromMs, record?.fromMs ?? fromMs), claimed: false }
  })
  return wasComplete
}

/** Call it before a comparison. Undefined if the shard is complete. Throws TREE_AWAY and TREE_CLOSED. */
export function claimIncomplete(tree: ClusterTree, shardId: string): Promise<IncompleteClaim | undefined> {
  const path = pathOf(shardId)
  return retryOnConflict(async () => {
    const node = await tree.get(path)
    if (node === undefined) return undefined
    const { fromMs, claimed } = codec.decode(path, node.data)
    const version = claimed
      ? node.version
      : await tree.set(path, codec.encode({ format: 1, fromMs, claimed: true }), node.version)
    const release = async () => {
      try {
        await tree.remove(path, version)
        return true
      } catch (error) {
        if (!isConflict(error)) throw error
        return false
      }
    }
    return { fromMs, release }
  })
}

/** The ids of the incomplete shards. Throws TREE_AWAY and TREE_CLOSED. */
export async function readIncomplete(tree: ClusterTree): Promise<ReadonlySet<string>> {
  return new Set(await tree.children(treePaths.incompleteShards))
}

function pathOf(shardId: string): string {
  return `${treePaths.incompleteShards}/${shardId}`
}
