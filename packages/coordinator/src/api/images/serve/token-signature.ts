// Decides which bucket a signature with the site's token was made for. All buckets share the token, and the signature does not
// cover the host. So `/photos/a.jpg` may have been signed as a.jpg in photos, or as the key photos/a.jpg on another bucket's host.
import { ClusterError, codeOf, detailOf } from '@backpack/protocol'
import type { Core } from '../../../core/index.js'
import { isReadableByAnybody } from '../../auth/public-reading.js'
import type { Target } from '../../common/target.js'
import type { ImageConfig } from '../config.js'
import { isSigned } from './requested-variant.js'

/** A signed URL with this parameter is valid only in the bucket that it names. */
export const bucketParameter = 'bucket'

/** With one of these, a URL can also have been made for a bucket that is not public. */
const keyParameters = ['X-Amz-Signature', 'AWSAccessKeyId', 'signature']
const lookupsAtOnce = 8

/** Throws ACCESS_DENIED. */
export function refuseOtherBucket({ query, parameters, bucket }: Target): void {
  if (!query.has(bucketParameter) || !query.has('s')) return
  if (parameters.some(([name, value]) => name === bucketParameter && value !== bucket))
    throw new ClusterError('ACCESS_DENIED', 'This URL was signed for another bucket')
}

/** Whether the signature covers a path that begins with the bucket. `sent` is the target as it was sent. */
export function isSignedForBucket(config: ImageConfig, target: Target, sent: string): boolean {
  const isBucketInHost = target.path !== `/${target.bucket}/${target.sentKey ?? target.key}`
  return isSigned(config, isBucketInHost ? `/${target.bucket}${sent}` : sent)
}

/** The other buckets on whose hosts the same signature is valid. Empty if it names its bucket in the parameter. */
export function otherBucketsOf(core: Core, { query, bucket, key, sentKey = key }: Target): string[] {
  if (core.s3Domains.length === 0 || query.has(bucketParameter)) return []
  const isSignedByKey = keyParameters.some((name) => query.has(name))
  return [...core.snapshot().buckets.values()]
    .filter((other) => other.publicVariants === undefined)
    .filter(
      (other) =>
        isSignedByKey || other.objectAcls !== undefined || isReadableByAnybody(other, `${bucket}/${sentKey}`),
    )
    .map(({ name }) => name)
}

/** Whether one of the buckets has the object that the signed path names on its host, or has deleted it. Throws NODES_AWAY. */
export async function isKeyInAny(
  core: Core,
  buckets: readonly string[],
  { bucket, key, sentKey = key }: Target,
): Promise<boolean> {
  const isKeyIn = async (other: string) => {
    try {
      await core.variants.findOriginal({
        name: core.bucket(other).storedName(`${bucket}/${sentKey}`),
        reportsDeletion: true,
      })
      return true
    } catch (error) {
      if (codeOf(error) === 'BLOB_MISSING') return detailOf(error, 'deleted') === true
      if (codeOf(error) === 'NAME_TOO_LONG' || codeOf(error) === 'BUCKET_UNKNOWN') return false
      throw error
    }
  }
  for (let at = 0; at < buckets.length; at += lookupsAtOnce)
    if ((await Promise.all(buckets.slice(at, at + lookupsAtOnce).map(isKeyIn))).includes(true)) return true
  return false
}
