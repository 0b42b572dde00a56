// The configuration of a member, for its backup.
import {
  clusterIdOf,
  type ClusterSnapshot,
  type ClusterTree,
  detectOlderTree,
  FileTree,
  machinesOf,
  type Member,
  type ModelNodes,
  openMemberTree,
  readCheckpoint,
  readCluster,
  type Shard,
  treePaths,
} from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import { parseJson } from '@backpack/system'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import * as z from 'zod'
import { dataFiles } from '../directory/data-directory.js'
import { refuse } from './problems.js'

const connectTimeoutMs = 5_000
const coordinatorsSchema = z.object({ running: z.array(z.string()), ended: z.int() })

/** If ZooKeeper is unreachable, has an older state, or lacks the cluster or the machine, this is the member's own copy, and `doubt` says so. */
export async function openMemberSource(
  directory: string,
  member: Member,
): Promise<{ tree: ClusterTree; doubt?: string }> {
  let tree: ClusterTree | undefined
  let doubt = `The cluster is not available at ${member.zookeeper}${member.root}`
  let advice = 'Start ZooKeeper.'
  try {
    const checkpoint = await readCheckpoint(directory, member.machine)
    tree = await openMemberTree(member, directory, { connectTimeoutMs })
    const snapshot = await readCluster(tree)
    const isOlder = (await detectOlderTree(tree, member.machine, checkpoint)) !== undefined
    if (!isOlder && clusterIdOf(snapshot) === member.cluster) {
      if (machinesOf(snapshot).some(({ id }) => id === member.machine.id)) return { tree }
      doubt = `The machine of ${directory} was removed from its cluster`
      advice = 'Read its disks with `backpack export`.'
    }
  } catch (error) {
    await tree?.close()
    if (codeOf(error) !== 'TREE_AWAY' && codeOf(error) !== 'MODEL_MISSING') throw error
  }
  await tree?.close()
  const path = join(directory, dataFiles.savedModel)
  if (!existsSync(path)) refuse(doubt, `${advice} The previous backup is unchanged.`)
  return { tree: await FileTree.open({ path }), doubt }
}

/** A restored server has its own queue, and no shard that was still waiting for its copies. */
export function asModelOfServer(nodes: ModelNodes, { shards }: ClusterSnapshot): ModelNodes {
  const all = Object.entries(JSON.parse(nodes[treePaths.shardsMap] ?? '{}') as Record<string, unknown>)
  return {
    ...nodes,
    [treePaths.queue]: JSON.stringify({ key: 'backpack-queue', servers: [] }),
    [treePaths.shardsMap]: JSON.stringify(
      Object.fromEntries(all.filter(([id]) => !shards.get(id)?.isWaiting)),
    ),
  }
}

/**
 * Redis may have lost the tasks for a machine that was unreachable, so an empty queue proves nothing until the machine runs again, and the
 * shard has been compared. Replicators do that after every exit of a coordinator. Returns whether it is still due.
 */
export async function awaitsComparison(
  tree: ClusterTree,
  { daemons }: ClusterSnapshot,
  { id, nodes }: Shard,
): Promise<boolean> {
  const { machine } = tree
  if (machine === undefined || nodes.every((node) => node.machine?.id === machine.id)) return false
  const note = await tree.get(treePaths.shardCoordinators(id))
  const { running = [], ended } =
    coordinatorsSchema.safeParse(note && parseJson(note.data.toString())).data ?? {}
  return (
    ended !== 0 || !daemons.some((daemon) => daemon.machine === machine.id && running.includes(daemon.id))
  )
}
