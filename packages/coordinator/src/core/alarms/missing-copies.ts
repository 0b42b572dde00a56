// How many photos have too few copies. Pure. docs/design/replication.md says when this is an estimate.
import type { RepairState, Shard } from '@backpack/cluster-model'
import type { ClusterFacts } from './cluster-facts.js'

export interface ShardCopies {
  /** The photos of the shard. Undefined if no node reports how many it has. */
  readonly photos: number | undefined
  /** How many of them have too few copies. Undefined if that is unknown. */
  readonly missing: number | undefined
  /** How many each node lacks, by node id. */
  readonly byNode: ReadonlyMap<string, number | undefined>
}

export function copiesOf({ id, nodes }: Pick<Shard, 'id' | 'nodes'>, facts: ClusterFacts): ShardCopies {
  const counts = nodes.flatMap((node) => facts.node(node.id).figures?.blobs ?? [])
  const photos = counts.length > 0 ? Math.max(...counts) : facts.photosBefore.get(id)
  const repair = facts.repairs.get(id)
  const byNode = new Map(nodes.map((node) => [node.id, lackOf(node.id, { photos, repair, facts })]))
  const lacks = [...byNode.values()]
  const missing = lacks.reduce(sum, 0)
  // A photo that two nodes lack should count once, but it is unknown which photos these are.
  const most = Math.max(photos ?? Number.POSITIVE_INFINITY, ...lacks.map((lack) => lack ?? 0))
  return { photos, missing: missing && Math.min(missing, most), byNode }
}

/** Undefined if it is unknown for any shard. */
export function sumOfMissing(shards: Iterable<ShardCopies>): number | undefined {
  return [...shards].map(({ missing }) => missing).reduce(sum, 0)
}

function lackOf(
  nodeId: string,
  {
    photos,
    repair,
    facts,
  }: { photos: number | undefined; repair: RepairState | undefined; facts: ClusterFacts },
): number | undefined {
  const { queue, parked, epochs, node } = facts
  const { isUp, figures } = node(nodeId)
  const problem = epochs.get(nodeId)?.problem
  if (!isUp || problem === 'misplaced') return photos
  if (queue === undefined) return undefined
  const queued = (queue.byTarget?.[nodeId] ?? 0) + (parked.get(nodeId) ?? 0)
  // An empty store may not have been noticed by a replicator yet. Other differences can be photos that have just expired.
  const isComplete = problem === undefined && queue.needsRepair[nodeId] === undefined && figures?.blobs !== 0
  // The copies that will replace damaged ones may be in the queue already.
  if (isComplete) return Math.max(queued, figures?.damagedBlobs ?? 0)
  if (photos === undefined || figures?.blobs === undefined) return undefined
  return Math.max(photos - figures.blobs, queued, foundBy(repair, nodeId))
}

/** A node that was restored from a backup can have as many photos as the others, and yet lack some. */
function foundBy(repair: RepairState | undefined, nodeId: string): number {
  const found = repair?.nodes[nodeId]
  if (found === undefined || repair?.phase !== 'copying') return 0
  return Math.min(found.missing + found.different + found.damaged, Math.max(0, repair.total - repair.done))
}

function sum(one: number | undefined, other: number | undefined): number | undefined {
  return one === undefined || other === undefined ? undefined : one + other
}
