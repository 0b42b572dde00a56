// Finds which nodes lack a blob and which ones have it. For each name the newest needle wins. Every store uses the same order:
// version, tombstone, checksum, metadata. Pure.
import { type Task } from '@backpack/cluster-model'
import { pathOfName } from '@backpack/protocol'
import type { ListedNeedle } from './digest-lines.js'

/** A node's needles by name. */
export type Listing = ReadonlyMap<string, ListedNeedle>

/** One task for each node and name that must change, in the order of the listed names. */
export function* compareNames(
  shard: string,
  listings: ReadonlyMap<string, Listing>,
): Generator<Task, void, undefined> {
  const before: Listing[] = []
  for (const listing of listings.values()) {
    for (const name of listing.keys()) {
      if (before.some((compared) => compared.has(name))) continue
      yield* tasksFor(shard, name, listings)
    }
    before.push(listing)
  }
}

function tasksFor(shard: string, name: string, listings: ReadonlyMap<string, Listing>): Task[] {
  let winner: ListedNeedle | undefined
  for (const listing of listings.values()) {
    const needle = listing.get(name)
    if (needle !== undefined && (winner === undefined || compareNeedles(needle, winner) > 0)) winner = needle
  }
  if (winner === undefined) return []
  const from: string[] = []
  const lacking: string[] = []
  for (const [nodeId, listing] of listings) {
    const needle = listing.get(name)
    const has = needle !== undefined && compareNeedles(needle, winner) === 0
    if (has) from.push(nodeId)
    else lacking.push(nodeId)
  }
  const { version, tombstone } = winner
  const op = tombstone ? 'delete' : 'copy'
  return lacking.map((to) => ({ op, shard, path: pathOfName(name), version, from, to }))
}

/** Above 0 when `a` wins. Hex numbers of equal length compare as text. */
export function compareNeedles(a: ListedNeedle, b: ListedNeedle): number {
  if (a.version !== b.version) return a.version > b.version ? 1 : -1
  if (a.tombstone !== b.tombstone) return a.tombstone ? 1 : -1
  if (a.checksum !== b.checksum) return a.checksum > b.checksum ? 1 : -1
  const metadataA = a.details ?? ''
  const metadataB = b.details ?? ''
  if (metadataA === metadataB) return 0
  return metadataA > metadataB ? 1 : -1
}
