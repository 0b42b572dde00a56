// A backup as the source of a rewind. The earlier state comes from the backup, and the present one from a listing of the bucket.
import { normalKeyOf } from '@backpack/cluster-model'
import {
  attributeHeaders,
  compareCodePoints,
  erasedBeforeIn,
  erasureRecordsFor,
  formatVersion,
  msOfVersion,
  type NamespaceKind,
  noVersion,
  privateAcl,
  writtenAtMs,
} from '@backpack/protocol'
import type { NodeBlob } from '@backpack/store-client'
import { pMapIterable } from 'p-map'
import { bucketOf } from '../../consistency/current-bucket.js'
import { type AclSettings, isPublicObject } from '../../object-attributes.js'
import { fetchedVersionOf } from '../../origin-reader.js'
import { existingIn, findName, isLost } from '../../consistency/find-name.js'
import { versionIn } from '../../consistency/name-query.js'
import type { PhotoBody } from '../../bucket/objects/bucket.js'
import { type BucketWriteScope, prefixOf, storedNameOf } from '../../bucket/objects/bucket-scope.js'
import { walkNames } from '../../bucket/objects/list-names.js'
import { type BlobFacts, photoOf, pointerIn } from '../../bucket/objects/photo-of.js'
import type { LeftOut, RewindOptions } from '../../bucket/objects/rewind-types.js'
import { findErasure } from '../../bucket/objects/erasure-records.js'
import { hasSameContent } from './decide-object.js'
import { laterStatesFinder, withAttributes } from './keep-private.js'
import { type DamageCheck, damageCheck } from '../../bucket/find-damage.js'
import {
  type Change,
  type CurrentVersion,
  type RewindSource,
  type SourceBlob,
  uploadsAmong,
} from './rewind-source.js'

const lookupsAtOnce = 256

export interface SavedBucket {
  /** The time of the newest generation until the time of the rewind. */
  readonly createdAtMs?: number
  /** The time of the rewind if the backup has exactly that state, or else Infinity. */
  readonly completeSinceMs: number
  /** Whether the rewind is to the present. Every saved version then counts, even if a wrong clock has dated it. */
  readonly isLatest?: boolean | undefined
  /** Whether every object is read, to find damage that no store knows of. */
  readonly verifies?: boolean | undefined
  /** The version of fetched copies, for each saved state in which the bucket has an origin. */
  readonly fetchedVersions?: readonly string[] | undefined
  /** For each saved state in which the bucket has object ACLs. */
  readonly aclSettings?: readonly AclSettings[] | undefined
  /** Yields names in the bucket, in the order of their UTF-8 bytes. */
  names(kind: NamespaceKind, prefix: string): AsyncIterable<SavedName>
}

export interface SavedName {
  readonly name: string
  /** The newest first. */
  readonly versions: readonly SavedVersion[]
}

export interface SavedVersion {
  /** 'lost': it was erased before the backup. */
  readonly kind: 'blob' | 'tombstone' | 'lost'
  readonly shardId: string
  readonly blob: NodeBlob
  readonly open: () => Promise<PhotoBody>
}

interface Pair {
  readonly name: string
  /** The newest version that the backup has until the time. */
  readonly saved: SavedVersion | undefined
  /** The newest content that it has from after the time. */
  readonly newer?: SavedVersion | undefined
  /** All that it has, the newest first. */
  readonly versions?: readonly SavedVersion[]
  /** What the bucket lists. */
  readonly listed: BlobFacts | undefined
}

