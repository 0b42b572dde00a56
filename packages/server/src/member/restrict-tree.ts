// A member restricts ZooKeeper to its cluster secret. Its own stores accept any secret that it was started with, so the records of the other
// machines decide whether it is the right one. Until all of them have it, ZooKeeper continues to admit whom it has admitted.
import {
  type ClusterTree,
  machineRecordCodec,
  machinesOf,
  readIfValid,
  treePaths,
} from '@backpack/cluster-model'
import type { Secret } from '@backpack/protocol'
import { keepClusterSecret, readDirectorySecret } from '../directory/data-directory.js'
import { fingerprintsOfMachine, readModelIfAny } from './check-member.js'

/** Call it with the lock of the machines, after checkSecret(). Returns warnings. */
export async function restrictTree(
  tree: ClusterTree,
  { directory, secret }: { readonly directory: string; readonly secret: Secret },
): Promise<string[]> {
  const model = await readModelIfAny(tree)
  const [own = ''] = fingerprintsOfMachine(secret)
  // A restored configuration has no records.
  const ofLastStart = fingerprintsOfMachine((await readDirectorySecret(directory)) ?? secret)
  const hosts: string[] = []
  for (const { id, host } of model === undefined ? [] : machinesOf(model)) {
    const record = await readIfValid(tree, `${treePaths.machines}/${id}`, machineRecordCodec)
    if (id !== tree.machine?.id && !(record?.secrets ?? ofLastStart).includes(own)) hosts.push(host)
  }
  await tree.access?.restrict({ keepsOthers: hosts.length > 0 })
  // This comes last, because a start that is killed before it needs the former secret to log in again.
  await keepClusterSecret(directory, secret)
  if (hosts.length === 0) return []
  return [
    `ZooKeeper is not restricted to this cluster secret yet, because the last start of ${hosts.join(', ')} had another one`,
  ]
}
