import { ClusterError } from '@backpack/protocol'
import type { BucketWriteScope } from '../objects/bucket-scope.js'
import type { RewindCallbacks, RewindOptions, RewindReport } from '../objects/rewind-types.js'

/** See Bucket.planRewind(). */
export function planRewind(_scope: BucketWriteScope, _options: RewindOptions): Promise<RewindReport> {
  return Promise.reject(new ClusterError('HISTORY_INCOMPLETE', 'The stores report no history'))
}

/** See Bucket.rewind(). */
export function rewindBucket(
  scope: BucketWriteScope,
  options: RewindOptions & RewindCallbacks,
): Promise<RewindReport> {
  return planRewind(scope, options)
}