export function savedSource(
  scope: BucketWriteScope,
  from: SavedBucket,
  options: RewindOptions,
): RewindSource {
  const { prefix, signal } = options
  const toMs = from.isLatest === true ? Infinity : options.toMs
  return {
    async changes() {
      let unchanged = 0
      const leftOut = { deleted: 0, overwritten: 0, lastDeletionMs: 0 }
      const isDamaged = await damageCheck(scope, { prefix, readsAll: from.verifies === true })
      const { origin, objectAcls } = bucketOf(scope)
      const fetchedVersions = [
        ...(from.fetchedVersions ?? []),
        ...(origin ? [fetchedVersionOf(origin)] : []),
      ].sort()
      const isAbsenceLoss =
        objectAcls !== undefined && (await hasTombstonesSince(scope, from.createdAtMs ?? 0))
      const withSaved = (change: Change, { name, versions = [] }: Pair): Change => {
        if (objectAcls === undefined) return change
        const savedVersions = versions.flatMap(({ kind, shardId, blob }) =>
          kind === 'tombstone'
            ? []
            : { version: blob.version, photo: kind === 'blob' ? photoOf(name, shardId, blob) : undefined },
        )
        // If the bucket has lost a name, the backup has its latest known version.
        const hasLatest =
          isAbsenceLoss && change.current.version === noVersion && versions[0]?.kind === 'blob'
        return { ...change, savedVersions, lastPhoto: hasLatest ? savedVersions[0]?.photo : undefined }
      }
      const records = await savedErasures(scope, from, prefix)
      const compare = async (found: Pair) => {
        signal?.throwIfAborted()
        const pair =
          options.includeErased === true ? found : await withoutErased(scope, found, { records, toMs })
        if (normalKeyOf(bucketOf(scope), pair.name) !== pair.name) return refusedKeyOf(pair, options)
        const lost = await lostWriteOf(scope, pair, fetchedVersions)
        if (lost !== undefined) return withSaved(lost, pair)
        const changed = await changeOf(scope, pair, toMs)
        const change = (await repairOf(scope, pair, { found: changed, isDamaged })) ?? changed
        if (change === undefined && pair.listed !== undefined) unchanged++
        if (change === undefined) await countLeftOut(scope, pair, { savedAtMs: from.createdAtMs, leftOut })
        return change && withSaved(change, pair)
      }
      return {
        completeSinceMs: from.completeSinceMs,
        leftOut,
        get unchanged() {
          return unchanged
        },
        async *[Symbol.asyncIterator]() {
          const findLater =
            objectAcls && (await laterStatesFinder(scope, { prefix, sinceMs: options.toMs, signal }))
          for await (const change of pMapIterable(pairsOf(scope, from, { prefix, toMs }), compare, {
            concurrency: lookupsAtOnce,
          }))
            if (change !== undefined) yield { ...change, ...(await findLater?.(change.name)) }
        },
      }
    },
    uploads: (uploadIds) =>
      uploadsAmong(uploadIds, async function* (start) {
        for await (const { name, versions } of from.names('part', start)) {
          const stored = versions.find(({ kind }) => kind === 'blob')
          yield { name, blob: stored && blobOf(name, stored) }
        }
      }),
  }
}

/** The records of the folders above the prefix, and all below it. The backup may have millions of others. */
async function savedErasures(
  scope: BucketWriteScope,
  from: SavedBucket,
  prefix = '',
): Promise<Map<string, string>> {
  const start = prefixOf(scope, 'erasure')
  const above = erasureRecordsFor(prefixOf(scope, 'photo') + prefix).slice(0, -1)
  const records = new Map<string, string>()
  for (const wanted of [...above, `${start}b/${prefix}`])
    for await (const { name, versions } of from.names('erasure', wanted.slice(start.length))) {
      records.set(start + name, versions[0]?.blob.version ?? '')
      if (above.includes(wanted)) break
    }
  return records
}

/** The records of the backup count as well as those of the bucket, because either may have lost the other's. */
async function withoutErased(
  scope: BucketWriteScope,
  pair: Pair,
  { records, toMs }: { readonly records: ReadonlyMap<string, string>; readonly toMs: number },
): Promise<Pair> {
  const { name, versions = [], listed } = pair
  if (versions.every(({ kind, blob }) => kind === 'tombstone' || blob.version === listed?.version))
    return pair
  const stored = prefixOf(scope, 'photo') + name
  const erasures = [erasedBeforeIn(records, stored), await findErasure(scope, stored)]
  const isErased = ({ blob }: SavedVersion) => erasures.some((before) => blob.version < before)
  return pairOf(
    name,
    versions.filter((each) => each.kind === 'tombstone' || !isErased(each)),
    { listed, toMs },
  )
}

function pairOf(
  name: string,
  versions: readonly SavedVersion[],
  { listed, toMs }: Pick<Pair, 'listed'> & { readonly toMs: number },
): Pair {
  const saved = versions.find(({ blob }) => timeOf(blob) <= toMs)
  const newer = versions.find(({ kind, blob }) => kind === 'blob' && timeOf(blob) > toMs)
  return { name, saved, newer, versions, listed }
}

/** The change for a key from before the bucket stripped slashes. It cannot return, and must not keep the others from returning. */
function refusedKeyOf({ name, saved, newer }: Pair, { restoreNewer }: RewindOptions): Change | undefined {
  if (earlierOf(name, saved) === 'absent' && (restoreNewer !== true || newer === undefined)) return undefined
  const current = {
    version: noVersion,
    writtenAtMs: 0,
    isDeletion: true,
    photo: undefined,
    pointer: undefined,
    lacksCopy: false,
  }
  return { name, current, earlier: 'lost', isCertain: true }
}

