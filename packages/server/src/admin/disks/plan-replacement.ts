// Checks the place that takes over the id of a store, for `backpack disk replace` and `backpack-cluster server replace`.
import type { ClusterSnapshot, ServerNode } from '@backpack/cluster-model'
import { CliError } from '@backpack/command-line'
import { type Place, placeOf } from '@backpack/coordinator/internal'
import { shellWord } from '@backpack/system'
import { type PlacePlan, planPlaces } from '../../disks/add-places.js'
import { checkDisks, type PlaceContext } from '../../disks/check-places.js'
import { checkRoom } from '../../disks/check-room.js'

interface Replacement {
  readonly id: string
  readonly next: Place
  /** True if the shard has no other copy that works. The new store then stays empty, so it needs no room. */
  readonly isLost: boolean
}

/** Changes nothing. The caller decides whether the old store may be given up. Throws START_REFUSED and CliError. */
export async function planReplacement(
  snapshot: ClusterSnapshot,
  { id, next, isLost }: Replacement,
  context: PlaceContext,
): Promise<PlacePlan> {
  const stays = (node: ServerNode) => node.id !== id
  const pathOf = (node: ServerNode) => placeOf(node, context.directory).place
  // The checks must not see the old store, because the new disk may be mounted where the old one was.
  const servers = new Map([...snapshot.servers].filter(([, node]) => stays(node)))
  const shards = new Map(snapshot.shards)
  for (const each of snapshot.shards.values())
    shards.set(each.id, { ...each, nodes: each.nodes.filter(stays), leaving: each.leaving?.filter(stays) })
  const old = snapshot.servers.get(id)
  const shard = [...snapshot.shards.values()].find(({ nodes }) => !nodes.every(stays))
  const request = { places: [next], shard, replaced: old && pathOf(old), force: true }
  const plan = await planPlaces({ ...snapshot, servers, shards }, request, context)
  if (plan.places.some((place) => place.id !== undefined))
    throw new CliError(`${next.place} was left over by an interrupted command.`, {
      advice: `Remove it first: backpack disk remove ${shellWord(next.place)}`,
    })
  // A symbolic link may lead to the directory of a store that is in no shard, which planPlaces() does not notice.
  if (next.isLocal) checkDisks([next.place], [...servers.values()].map(pathOf), { mayHaveModel: true })
  if (shard !== undefined && !isLost) await checkRoom([{ ...next, shard }])
  return plan
}
