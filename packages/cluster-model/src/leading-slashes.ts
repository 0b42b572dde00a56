// MinIO takes `/a.jpg` and `a.jpg` for one key. See "Leading slashes" in docs/design/formats/buckets.md. Pure.
import type { BucketSettings } from './cluster-snapshot.js'

/** The key of the object that a client means. It is empty if a bucket that strips slashes is given nothing else. */
export function normalKeyOf(
  bucket: Pick<BucketSettings, 'stripsSlashes'> | undefined,
  sentKey: string,
): string {
  return bucket?.stripsSlashes === true ? sentKey.replace(/^\/+/, '') : sentKey
}
