// A rewind never publishes. An earlier version returns with its public ACL only if the latest version of the object is known to have been
// public too. For example, a photo is uploaded as public, made private, and deleted. It returns as private, whatever the time of the rewind.
import type { NamedBucket } from '@backpack/cluster-model'
import { compareCodePoints } from '@backpack/protocol'
import type { BucketWriteScope } from '../../bucket/objects/bucket-scope.js'
import type { Photo } from '../../bucket/objects/bucket.js'
import { isPublicObject } from '../../object-attributes.js'
import type { History, HistoryOptions, ObjectHistory } from '../versions/history.js'
import { readHistory } from '../versions/read-history.js'
import type { Change } from './rewind-source.js'

export function keepPrivate(bucket: NamedBucket, change: Change): Change {
  const { current, earlier, lastPhoto } = change
  if (typeof earlier === 'string' || !isPublicObject(bucket, earlier.photo)) return change
  const latest = current.isDeletion ? lastPhoto : current.photo
  if (latest !== undefined && isPublicObject(bucket, latest)) return change
  const photo = { ...earlier.photo, attributes: { ...earlier.photo.attributes, acl: undefined } }
  return { ...change, earlier: { ...earlier, photo }, isKeptPrivate: true }
}

/** What a deleted object was last. Undefined if a later version may be missing from the history. */
export function lastPhotoOf(
  { versions }: ObjectHistory,
  { completeSinceMs }: Pick<History, 'completeSinceMs'>,
): Photo | undefined {
  const at = versions.findIndex(({ isDeletion }) => !isDeletion)
  const deletedAtMs = versions[at - 1]?.writtenAtMs ?? 0
  return deletedAtMs > completeSinceMs && versions[at]?.precedesGap === false ? versions[at].photo : undefined
}

/** Returns lastPhotoOf() for names in ascending order, with one pass over the history. */
export async function lastPhotoFinder(
  scope: BucketWriteScope,
  options: HistoryOptions,
): Promise<(name: string) => Promise<Photo | undefined>> {
  const history = await readHistory(scope, options)
  const objects = history[Symbol.asyncIterator]()
  let next = await objects.next()
  return async (name) => {
    while (next.done !== true && compareCodePoints(next.value.name, name) < 0) next = await objects.next()
    return next.done !== true && next.value.name === name ? lastPhotoOf(next.value, history) : undefined
  }
}
