// The checks of `backpack grow`, for `shard add` on a server. That command has always accepted these layouts, so they are warnings.
import type { ClusterSnapshot } from '@backpack/cluster-model'
import { findWeakenings, layoutOf, placeOf } from '@backpack/coordinator/internal'
import { acceptWeakenings } from '../../disks/add-places.js'
import { hasVolumes, warnOfSharedDisk } from '../../disks/check-places.js'
import { queryStats } from '../../disks/query-stats.js'

export async function warnOfShard(
  snapshot: ClusterSnapshot,
  { id, nodes: ids }: { readonly id: string; readonly nodes: readonly string[] },
  { directory, signal }: { readonly directory: string; readonly signal: AbortSignal },
): Promise<string[]> {
  const nodes = ids.flatMap((node) => snapshot.servers.get(node) ?? [])
  const copies = nodes.map((node) => placeOf(node, directory))
  const joining = snapshot.shards.has(id) ? [] : nodes
  const reports = await queryStats(joining, signal)
  const used = joining.flatMap((node) => {
    const { place, isLocal } = placeOf(node, directory)
    const isUsed = isLocal ? hasVolumes(place) : (reports.get(node.id)?.figures.blobs ?? 0) > 0
    return isUsed ? `${place} is not empty, so the new shard begins with its old photos` : []
  })
  const weakenings = findWeakenings(layoutOf(snapshot, directory), id, copies)
  return [...acceptWeakenings(weakenings, true), ...(await warnOfSharedDisk(copies)), ...used]
}
