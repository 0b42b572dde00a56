// A rewind never publishes. An earlier version returns as public only if the latest version of the object is known to be public, and if
// its own content is known not to have been withdrawn since. See "Object ACLs" in docs/design/rewind.md.
import type { NamedBucket } from '@backpack/cluster-model'
import { compareCodePoints } from '@backpack/protocol'
import type { BucketWriteScope } from '../../bucket/objects/bucket-scope.js'
import type { Photo } from '../../bucket/objects/bucket.js'
import { aclToStore, isPublicObject, type ObjectAttributes } from '../../object-attributes.js'
import type { History, HistoryOptions, ObjectHistory } from '../versions/history.js'
import { readHistory } from '../versions/read-history.js'
import type { Change, SourceBlob } from './rewind-source.js'

type LaterStates = Pick<Change, 'lastPhoto' | 'versions'>

/** Gives the earlier version the ACL that it returns with, and sets `privateBecause`. */
export function keepPrivate(bucket: NamedBucket, change: Change): Change {
  const { current, earlier } = change
  if (typeof earlier === 'string') return change
  if (!isPublicObject(bucket, earlier.photo))
    return isPublicObject(bucket, current.photo) ? { ...change, privateBecause: 'was-private' } : change
  const privateBecause = change.privateIfPublic ?? whyPrivate(bucket, change, earlier)
  if (privateBecause === undefined) return change
  return {
    ...change,
    earlier: withAttributes(earlier, { acl: aclToStore(bucket, undefined) }),
    privateBecause,
  }
}

/** The newest version with the same bytes decides whether they were withdrawn, however that version was written. */
function whyPrivate(bucket: NamedBucket, change: Change, earlier: SourceBlob): Change['privateBecause'] {
  const { current, lastPhoto, versions = [], savedVersions = [] } = change
  const certain = [current, ...versions].filter(({ isDeletion }) => !isDeletion)
  const photos = new Map<string, Photo | undefined>()
  for (const { version, photo } of [...certain, ...savedVersions])
    photos.set(version, photos.get(version) ?? photo)
  const newestFirst = [...photos].sort(([one], [other]) => (one < other ? 1 : -1))
  const [version = '', same] = newestFirst.find(([, photo]) => photo && hasBytesOf(earlier, photo)) ?? []
  if (same !== undefined && !isPublicObject(bucket, same)) return 'withdrawn'
  // The origin's object precedes a complete history. What follows a version that the bucket has lost is known only to the backup.
  const isReached =
    earlier.isInOrigin === true ||
    version > current.version ||
    certain.some((each) => each.version === version)
  const hasUnreadable = newestFirst.some(([later, photo]) => later > version && photo === undefined)
  const latest = current.isDeletion ? lastPhoto : current.photo
  if (!isReached || hasUnreadable || latest === undefined) return 'unknown'
  return isPublicObject(bucket, latest) ? undefined : 'replaced'
}

/** An ETag would depend on the parts of an upload. Of an object in the origin, only the size is known. */
function hasBytesOf({ photo, isInOrigin }: SourceBlob, other: Photo): boolean {
  return photo.sizeBytes === other.sizeBytes && (isInOrigin === true || photo.checksum === other.checksum)
}

export function withAttributes(blob: SourceBlob, changes: ObjectAttributes): SourceBlob {
  return { ...blob, photo: { ...blob.photo, attributes: { ...blob.photo.attributes, ...changes } } }
}

/** Leaves out the versions after which another one may be missing from the history. */
export function laterStatesOf(
  { versions: all }: ObjectHistory,
  { completeSinceMs }: Pick<History, 'completeSinceMs'>,
): LaterStates {
  const end = all.findIndex(
    ({ precedesGap }, at) => at > 0 && (precedesGap || (all[at - 1]?.writtenAtMs ?? 0) <= completeSinceMs),
  )
  const versions = end < 0 ? all : all.slice(0, end)
  return { versions, lastPhoto: versions.find(({ isDeletion }) => !isDeletion)?.photo }
}

/** Returns laterStatesOf() for names in ascending order, with one pass over the history. */
export async function laterStatesFinder(
  scope: BucketWriteScope,
  options: HistoryOptions,
): Promise<(name: string) => Promise<LaterStates | undefined>> {
  const history = await readHistory(scope, { ...options, includesErased: true })
  const objects = history[Symbol.asyncIterator]()
  let next = await objects.next()
  return async (name) => {
    while (next.done !== true && compareCodePoints(next.value.name, name) < 0) next = await objects.next()
    return next.done !== true && next.value.name === name ? laterStatesOf(next.value, history) : undefined
  }
}
