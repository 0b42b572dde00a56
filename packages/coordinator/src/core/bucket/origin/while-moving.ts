// What the calls of a bucket do differently while objects may be only in its origin.
import { ClusterError, detailOf } from '@backpack/protocol'
import { isMoving } from '../../origin-reader.js'
import type { BucketScope } from '../objects/bucket-scope.js'
import { headPhoto } from '../objects/read-photo.js'
import type { WriteConditions } from '../objects/bucket.js'
import { hasConditions } from '../objects/write-conditions.js'

/** For a call whose result depends on the present object: that is fetched first. Throws like headPhoto(). */
export function afterFetch<Result>(
  scope: BucketScope,
  name: string,
  call: () => Promise<Result>,
): Promise<Result> {
  if (movingOf(scope) === undefined) return call()
  return headPhoto(scope, name).then(call, (error: unknown) => {
    // A lost object needs no fetch, and can still be replaced.
    if (detailOf(error, 'damaged') !== true) throw error
    return call()
  })
}

export function afterFetchIfConditional<Result>(
  scope: BucketScope,
  name: string,
  conditions: WriteConditions | undefined,
  write: () => Promise<Result>,
): Promise<Result> {
  return conditions !== undefined && hasConditions(conditions) ? afterFetch(scope, name, write) : write()
}

/** A sync tool would delete what a listing lacks. Checked afterwards too, because the listing may reveal a new configuration. */
export async function listIfComplete<Result>(
  scope: BucketScope,
  list: () => Promise<Result>,
  mayBePartial = false,
): Promise<Result> {
  if (mayBePartial) return list()
  requireListable(scope)
  const result = await list()
  requireListable(scope)
  return result
}

/** Throws LISTING_INCOMPLETE. */
export function requireListable(scope: BucketScope): void {
  if (movingOf(scope)?.allowsPartialListings !== false) return
  throw new ClusterError(
    'LISTING_INCOMPLETE',
    `Bucket ${scope.bucketName} is still being copied from its origin, so a listing would lack objects. Its owner can allow partial listings`,
  )
}

function movingOf({ context, bucketName }: BucketScope) {
  const bucket = context.watch.snapshot.buckets.get(bucketName)
  return bucket !== undefined && isMoving(bucket) ? bucket.origin : undefined
}
