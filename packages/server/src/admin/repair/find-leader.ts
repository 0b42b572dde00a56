// Finds out whether a replicator accepts requests for a shard.
import { parseJson } from '@backpack/system'
import { type ClusterTree, isOneProcess, readCluster, treePaths } from '@backpack/cluster-model'
import { CliError } from '@backpack/command-line'
import { setTimeout as sleep } from 'node:timers/promises'
import * as z from 'zod'

/** A replicator that was just started, or takes the place of another one, needs a moment. */
const leaderWaitMs = 8_000
const pollMs = 250

const leaderSchema = z.looseObject({
  hostname: z.string().default('an unknown machine'),
  pid: z.number().default(0),
  takesRequests: z.boolean().default(false),
})

export type ShardLeader = z.output<typeof leaderSchema>

/** Undefined if no replicator leads the shard. Throws TREE_AWAY. */
export async function readLeader(tree: ClusterTree, shardId: string): Promise<ShardLeader | undefined> {
  const node = await tree.get(`${treePaths.repairs}/${shardId}`)
  if (node === undefined) return undefined
  return leaderSchema.safeParse(parseJson(node.data.toString())).data ?? leaderSchema.parse({})
}

/** Throws CliError if there is no replicator that could repair the shard, and says what to do. */
export async function requireLeader(
  tree: ClusterTree,
  shardId: string,
  signal: AbortSignal,
): Promise<ShardLeader> {
  const deadlineMs = performance.now() + leaderWaitMs
  for (;;) {
    const leader = await readLeader(tree, shardId)
    if (leader?.takesRequests === true) return leader
    if (leader !== undefined) {
      throw new CliError(
        `Shard ${shardId} is repaired by a replicator older than 1.1.0, on ${leader.hostname}, which does not accept repair requests.`,
        { advice: 'Upgrade it. Until then, it repairs the shard on its own schedule, every few hours.' },
      )
    }
    const replicators = ((await tree.children(treePaths.daemons)) ?? []).filter((name) =>
      name.startsWith('replicator-'),
    )
    if (replicators.length === 0) {
      throw new CliError('No replicator is running, so the nodes cannot be compared or repaired.', {
        advice: isOneProcess(await readCluster(tree))
          ? 'Start the server, which includes a replicator: backpack start <directory>'
          : 'Start one: backpack-replicator <ZooKeeper servers> <root>',
      })
    }
    if (performance.now() > deadlineMs) {
      throw new CliError(
        `No replicator repairs shard ${shardId}, although ${replicators.length} are running.`,
        {
          advice: 'Were they started with --repair-every never? At least one needs another value.',
        },
      )
    }
    await sleep(pollMs, undefined, { signal })
  }
}
