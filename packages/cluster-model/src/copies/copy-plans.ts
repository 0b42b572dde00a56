// Every change of the record of current copies, as a plan for changeCopyRecord(). Pure.
import type { ClusterSnapshot, ServerNode, Shard } from '../cluster-snapshot.js'
import type { CopyEntries, CopyEntry, CopyRecord } from './copy-record.js'
import { allNodesOf, copyEntryOf, emptiedStoreOf, requiredStoresOf, shardCopiesOf } from './shard-copies.js'

/** Some nodes of one shard. */
export interface ShardNodes {
  readonly shard: Shard
  readonly nodes: readonly ServerNode[]
}

/** Only these nodes have a write. Undefined if none of them is current: the write must then fail. */
export function planMissedWrite(
  record: CopyRecord,
  { shard, nodes: holders }: ShardNodes,
  nowMs: number,
): CopyEntries | undefined {
  const holds = (id: string) => holders.some((node) => node.id === id)
  if (shardCopiesOf(record, shard)?.current.some(({ id }) => holds(id)) === false) return undefined
  // The caller's configuration may not have the current store yet.
  const staying = currentStoresOf(record, shard).filter(
    (id) => !shard.leaving?.some((node) => node.id === id),
  )
  if (staying.length > 0 && !staying.some(holds)) return undefined
  const stores = { ...record.stores }
  for (const id of requiredStoresOf(record, shard.id)) {
    if (holds(id)) continue
    const { joining: _, ...entry } = stores[id] as CopyEntry
    stores[id] =
      entry.state === 'current'
        ? { ...entry, state: 'outdated', revision: record.revision + 1, sinceMs: nowMs }
        : entry
  }
  return stores
}

/**
 * Only these nodes have a write. Before the first comparison nobody knows which nodes have the earlier writes, so none becomes current
 * or outdated. The others merely stop responding without them. It changes nothing if the record applies to the shard.
 */
export function planEarlyMiss(record: CopyRecord, { shard, nodes: holders }: ShardNodes): CopyEntries {
  if (shardCopiesOf(record, shard) !== undefined) return record.stores
  const stores = { ...record.stores }
  const ids = holders.map(({ id }) => id)
  for (const node of shard.nodes) {
    // The caller's configuration may not have the present store yet.
    if (ids.includes(node.id) || (stores[node.id]?.state ?? 'new') !== 'new') continue
    const entry = copyEntryOf(record, shard, node) ?? entryFor(shard, node, 'new', record.revision + 1)
    stores[node.id] = { ...entry, lacksWritesOf: [...new Set([...(entry.lacksWritesOf ?? []), ...ids])] }
  }
  return stores
}

/** The shard has data. Returns `record.stores` itself if it was compared, or has original stores already. */
export function planOriginals(record: CopyRecord, shard: Shard): CopyEntries {
  const entries = Object.values(record.stores).filter((entry) => entry.shard === shard.id)
  if (entries.some(({ state, isOriginal }) => state !== 'new' || isOriginal)) return record.stores
  const stores = { ...record.stores }
  for (const node of shard.nodes) {
    const entry = copyEntryOf(record, shard, node) ?? entryFor(shard, node, 'new', record.revision + 1)
    stores[node.id] = { ...entry, isOriginal: true }
  }
  return stores
}

/** A comparison of these nodes begins. */
export function planJoining(record: CopyRecord, groups: readonly ShardNodes[]): CopyEntries {
  const stores = { ...record.stores }
  const revision = record.revision + 1
  for (const { shard, nodes } of groups) {
    for (const node of nodes) {
      const entry = copyEntryOf(record, shard, node) ?? entryFor(shard, node, 'new', revision)
      if (entry.state !== 'current') stores[node.id] = { ...entry, joining: entry.joining ?? revision }
    }
  }
  return stores
}

/** The comparison that began with the record `begun` has succeeded. A node that has missed a write since then stays as it is. */
export function planJoined(
  record: CopyRecord,
  begun: CopyRecord,
  groups: readonly ShardNodes[],
): CopyEntries {
  const stores = { ...record.stores }
  for (const { shard, nodes } of groups) {
    for (const node of nodes) {
      const joining = copyEntryOf(record, shard, node)?.joining
      if (joining !== undefined && joining === begun.stores[node.id]?.joining)
        stores[node.id] = entryFor(shard, node, 'current', record.revision + 1)
    }
  }
  return stores
}

/**
 * These stores were wiped or restored. A comparison with a current one that is still running proves nothing any more. With `isEmptied`, a
 * store that has missed writes which only they had becomes outdated. Its shard then waits for the owner even before the first comparison.
 */
export function planLost(
  { stores, revision }: CopyRecord,
  nodeIds: readonly string[],
  { isEmptied = false } = {},
): CopyEntries {
  const reduced = nodeIds.flatMap((id) => (stores[id]?.state === 'current' ? stores[id].shard : []))
  const hasCurrent = (shard: string) =>
    Object.values(stores).some((each) => each.shard === shard && each.state === 'current')
  const changed = (entry: CopyEntry): CopyEntry => {
    const { joining: _, lacksWritesOf, ...stopped } = entry
    if (isEmptied && lacksWritesOf?.every((id) => nodeIds.includes(id)) === true && !hasCurrent(entry.shard))
      return { ...stopped, state: 'outdated', revision: revision + 1 }
    return reduced.includes(entry.shard) ? stopped : entry
  }
  const kept = Object.entries(stores).filter(
    ([id, { emptiedWhile }]) => !nodeIds.includes(id) || emptiedWhile !== undefined,
  )
  return Object.fromEntries(kept.map(([id, entry]) => [id, changed(entry)]))
}