/** If so, a name of which the bucket has no trace was not deleted after that time. */
async function hasTombstonesSince(scope: BucketWriteScope, sinceMs: number): Promise<boolean> {
  const { nodeStats, isUp } = scope.context
  await nodeStats.pollNow()
  const nodes = bucketOf(scope).shards.flatMap((shard) => shard.nodes.filter(isUp))
  return nodes.every(({ id }) => (nodeStats.of(id)?.tombstonesSafeBeforeMs ?? Infinity) < sinceMs)
}

async function* pairsOf(
  scope: BucketWriteScope,
  from: SavedBucket,
  { prefix = '', toMs }: Pick<RewindOptions, 'prefix' | 'toMs'>,
): AsyncGenerator<Pair, void, undefined> {
  const namespace = prefixOf(scope, 'photo')
  const listing = walkNames(scope, { prefix: namespace + prefix })
  const nextListed = async () => {
    const { value } = await listing.next()
    return value && { name: value.name.slice(namespace.length), saved: undefined, listed: value.blob }
  }
  let present = await nextListed()
  for await (const { name, versions: stored } of from.names('photo', prefix)) {
    const versions = stored.map((version) => withPresentAcl(scope, from, { name, version }))
    for (; present && compareCodePoints(present.name, name) < 0; present = await nextListed()) yield present
    yield pairOf(name, versions, { listed: present?.name === name ? present.listed : undefined, toMs })
    if (present?.name === name) present = await nextListed()
  }
  for (; present; present = await nextListed()) yield present
}

/** An object without an ACL is private under a setting that keeps nothing public, and must not be taken for a kept one now. */
function withPresentAcl(
  scope: BucketWriteScope,
  { aclSettings = [] }: SavedBucket,
  { name, version }: { readonly name: string; readonly version: SavedVersion },
): SavedVersion {
  const bucket = bucketOf(scope)
  const { blob } = version
  const acl = blob.headers?.[attributeHeaders.acl]
  if (bucket.keptPublic === undefined || acl === bucket.objectAcls?.id) return version
  const photo = { name, attributes: { acl } }
  if (!isPublicObject(bucket, photo) || aclSettings.every((each) => isPublicObject(each, photo)))
    return version
  const headers = { ...blob.headers, [attributeHeaders.acl]: privateAcl }
  return { ...version, blob: { ...blob, headers } }
}

/**
 * Undefined if the name is as it was at the time. The backup is usually older than that time, so a version that the bucket has from in
 * between stays. Say the backup is of Monday, and the rewind is to Wednesday:
 *
 *   overwritten or deleted on Tuesday   the bucket has the state of Wednesday, and the backup an older one
 *   overwritten or deleted on Friday    the backup's version comes back
 */
async function changeOf(
  scope: BucketWriteScope,
  { name, saved, newer, listed }: Pair,
  toMs: number,
): Promise<Change | undefined> {
  const earlier = earlierOf(name, saved)
  const last = listed === undefined && earlier === 'absent' ? earlierOf(name, newer) : 'absent'
  if (typeof last !== 'string')
    return { name, current: await currentOf(scope, name), earlier, newer: last, isCertain: true }
  if (listed === undefined ? earlier === 'absent' : listed.version === saved?.blob.version) return undefined
  const current = await currentOf(scope, name)
  if (current.writtenAtMs <= toMs && current.version >= (saved?.blob.version ?? '')) return undefined
  return { name, current, earlier, isCertain: true }
}

/** For a name that the rewind leaves alone: counts what a rewind to the very time of the backup would do with it. */
async function countLeftOut(
  scope: BucketWriteScope,
  { name, versions = [], listed }: Pair,
  { savedAtMs = 0, leftOut }: { readonly savedAtMs: number | undefined; readonly leftOut: LeftOut },
): Promise<void> {
  const saved = versions.find(({ blob }) => timeOf(blob) <= savedAtMs)
  if (saved?.kind === 'tombstone' && listed === undefined)
    leftOut.lastDeletionMs = Math.max(leftOut.lastDeletionMs, timeOf(saved.blob))
  if (saved?.kind !== 'blob' || saved.blob.version === listed?.version) return
  const change = await changeOf(scope, { name, saved, listed }, savedAtMs)
  if (change === undefined) return
  const { current, earlier } = change
  if (typeof earlier === 'string') return
  // A rewind never publishes, so an ACL counts only if the object is public now.
  const wasPublished =
    isPublicObject(bucketOf(scope), current.photo) && !isPublicObject(bucketOf(scope), earlier.photo)
  if (current.isDeletion) leftOut.deleted++
  else if (current.photo === undefined || wasPublished || !hasSameContent(current.photo, earlier.photo))
    leftOut.overwritten++
}

/**
 * The change for a name whose upload or deletion is lost, so that the origin's object has returned, or would. If the
 * origin was set later, that object has a higher version than the write, and must still yield to it. `fetchedVersions` is ascending.
 */
