// MinIO takes `/a.jpg` and `a.jpg` for one key, and also `/a//1.jpg` and `a/1.jpg`. See "Leading slashes" in docs/design/formats/buckets.md. Pure.
import { ClusterError } from '@backpack/protocol'
import type { BucketSettings } from './cluster-snapshot.js'

/** The key of the object that a client means. It is empty if a bucket that strips slashes is given nothing else. */
export function normalKeyOf(
  bucket: Pick<BucketSettings, 'stripsSlashes'> | undefined,
  sentKey: string,
): string {
  if (bucket?.stripsSlashes === undefined || !sentKey.startsWith('/')) return sentKey
  const key = sentKey.replace(/^\/+/, '')
  return bucket.stripsSlashes === 'repeated' ? key.replace(/\/+/g, '/') : key
}

/** For a key or a prefix that is taken literally, and so would match nothing. Throws NAME_INVALID. */
export function refuseLeadingSlash(
  bucket: Pick<BucketSettings, 'stripsSlashes'> & { readonly name: string },
  key: string,
): void {
  if (normalKeyOf(bucket, key) === key) return
  throw new ClusterError(
    'NAME_INVALID',
    `Bucket ${bucket.name} strips leading slashes, so leave them out: write a.jpg for /a.jpg`,
  )
}