/**
 * Call it before planLost(), for a separate store that has started without its data. It keeps its entry unless a sibling can stand in for
 * it. Without any entry, the shard would count as new, and report every photo as missing.
 */
export function planEmptied(record: CopyRecord, shard: Shard, nodeId: string): CopyEntries {
  const all = allNodesOf(shard)
  const node = all.find(({ id }) => id === nodeId)
  const entry = node && copyEntryOf(record, shard, node)
  if (node === undefined || entry === undefined || entry.emptiedWhile !== undefined) return record.stores
  const standsIn = (other: ServerNode) =>
    other !== node && rankOf(copyEntryOf(record, shard, other)) >= rankOf(entry)
  if (rankOf(entry) === 0 || all.some(standsIn)) return record.stores
  // A comparison with it that is still running proves nothing. The siblings of the last original must not count as outdated disks.
  const isOriginal = entry.state === 'new'
  return {
    ...planLost(record, isOriginal ? all.map(({ id }) => id) : [nodeId]),
    [nodeId]: { ...(isOriginal && uuidOf(node)), ...entry, state: 'outdated', emptiedWhile: entry.state },
  }
}

/** The store of emptiedStoreOf() has its own disk again, and has lost nothing. */
export function planRemounted(record: CopyRecord, { id, storeUuid }: ServerNode): CopyEntries {
  const present = record.stores[id]
  if (present?.emptiedWhile === undefined || (present.uuid ?? storeUuid) !== storeUuid) return record.stores
  const { emptiedWhile: state, ...entry } = present
  const revision = state === 'current' ? record.revision + 1 : entry.revision
  return { ...record.stores, [id]: { ...entry, state, revision } }
}

/** The last current store of the shard is back with all that it had, after an older disk was in its place. */
export function planReturned(
  record: CopyRecord,
  { shard, node }: { readonly shard: Shard; readonly node: ServerNode },
): CopyEntries {
  if (copyEntryOf(record, shard, node)?.state === 'current') return record.stores
  return { ...record.stores, [node.id]: entryFor(shard, node, 'current', record.revision + 1) }
}

/** The owner declares that one node of each of these shards is current, although it has missed writes or was restored. */
export function planPromotion(
  record: CopyRecord,
  promoted: readonly { readonly shard: Shard; readonly node: ServerNode }[],
  nowMs: number,
): CopyEntries {
  const stores = { ...record.stores }
  const revision = record.revision + 1
  for (const { shard, node } of promoted) {
    if (copyEntryOf(record, shard, node)?.state === 'current') continue
    const emptied = emptiedStoreOf(record, shard)
    if (emptied !== undefined) delete stores[emptied.id]
    for (const id of requiredStoresOf(record, shard.id)) {
      const { joining: _, ...entry } = stores[id] as CopyEntry
      stores[id] =
        entry.state === 'current'
          ? { ...entry, state: 'outdated', revision, sinceMs: nowMs, isUnmerged: true }
          : entry
    }
    // The age of a restored store is unknown, so even an outdated sibling may have writes that it lacks.
    const isRestored = copyEntryOf({ stores }, shard, node)?.state !== 'outdated'
    for (const sibling of isRestored ? shard.nodes : []) {
      const entry = copyEntryOf({ stores }, shard, sibling) ?? entryFor(shard, sibling, 'new', revision)
      stores[sibling.id] = { ...entry, sinceMs: entry.sinceMs ?? nowMs, isUnmerged: true }
    }
    stores[node.id] = { ...entryFor(shard, node, 'current', revision), isPromoted: true }
  }
  return stores
}

/**
 * Removes the entries of stores that the configuration no longer has. If the owner has removed the last current store of a shard, the
 * record of that shard begins again.
 */
export function planRemovals(record: CopyRecord, { shards }: Pick<ClusterSnapshot, 'shards'>): CopyEntries {
  const stores: Record<string, CopyEntry> = {}
  for (const shard of shards.values()) {
    const { nodes } = shard
    const all = allNodesOf(shard)
    const current = currentStoresOf(record, shard)
    if (current.length > 0 && !all.some(({ id }) => current.includes(id))) continue
    // A store that leaves gets no writes. Its entry is needed only until a sibling is current.
    for (const node of nodes.some(({ id }) => current.includes(id)) ? nodes : all) {
      const entry = copyEntryOf(record, shard, node)
      // A separate store can become current before its UUID is in the configuration. Without that, its successor would be current too.
      if (entry !== undefined) stores[node.id] = { ...entry, ...(entry.uuid === undefined && uuidOf(node)) }
    }
  }
  return stores
}

/** How much of its shard's data a store is known to have. */
function rankOf(entry: CopyEntry | undefined): number {
  return { current: 3, outdated: 2, new: entry?.isOriginal ? 1 : 0 }[entry?.state ?? 'new']
}

function currentStoresOf(record: CopyRecord, shard: Shard): string[] {
  return requiredStoresOf(record, shard.id).filter((id) => record.stores[id]?.state === 'current')
}

function entryFor(shard: Shard, node: ServerNode, state: CopyEntry['state'], revision: number): CopyEntry {
  return { shard: shard.id, ...uuidOf(node), state, revision }
}

function uuidOf({ storeUuid }: ServerNode): Pick<CopyEntry, 'uuid'> {
  return storeUuid === undefined ? {} : { uuid: storeUuid }
}
