// Merges what the nodes of a bucket know about one name. Pure.
//
// No node need know all versions: one was unreachable during an overwrite, another has been refilled, and an overwrite can change
// shards. That leaves a tombstone just below the new version, which is no deletion:
//
//   shard 1   v2 (the object)   v7 (tombstone)
//   shard 2                     v8 (the object)     The history is v2, v8
import type { ServerNode } from '@backpack/cluster-model'
import { msOfVersion, versionBefore } from '@backpack/protocol'
import type { NameHistory, StoredVersion } from '@backpack/store-client'
import { photoOf, pointerIn } from '../../bucket/objects/photo-of.js'
import type { ObjectHistory, ObjectVersion } from './history.js'

export interface NodeVersions extends NameHistory {
  readonly node: ServerNode
  readonly shardId: string
  readonly keepDeletedMs: number | undefined
  readonly dueUntilMs?: number | undefined
}

export interface MergeOptions {
  /** The name in the bucket. */
  readonly name: string
  readonly sinceMs: number
  /** Versions that were replaced until this time cannot be restored. */
  readonly emptiedAtMs: number
  readonly hidesErased?: boolean | undefined
  /** Whether the nodes together know every version since `sinceMs`. */
  readonly isComplete: boolean
}

interface Copy extends StoredVersion {
  readonly source: NodeVersions
}

/** Undefined if the object has not changed after `sinceMs`. */
export function mergeVersions(
  sources: readonly NodeVersions[],
  { name, sinceMs, emptiedAtMs, hidesErased = false, isComplete }: MergeOptions,
): ObjectHistory | undefined {
  const gapBefore = sources.reduce(
    (newest, { gapBefore = '' }) => (gapBefore > newest ? gapBefore : newest),
    '',
  )
  // One node is enough, because a disk that has just returned lacks the record.
  const erasedBefore = sources
    .flatMap((each) => (hidesErased ? (each.erasedBefore ?? []) : []))
    .sort()
    .at(-1)
  const byVersion = groupCopies(sources.flatMap(copiesOf), ({ version }) => version)
  const all = withoutMoves(byVersion).map((copies, at) => versionOf(name, copies, at === 0))
  const { at, isCertain } = findEarlier(all, sinceMs)
  const known = all.slice(0, at + 1)
  const firstLater = all.findLast(({ version }) => msOfVersion(version) > sinceMs)?.version ?? ''
  const versions = known
    .filter(({ version }) => version >= gapBefore || version <= firstLater)
    .map((each, index, listed) => {
      const precedesGap = each.version === firstLater && each.version < gapBefore
      const isEmptied = replacedAtMsOf(each, listed, index) <= emptiedAtMs
      const isErased = index > 0 && each.version < (erasedBefore ?? '')
      const isDeletion = each.isDeletion || isErased
      if (isEmptied || isErased)
        return { ...each, precedesGap, isDeletion, photo: undefined, pointer: undefined, copies: [] }
      return precedesGap ? { ...each, precedesGap } : each
    })
  const [current, ...others] = versions
  if (current === undefined || current.writtenAtMs <= sinceMs) return undefined
  const earlier = at < all.length ? versions.at(-1) : undefined
  return {
    name,
    versions: [current, ...others],
    earlier,
    isComplete: isComplete && isCertain,
    ...(erasedBefore && { erasedBefore }),
  }
}

/** An unreadable successor in the same millisecond may have changed the tags at any time, so the version lasts as long as that one. */
function replacedAtMsOf({ version }: ObjectVersion, all: readonly ObjectVersion[], at: number): number {
  for (let later = at - 1; later >= 0; later--) {
    const { isDeletion, photo, writtenAtMs } = all[later] as ObjectVersion
    if (isDeletion || photo !== undefined || writtenAtMs !== msOfVersion(version)) return writtenAtMs
  }
  return Number.POSITIVE_INFINITY
}

/** Groups the copies that the nodes report, the newest first. A key must begin with the version. */
export function groupCopies<Reported>(
  copies: readonly Reported[],
  keyOf: (copy: Reported) => string,
): [Reported, ...Reported[]][] {
  const groups = new Map<string, [Reported, ...Reported[]]>()
  for (const copy of copies) {
    const key = keyOf(copy)
    if (groups.get(key)?.push(copy) === undefined) groups.set(key, [copy])
  }
  return [...groups].sort(([one], [other]) => (one < other ? 1 : -1)).map(([, group]) => group)
}

function copiesOf(source: NodeVersions): Copy[] {
  return source.versions.map(({ version, writtenAtMs, deleted, blob }) => ({
    version,
    writtenAtMs,
    deleted,
    blob,
    source,
  }))
}

function withoutMoves(versions: readonly [Copy, ...Copy[]][]): [Copy, ...Copy[]][] {
  return versions.filter(([{ version, deleted }], at) => {
    const newer = versions[at - 1]?.[0].version
    return deleted !== true || newer === undefined || versionBefore(newer) !== version
  })
}

/**
 * An upload that has moved on to another shard may leave a copy behind, which gets a tombstone of the same version (orphan-copies.ts).
 * Nobody has deleted the object then, so that copy counts as a version until its successor.
 */
function versionOf(name: string, all: readonly [Copy, ...Copy[]], isCurrent: boolean): ObjectVersion {
  const { version } = all[0]
  const isOrphan = !isCurrent && all.some(({ blob }) => blob !== undefined && blob.expiresAtMs === undefined)
  const isDeletion = !isOrphan && all.some(({ deleted }) => deleted)
  const readable = isDeletion ? [] : all.filter(({ blob }) => blob !== undefined)
  const [first] = readable
  const blob = first?.blob && {
    ...first.blob,
    version,
    contentType: first.blob.contentType ?? 'application/octet-stream',
    lastModified: undefined,
  }
  return {
    version,
    // A node that has erased the needle does not know the time of its tags.
    writtenAtMs: Math.max(...all.map(({ writtenAtMs }) => writtenAtMs)),
    isDeletion,
    photo: first && blob && photoOf(name, first.source.shardId, blob),
    pointer: blob && pointerIn(blob),
    copies: readable.map(({ source: { node, name, keepDeletedMs, dueUntilMs }, blob }) => ({
      node,
      name,
      hint: blob?.hint,
      keepDeletedMs,
      dueUntilMs,
    })),
    precedesGap: false,
  }
}

/**
 * The index of the state at `sinceMs`, or the length if there is none. If an object from Monday was tagged on Friday and its first needle
 * is gone, it still existed on Wednesday. The tagged version then stands in for it, because only the tags are unknown.
 */
function findEarlier(
  versions: readonly ObjectVersion[],
  sinceMs: number,
): { at: number; isCertain: boolean } {
  const from = versions.findIndex(
    ({ version, isDeletion, writtenAtMs }) => (isDeletion ? writtenAtMs : msOfVersion(version)) <= sinceMs,
  )
  if (from === -1) return { at: versions.length, isCertain: true }
  const uploadOf = (at: number) => versions[at]?.version.slice(0, 12)
  for (let at = from; ; at++) {
    if ((versions[at] as ObjectVersion).writtenAtMs <= sinceMs) return { at, isCertain: true }
    if (uploadOf(at + 1) !== uploadOf(from)) return { at, isCertain: false }
  }
}
