// Finds out whether a replicator accepts requests for a shard.
import { parseJson, pollUntil } from '@backpack/system'
import { type ClusterTree, readCluster, treePaths } from '@backpack/cluster-model'
import { CliError } from '@backpack/command-line'
import * as z from 'zod'

/** A replicator that was just started, or takes the place of another one, needs a moment. It looks for new shards every 10 s. */
const leaderWaitMs = 15_000
const pollMs = 250

const leaderSchema = z.looseObject({
  hostname: z.string().default('an unknown machine'),
  pid: z.number().default(0),
})

export type ShardLeader = z.output<typeof leaderSchema>

/** Undefined if no replicator leads the shard. Throws TREE_AWAY. */
export async function readLeader(tree: ClusterTree, shardId: string): Promise<ShardLeader | undefined> {
  const node = await tree.get(`${treePaths.repairs}/${shardId}`)
  if (node === undefined) return undefined
  return leaderSchema.safeParse(parseJson(node.data.toString())).data ?? leaderSchema.parse({})
}

/** Throws CliError if there is no replicator that could repair the shard, and says what to do. */
export async function requireLeader(tree: ClusterTree, shardId: string, signal: AbortSignal): Promise<void> {
  let replicators = 0
  const isLed = async () => {
    if ((await readLeader(tree, shardId)) !== undefined) return true
    const daemons = (await tree.children(treePaths.daemons)) ?? []
    replicators = daemons.filter((name) => name.startsWith('replicator-')).length
    if (replicators > 0) return false
    throw new CliError('No replicator is running, so the stores cannot be compared or repaired.', {
      advice:
        (await readCluster(tree)).setup === 'daemons'
          ? 'Start one: backpack-replicator <ZooKeeper servers> <root>'
          : 'Start the server, which includes a replicator: backpack start <directory>',
    })
  }
  if (await pollUntil(isLed, { everyMs: pollMs, withinMs: leaderWaitMs, signal })) return
  throw new CliError(`No replicator repairs shard ${shardId}, although ${replicators} are running.`, {
    advice:
      (await readCluster(tree)).setup === 'daemons'
        ? 'Were they started with --repair-every never? At least one needs another value.'
        : 'Try again. If the error stays, see the log of `backpack start`.',
  })
}
