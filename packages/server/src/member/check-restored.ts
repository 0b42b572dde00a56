// Compares the configuration in ZooKeeper with a member's own copy. After ZooKeeper has lost its data, it may have been restored from the
// copy of a machine that was stopped earlier. Its own files may also have been restored from a backup.
import {
  type Checkpoint,
  type ClusterSnapshot,
  type ClusterTree,
  detectOlderTree,
  FileTree,
  type Member,
  readCluster,
  migratedText,
  readModelNodes,
  readRemovedBuckets,
  treePaths,
} from '@backpack/cluster-model'
import { ClusterError, codeOf } from '@backpack/protocol'
import { shellWord } from '@backpack/system'
import { existsSync } from 'node:fs'
import { copyFile } from 'node:fs/promises'
import { join } from 'node:path'
import { dataFiles, refuseStart } from '../directory/data-directory.js'
import { isCompared } from '../takeover/server-identity.js'

type MemberPlace = Pick<Member, 'machine' | 'zookeeper' | 'root'> & { readonly directory: string }

/** The configuration as text, without what changes with every upload. */
export async function describeModel(tree: ClusterTree): Promise<string> {
  const nodes = Object.entries(await readModelNodes(tree)).filter(([path]) => isCompared(path))
  return JSON.stringify(nodes.map(([path, text]) => [path, migratedText(path, text)]))
}

/** Throws START_REFUSED. `last` is as for detectOlderTree(). */
export async function refuseOlderTree(
  tree: ClusterTree,
  place: MemberPlace,
  last: Checkpoint | undefined,
): Promise<void> {
  const olderThan = await detectOlderTree(tree, place.machine, last)
  if (olderThan !== undefined) throw olderTreeError(olderThan, place)
}

/** A new root has none of the older records of the stores, so no outdated copy counts as current there. */
export function olderTreeError(olderThan: string, place: MemberPlace): ClusterError {
  const lines = [
    `ZooKeeper at ${place.zookeeper}${place.root} is older than what the machine ${olderThan} has seen, so it could bring back revoked keys and outdated photos.`,
    `If its data was restored from a backup, stop all machines. Restore the newer configuration under a new root, on the machine that ran last before that:`,
    restoreCommandOf(place),
    'Then start all machines with that --root. If you have restored it already, correct --root.',
  ]
  return new ClusterError('START_REFUSED', lines.join('\n'))
}

function restoreCommandOf({ directory, zookeeper, root }: MemberPlace): string {
  return `  backpack-cluster model restore ${shellWord(join(directory, dataFiles.savedModel))} --zookeeper ${zookeeper} --root ${shellWord(`${root}-2`)}`
}

/** Throws START_REFUSED if photos of this machine would be hidden. Keeps a copy that differs otherwise, and returns warnings. */
export async function checkRestored(
  tree: ClusterTree,
  model: ClusterSnapshot,
  place: MemberPlace,
): Promise<string[]> {
  const { directory, machine, zookeeper, root } = place
  const path = join(directory, dataFiles.savedModel)
  const saved = existsSync(path) ? await readSaved(path) : undefined
  if (saved === undefined) return []
  // A saved configuration does not have the records of the machines.
  const isRestored = (await tree.get(`${treePaths.machines}/${machine.id}`)) === undefined
  const known = new Set(
    [...model.buckets.values(), ...(await readRemovedBuckets(tree))].map(({ namespace }) => namespace),
  )
  const lost = [
    ...[...saved.shards.values()].flatMap(({ id, isWaiting }) =>
      isWaiting || model.shards.has(id) ? [] : `shard ${id}`,
    ),
    ...[...saved.buckets.values()].flatMap(({ name, namespace }) =>
      !isRestored || known.has(namespace) ? [] : `bucket ${name}`,
    ),
  ]
  if (lost.length > 0)
    refuseStart(
      `The cluster at ${zookeeper}${root} lacks ${lost.join(' and ')} of this machine, so it was restored from an older configuration`,
      [
        'Stop all machines, restore the configuration of this one under a new root, and start them with that --root:',
        restoreCommandOf(place),
        `To give those photos up instead, remove ${path}.`,
      ].join('\n'),
    )
  if (!isRestored || saved.text === (await describeModel(tree))) return []
  const kept = join(directory, dataFiles.formerModel)
  await copyFile(path, kept)
  return [
    `The restored configuration differs from the last one that this machine saw, which is now in ${kept}. Check the keys and access rules`,
  ]
}

/** Undefined if it is damaged, which must not prevent the start. */
async function readSaved(path: string): Promise<(ClusterSnapshot & { readonly text: string }) | undefined> {
  try {
    await using tree = await FileTree.open({ path })
    return { ...(await readCluster(tree)), text: await describeModel(tree) }
  } catch (error) {
    if (codeOf(error) === undefined) throw error
    return undefined
  }
}
