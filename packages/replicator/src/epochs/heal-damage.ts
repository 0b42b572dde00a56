// Replaces photos that a store knows to be damaged with copies from the other nodes. The store lists some of them. If there are more,
// its whole shard is compared, because digests omit damaged photos.
import type { ServerNode, Task } from '@backpack/cluster-model'
import { pathOfName } from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import type { NodeClient } from '@backpack/store-client'
import * as z from 'zod'

const statsSchema = z.object({
  damagedBlobs: z.object({ count: z.number(), names: z.array(z.string()).default([]) }),
})

export interface HealerContext {
  readonly nodes: Pick<NodeClient, 'getJson'>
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
  if (!parsed.success || siblings.length === 0) return 0
  const { count, names } = parsed.data.damagedBlobs
  const from = siblings.map(({ id }) => id)
  let healed = 0
  for (const name of names) {
    const task: Task = {
      op: 'copy',
      shard: shardId,
      path: pathOfName(name),
      version: undefined,
      from,
      to: node.id,
    }
    if ((await copyTask(task, signal)) === 'done') healed++
  }
  if (names.length > 0) log.info({ node: node.id, damaged: count, healed }, 'damaged photos were replaced')
  return count - healed
}