async function lostWriteOf(
  scope: BucketWriteScope,
  { name, saved, newer, listed }: Pair,
  fetchedVersions: readonly string[],
): Promise<Change | undefined> {
  const [first, last] = [fetchedVersions[0], fetchedVersions.at(-1)]
  if (saved === undefined || first === undefined || last === undefined) return undefined
  const { version } = saved.blob
  const earlier = earlierOf(name, saved)
  // A tombstone from before the move may have been dropped by then, so that the name was rightly fetched.
  if ((earlier === 'absent' && version < first) || fetchedVersions.includes(version)) return undefined
  if (listed !== undefined && !fetchedVersions.includes(listed.version)) return undefined
  const current = await currentOf(scope, name)
  if (current.version !== noVersion && !fetchedVersions.includes(current.version)) return undefined
  if (earlier !== 'absent') return { name, current, earlier, isCertain: true }
  const lostDeletion = version > last ? version : formatVersion(BigInt(`0x${last}`) + 1n)
  const later = earlierOf(name, newer)
  return {
    name,
    current,
    earlier,
    lostDeletion,
    newer: typeof later === 'string' ? undefined : later,
    isCertain: true,
  }
}

/** The change for an object that would stay as it is, but is damaged. Only the same content repairs it. */
async function repairOf(
  scope: BucketWriteScope,
  { name, versions = [], listed }: Pair,
  { found, isDamaged }: { readonly found: Change | undefined; readonly isDamaged: DamageCheck },
): Promise<Change | undefined> {
  if (listed === undefined || found?.earlier === 'absent') return undefined
  const hasContentOf = ({ photo }: CurrentVersion, blob: Change['earlier']) =>
    typeof blob !== 'string' && photo !== undefined && hasSameContent(photo, blob.photo)
  const isReplaced =
    found !== undefined && typeof found.earlier !== 'string' && !hasContentOf(found.current, found.earlier)
  if (isReplaced || !(await isDamaged(name, pointerIn(listed)))) return undefined
  const current = await currentOf(scope, name)
  if (current.version !== listed.version) return undefined
  const blobs = versions.map((each) => earlierOf(name, each)).filter((each) => typeof each !== 'string')
  const { photo } = current
  if (photo === undefined) {
    // Only the version of a lost object is known. A change of tags or of the ACL keeps its millisecond, and the bytes.
    const earlier = blobs.find(
      ({ photo: { version } }) =>
        version <= current.version && msOfVersion(version) === msOfVersion(current.version),
    )
    if (earlier === undefined) return { name, current, earlier: 'lost', isCertain: true }
    // The lost change may have withdrawn it.
    if (earlier.photo.version !== current.version)
      return { name, current, earlier, privateIfPublic: 'unknown', isCertain: true }
    return { name, current: { ...current, photo: earlier.photo }, earlier, isCertain: true }
  }
  // A repair leaves the tags and the ACL as they are.
  const { tags, acl } = photo.attributes ?? {}
  const repaired = blobs
    .map((blob) => withAttributes(blob, { tags, acl }))
    .find((blob) => hasContentOf(current, blob))
  return { name, current: { ...current, isDamaged: true }, earlier: repaired ?? 'lost', isCertain: true }
}

function earlierOf(name: string, saved: SavedVersion | undefined): Change['earlier'] {
  if (saved === undefined || saved.kind === 'tombstone' || (saved.blob.expiresAtMs ?? Infinity) <= Date.now())
    return 'absent'
  return saved.kind === 'lost' ? 'lost' : blobOf(name, saved)
}

async function currentOf(scope: BucketWriteScope, name: string): Promise<CurrentVersion> {
  const lookup = await findName(scope, storedNameOf(scope, name), 'write')
  const live = existingIn(lookup)
  const version = lookup.newest?.version ?? noVersion
  return {
    version,
    writtenAtMs: live === undefined ? msOfVersion(version) : timeOf(live.blob),
    isDeletion: live === undefined,
    isDamaged: isLost(live),
    photo: isLost(live) ? undefined : live && photoOf(name, live.shard.id, live.blob),
    pointer: live && pointerIn(live.blob),
    lacksCopy: lookup.responses.some(
      ({ shard, result }) => shard === live?.shard && versionIn(result) < version,
    ),
  }
}

function blobOf(name: string, { shardId, blob, open }: SavedVersion): SourceBlob {
  return { photo: photoOf(name, shardId, blob), pointer: pointerIn(blob), open }
}

function timeOf({ version, headers }: NodeBlob): number {
  return writtenAtMs(msOfVersion(version), headers)
}
