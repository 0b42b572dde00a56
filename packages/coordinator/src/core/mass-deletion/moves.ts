// To the stores, a move is a copy and a deletion, and a sample of the names rarely has both. So the console records where it moves
// objects, and a deleted object is no loss while its copy is there. A false record hides nothing, because the copy is looked up.
import {
  changeNode,
  type ClusterTree,
  type MassDeletion,
  massDeletionCodec,
  type NamedBucket,
  treePaths,
} from '@backpack/cluster-model'
import { meaningOf } from '@backpack/protocol'
import type { BucketWriteScope } from '../bucket/objects/bucket-scope.js'
import { headPhoto } from '../bucket/objects/read-photo.js'
import type { ObjectHistory, ObjectVersion } from '../history/versions/history.js'
import { s3EtagOf } from '../object-attributes.js'
import { massDeletionRule } from './loss-tally.js'

type Moves = MassDeletion['moves']

/** A record explains the deletions of this period. A longer move renews it after half of that. */
const validMs = 3_600_000
const movesMax = 100
/** How many names are tried for an object that may have moved several times. */
const lookupsMax = 8

/** Call it with one object of a batch, before the batch. `atMs` is a time of versions. Throws the errors of the tree. */
export async function recordMove(
  tree: ClusterTree,
  { name: bucket, namespace }: NamedBucket,
  move: { readonly key: string; readonly to: string; readonly atMs: number },
): Promise<void> {
  const [before, after] = [move.key.split('/'), move.to.split('/')]
  // The rename of one object is no mass deletion.
  if (before.at(-1) !== after.at(-1)) return
  while (before.length > 0 && before.at(-1) === after.at(-1)) for (const parts of [before, after]) parts.pop()
  const [from, to, atMs] = [[...before, ''].join('/'), [...after, ''].join('/'), move.atMs]
  await changeNode(tree, `${treePaths.massDeletions}/${namespace}`, massDeletionCodec, (record) => {
    const moves = recentMoves(record?.moves, atMs) ?? []
    const last = moves.at(-1)
    if (last?.from === from && last.to === to && atMs < last.atMs + validMs / 2) return undefined
    return { ...record, format: 2 as const, bucket, moves: [...moves, { from, to, atMs }].slice(-movesMax) }
  })
}

export function recentMoves(moves: Moves, nowMs: number): Moves {
  return moves?.filter(({ atMs }) => atMs > nowMs - 2 * massDeletionRule.windowMs)
}

/** The version that the object's last deletion has removed, if a recorded move has taken it to a name that still has it. */
export async function findMoved(
  scope: BucketWriteScope,
  { name, versions }: ObjectHistory,
  moves: NonNullable<Moves>,
): Promise<ObjectVersion | undefined> {
  const at = versions.findIndex(({ isDeletion }) => isDeletion)
  const [deletion, version] = [versions[at], versions[at + 1]]
  if (deletion === undefined || version?.photo === undefined) return undefined
  // The move before the latest one may have run at the same time.
  const first = Math.max(0, moves.findLastIndex(({ atMs }) => atMs <= deletion.writtenAtMs) - 1)
  const names = new Set([name])
  for (const { from, to, atMs } of moves.slice(first))
    for (const each of [...names].filter((known) => known.startsWith(from))) {
      const next = to + each.slice(from.length)
      if (atMs + validMs < deletion.writtenAtMs || names.has(next) || names.size > lookupsMax) continue
      names.add(next)
      const copy = await headPhoto(scope, next).catch((error: unknown) => {
        // The name may be too long, or the bucket removed.
        if (meaningOf(error).status >= 500) throw error
      })
      if (copy?.sizeBytes === version.photo.sizeBytes && s3EtagOf(copy) === s3EtagOf(version.photo))
        return version
    }
  return undefined
}
