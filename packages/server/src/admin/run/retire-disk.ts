// What `backpack disk` and `backpack machine` share to take a disk out of its shard.
import { confirmEdits, dropCopies, removeServer, type ServerNode, type Shard } from '@backpack/cluster-model'
import { placeOf } from '@backpack/coordinator/internal'
import { acceptLastDisks } from '../disks/accept-disks.js'
import { isAvailable, surveyDisks } from '../disks/survey-disks.js'
import { promoteCopies } from '../disks/promote-copies.js'
import { findLoss, findTrashLoss, type Loss, warnOfTrash } from '../disks/what-only-disk-has.js'
import { type DiskContext, refuseUnfinishedDrain } from '../disks/disk-commands.js'
import { drainServer } from './server-drain.js'
import { type Server, type ServerArguments, withServer } from '../with-server.js'

/** It has a loss only if it does not work. */
export interface OldDisk extends Loss {
  readonly node: ServerNode
  readonly place: string
  /** Undefined if it has left already. */
  readonly shard: Shard | undefined
  readonly works: boolean
  /** Its store does not respond, but is not known to be gone. */
  readonly isUnreachable: boolean
  /** The ids of the shard's other copies that work. */
  readonly survivors: readonly string[]
  /** What was deleted or overwritten until this time is in the trash of no other copy. */
  readonly trashLostUntilMs: number | undefined
  readonly warnings: readonly string[]
}

/** `leavingToo` are the nodes that leave together with it. */
export async function examine(
  context: DiskContext,
  node: ServerNode,
  leavingToo: readonly ServerNode[] = [],
): Promise<OldDisk> {
  const disks = await surveyDisks(context)
  const disk = disks.find(({ id }) => id === node.id)
  const others = disks.filter(
    (each) =>
      each !== disk &&
      each.shard === disk?.shard &&
      !each.isLeaving &&
      !leavingToo.some(({ id }) => id === each.id),
  )
  const shard = context.snapshot.shards.get(disk?.shard ?? '')
  if (shard !== undefined) refuseUnfinishedDrain(context, shard, node.id)
  // A slow disk may never finish a drain, so it counts as failed if a better copy can fill its successor.
  const isAvoided = disk?.isSlow === true && others.some((each) => isAvailable(each) && !each.isSlow)
  const works = disk !== undefined && isAvailable(disk) && !isAvoided
  const survivors = others.flatMap((each) => (isAvailable(each) ? (each.id ?? []) : []))
  const isLeftAlone = shard !== undefined && !works && survivors.length > 0
  const hasTrash = shard !== undefined && !shard.isWaiting && (works || survivors.length > 0)
  const leaving = [node, ...leavingToo].map(({ id }) => id)
  const trashLostUntilMs = hasTrash
    ? await findTrashLoss(context, { shard, leavingId: node.id, survivors })
    : undefined
  return {
    node,
    place: placeOf(node, context.directory).place,
    shard,
    works,
    isUnreachable: disk?.state === 'unreachable',
    survivors,
    ...(isLeftAlone && (await findLoss(context, shard, { leaving, survivors }))),
    trashLostUntilMs,
    warnings: warnOfTrash(shard, trashLostUntilMs),
  }
}

/** Returns warnings. */
export async function retire(context: DiskContext, old: OldDisk, args: ServerArguments): Promise<string[]> {
  const { tree, signal } = context
  const { node, shard } = old
  if (shard !== undefined && !shard.isWaiting && old.works) {
    await confirmEdits(tree, { signal })
    const request = { id: node.id, shard: shard.id, copiesMin: 1 }
    const drain = async (server: Server) => {
      await server.openIfStopped()
      await drainServer(tree, request, { signal, isQuiet: args.json === true })
    }
    await withServer(args, drain, { signal })
  } else if (shard !== undefined) {
    if (old.promotion !== undefined) await promoteCopies(context, [old.promotion])
    await dropCopies(tree, { id: shard.id, nodes: [node.id] }, { signal })
    await acceptLastDisks(tree, shard.id)
  }
  const { warnings } = await removeServer(tree, { id: node.id }, { signal })
  return [...warnings, ...(await confirmEdits(tree, { signal }))]
}
