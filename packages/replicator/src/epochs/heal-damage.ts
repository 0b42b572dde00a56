// Replaces photos that a store knows to be damaged with copies from the other nodes. The store lists some of them. If there are more,
// its whole shard is compared, because digests omit damaged photos.
import type { ServerNode, Task } from '@backpack/cluster-model'
import { pathOfName } from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import * as z from 'zod'
import { type LossClient, spreadLosses } from '../copy/spread-losses.js'

const statsSchema = z.object({
  damagedBlobs: z.object({ count: z.number(), names: z.array(z.string()).default([]) }),
})

export interface HealerContext {
  readonly nodes: LossClient
  readonly copyTask: (task: Task, signal: AbortSignal) => Promise<'done' | 'failed'>
  readonly log: Pick<DaemonLog, 'info' | 'warn'>
}

export interface DamagedNode {
  readonly shardId: string
  readonly node: ServerNode
  /** The other nodes of the shard. */
  readonly siblings: readonly ServerNode[]
}

/** Returns how many damaged photos are left. Throws the errors of getJson(). */
export async function healDamage(
  { nodes, copyTask, log }: HealerContext,
  { shardId, node, siblings }: DamagedNode,
  signal: AbortSignal,
): Promise<number> {
  const parsed = statsSchema.safeParse(await nodes.getJson(node, '/-/stats', signal))
  const { count = 0, names = [] } = parsed.data?.damagedBlobs ?? {}
  if (count === 0) return 0
  if (siblings.length === 0) {
    // Only damaged deletes can be restored without a sibling.
    await spreadLosses(nodes, { sources: [node], targets: [node], signal })
    return 0
  }
  const from = siblings.map(({ id }) => id)
  for (const name of names) {
    const task: Task = {
      op: 'copy',
      shard: shardId,
      path: pathOfName(name),
      version: undefined,
      from,
      to: node.id,
    }
    await copyTask(task, signal)
  }
  // A task is also done if the node refuses the sibling's version as older.
  const left =
    statsSchema.safeParse(await nodes.getJson(node, '/-/stats', signal)).data?.damagedBlobs.count ?? count
  const healed = count - left
  if (healed > 0) log.info({ node: node.id, damaged: count, healed }, 'damaged photos were replaced')
  return left
}
