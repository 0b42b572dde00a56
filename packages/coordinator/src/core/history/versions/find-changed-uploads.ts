import type { BucketWriteScope } from '../../bucket/objects/bucket-scope.js'
import type { HistoryOptions } from './history.js'
import { readHistory } from './read-history.js'

/**
 * Calls `onUpload`, possibly several times, for each multipart upload whose object has changed since that time, or that has received a
 * part. Returns false if there may be further ones. Throws like readHistory().
 */
export async function findChangedUploads(
  scope: BucketWriteScope,
  options: Pick<HistoryOptions, 'sinceMs' | 'signal'>,
  onUpload: (uploadId: string) => void,
): Promise<boolean> {
  let isComplete = true
  const objects = await readHistory(scope, options)
  for await (const object of objects) {
    isComplete &&= object.isComplete
    for (const { isDeletion, photo, pointer, precedesGap } of object.versions) {
      if (pointer !== undefined) onUpload(pointer.uploadId)
      // A version that cannot be read may have been a multipart object.
      if (precedesGap || (!isDeletion && photo === undefined)) isComplete = false
    }
  }
  // An undelete that was interrupted has restored parts, but has not changed their object.
  const parts = await readHistory(scope, { ...options, kind: 'part' })
  for await (const { name, versions } of parts)
    if (!versions[0].isDeletion) onUpload(name.slice(0, name.indexOf('/')))
  return isComplete && Math.max(objects.completeSinceMs, parts.completeSinceMs) <= options.sinceMs
}
