// Reads the bytes of a version that readHistory() has found.
import type { BucketScope } from '../objects/bucket-scope.js'
import type { PhotoBody } from '../objects/bucket.js'
import type { ObjectVersion } from './history.js'

/**
 * Returns the verified bytes of the version's own needle: a buffer up to 1 MiB, or else an iterable that holds nothing until it is
 * read. The call or the iterable throws gone() if no node has an intact copy any more, and NODES_AWAY.
 */
export function openVersion(
  _scope: BucketScope,
  _version: ObjectVersion,
  _signal?: AbortSignal,
): Promise<PhotoBody> {
  throw new Error('not implemented')
}
