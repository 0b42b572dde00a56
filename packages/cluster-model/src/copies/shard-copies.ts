// What the record of current copies says about one shard of the configuration. Pure.
import type { ServerNode, Shard } from '../cluster-snapshot.js'
import type { CopyEntry, CopyRecord } from './copy-record.js'

export interface ShardCopies {
  /** Empty if the last current store was wiped or restored. The shard then waits for the owner. */
  readonly current: readonly ServerNode[]
  /** The other nodes: outdated, new, wiped or restored. */
  readonly behind: readonly ServerNode[]
  /** The nodes that were current until the owner promoted a sibling, and have not been merged since. */
  readonly unmerged: readonly ServerNode[]
}

/** Including those that are leaving. */
export function allNodesOf({ nodes, leaving = [] }: Pick<Shard, 'nodes' | 'leaving'>): ServerNode[] {
  return [...nodes, ...leaving]
}

/** Undefined if the record has no entry for this very store. */
export function copyEntryOf(
  { stores }: Pick<CopyRecord, 'stores'>,
  shard: Pick<Shard, 'id'>,
  { id, storeUuid }: ServerNode,
): CopyEntry | undefined {
  const entry = stores[id]
  if (entry?.shard !== shard.id) return undefined
  const isOwn = entry.uuid === undefined || entry.uuid === storeUuid
  return isOwn || entry.emptiedWhile !== undefined ? entry : undefined
}

/** The separate store whose disk the shard waits for. */
export function emptiedStoreOf(record: Pick<CopyRecord, 'stores'>, shard: Shard): ServerNode | undefined {
  return allNodesOf(shard).find((node) => copyEntryOf(record, shard, node)?.emptiedWhile !== undefined)
}

/**
 * Undefined if the record does not apply to the shard: before its first comparison, after all its stores were restored, and while it
 * has only one store, unless that was emptied.
 */
export function shardCopiesOf(record: Pick<CopyRecord, 'stores'>, shard: Shard): ShardCopies | undefined {
  const { nodes } = shard
  const all = allNodesOf(shard)
  const stateOf = (node: ServerNode) => copyEntryOf(record, shard, node)?.state ?? 'new'
  if (all.every((node) => stateOf(node) === 'new')) return undefined
  if (all.length < 2 && emptiedStoreOf(record, shard) === undefined) return undefined
  return {
    current: nodes.filter((node) => stateOf(node) === 'current'),
    behind: nodes.filter((node) => stateOf(node) !== 'current'),
    unmerged: nodes.filter((node) => copyEntryOf(record, shard, node)?.isUnmerged),
  }
}

/**
 * For a shard to which the record does not apply: the siblings that may have acknowledged writes that this node lacks.
 */
export function siblingsAheadOf(
  record: Pick<CopyRecord, 'stores'>,
  shard: Shard,
  node: ServerNode,
): ServerNode[] {
  const { lacksWritesOf = [], isOriginal = false } = copyEntryOf(record, shard, node) ?? {}
  return shard.nodes.filter(
    (other) =>
      lacksWritesOf.includes(other.id) || (!isOriginal && copyEntryOf(record, shard, other)?.isOriginal),
  )
}

/** For a shard to which the record does not apply: the siblings without which the `present` nodes cannot serve. */
export function awaitedSiblingsOf(
  record: Pick<CopyRecord, 'stores'>,
  shard: Shard,
  present: readonly ServerNode[],
): ServerNode[] {
  const awaited = present.map((node) =>
    siblingsAheadOf(record, shard, node).filter(({ id }) => !present.some((each) => each.id === id)),
  )
  return awaited.some(({ length }) => length === 0) ? [] : [...new Set(awaited.flat())]
}

/** Whether the node was current, or not yet compared, and has missed a write since. */
export function hasMissedWrites(record: Pick<CopyRecord, 'stores'>, shard: Shard, node: ServerNode): boolean {
  const entry = copyEntryOf(record, shard, node)
  return shardCopiesOf(record, shard) === undefined
    ? entry?.lacksWritesOf !== undefined
    : entry?.state === 'outdated'
}

/** The ids of the stores that are current, or may become so without further notice. A write that misses one must change the record. */
export function requiredStoresOf({ stores }: Pick<CopyRecord, 'stores'>, shardId: string): string[] {
  return Object.entries(stores).flatMap(([id, { shard, state, joining }]) =>
    shard === shardId && (state === 'current' || joining !== undefined) ? id : [],
  )
}
