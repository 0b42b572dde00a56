// A rewind never publishes. An earlier version returns with its public ACL only if the latest version of the object is known to have been
// public too. For example, a photo is uploaded as public, made private, and deleted. It returns as private, whatever the time of the rewind.
import type { NamedBucket } from '@backpack/cluster-model'
import { compareCodePoints, msOfVersion } from '@backpack/protocol'
import type { BucketWriteScope } from '../../bucket/objects/bucket-scope.js'
import { aclToStore, isPublicObject } from '../../object-attributes.js'
import type { History, HistoryOptions, ObjectHistory } from '../versions/history.js'
import { readHistory } from '../versions/read-history.js'
import type { Change, SourceBlob } from './rewind-source.js'

type LaterStates = Pick<Change, 'lastPhoto' | 'versions'>

export function keepPrivate(bucket: NamedBucket, change: Change): Change {
  const { current, earlier, lastPhoto, versions = [] } = change
  if (typeof earlier === 'string' || !isPublicObject(bucket, earlier.photo)) return change
  const latest = current.isDeletion ? lastPhoto : current.photo
  // A public replacement does not publish the content that was made private before it. A change of the ACL keeps the time of a version.
  const retagged = versions.find(
    ({ version, isDeletion }) => !isDeletion && msOfVersion(version) === earlier.photo.modifiedAtMs,
  )
  const isWithdrawn =
    retagged !== undefined &&
    retagged.version !== earlier.photo.version &&
    !isPublicObject(bucket, retagged.photo)
  if (isPublicObject(bucket, latest) && !isWithdrawn) return change
  return { ...change, earlier: withAcl(earlier, aclToStore(bucket, undefined)) }
}

export function withAcl(blob: SourceBlob, acl: string | undefined): SourceBlob {
  return { ...blob, photo: { ...blob.photo, attributes: { ...blob.photo.attributes, acl } } }
}

/** Whether the object is public now or was so then, and will be private. `kept` is what keepPrivate() has made of `found`. */
export function endsPrivate(bucket: NamedBucket, found: Change, kept: Change): boolean {
  if (typeof kept.earlier === 'string' || isPublicObject(bucket, kept.earlier.photo)) return false
  return kept !== found || isPublicObject(bucket, found.current.photo)
}

/** There is no `lastPhoto` if a later version may be missing from the history. */
export function laterStatesOf(
  { versions }: ObjectHistory,
  { completeSinceMs }: Pick<History, 'completeSinceMs'>,
): LaterStates {
  const at = versions.findIndex(({ isDeletion }) => !isDeletion)
  const deletedAtMs = versions[at - 1]?.writtenAtMs ?? 0
  const isCertain = deletedAtMs > completeSinceMs && versions[at]?.precedesGap === false
  return { versions, lastPhoto: isCertain ? versions[at]?.photo : undefined }
}

/** Returns laterStatesOf() for names in ascending order, with one pass over the history. */
export async function laterStatesFinder(
  scope: BucketWriteScope,
  options: HistoryOptions,
): Promise<(name: string) => Promise<LaterStates | undefined>> {
  const history = await readHistory(scope, options)
  const objects = history[Symbol.asyncIterator]()
  let next = await objects.next()
  return async (name) => {
    while (next.done !== true && compareCodePoints(next.value.name, name) < 0) next = await objects.next()
    return next.done !== true && next.value.name === name ? laterStatesOf(next.value, history) : undefined
  }
}
