// The one step between the key that a request has sent and the key that access checks and operations use. Pure.
import { type ClusterSnapshot, normalKeyOf } from '@backpack/cluster-model'
import { ApiError } from './api-error.js'
import type { Target } from './target.js'

/**
 * In a bucket that strips leading slashes, removes them from the key, and from the prefix of a scan. What signatures cover stays as it
 * was sent. Throws InvalidArgument for a key of slashes alone, which must not turn into a request for the bucket.
 *
 * Listings stay literal, as in MinIO, where the prefix `/a/` finds nothing. A job that deletes the listed objects that its database
 * lacks would otherwise get `a/1.jpg`, and know only `/a/1.jpg`.
 */
export function normalTarget({ buckets }: ClusterSnapshot, target: Target): Target {
  const { key: sentKey, query } = target
  const isScan = sentKey === '' && query.has('scan')
  const sent = isScan ? (query.get('prefix') ?? '') : sentKey
  if (!sent.startsWith('/')) return target
  const key = normalKeyOf(buckets.get(target.bucket), sent)
  if (isScan) return { ...target, query: new Map(query).set('prefix', key) }
  if (key === '')
    throw new ApiError(
      'InvalidArgument',
      'This bucket strips leading slashes, so a key needs another character',
    )
  return { ...target, key, sentKey }
}
