// The estimate of a bucket as its owner sees it, with the space of its unfinished uploads.
import { codeOf } from '@backpack/protocol'
import { LRUCache } from 'lru-cache'
import pMap from 'p-map'
import { bucketOf } from '../../consistency/current-bucket.js'
import { listUploads } from '../multipart/upload-records.js'
import { type BucketWriteScope, folderOfUpload } from '../objects/bucket-scope.js'
import { walkNames } from '../objects/list-names.js'

/** The parts of more uploads are not summed. */
const uploadsMax = 1_000
const listedAtOnce = 4

export interface BucketSize {
  readonly objects: number
  /** What counts towards the quota: the objects and the unfinished uploads, without the trash, variants and further copies. */
  readonly bytes: number
  readonly unfinishedUploads: number
  /** The part of `bytes` that the unfinished uploads have. Null if there are too many, or they cannot be listed now. */
  readonly unfinishedBytes: number | null
  /** In ms since 1970. */
  readonly estimatedAtMs: number
}

/** The console asks every few seconds. By context, and there by namespace. */
const listings = new WeakMap<object, LRUCache<string, Promise<number | null>>>()

/** Undefined if a shard has not reported for a minute. Throws like bucketOf(). */
export async function describeSize(scope: BucketWriteScope): Promise<BucketSize | undefined> {
  const { context } = scope
  const bucket = bucketOf(scope)
  const estimate = await context.quotas.measure(bucket)
  if (estimate === undefined) return undefined
  const { sinceMs, objects, bytes, unfinishedUploads } = estimate
  const figures = { objects, bytes, unfinishedUploads }
  const estimatedAtMs = Math.round(Date.now() - (performance.now() - sinceMs))
  if (figures.unfinishedUploads === 0) return { ...figures, unfinishedBytes: 0, estimatedAtMs }
  const known = listings.get(context) ?? new LRUCache({ max: 1_000, ttl: 30_000, ttlResolution: 0 })
  const listing = known.get(bucket.namespace) ?? sumUnfinished(scope).catch(ignoreCoded)
  if (!known.has(bucket.namespace)) listings.set(context, known.set(bucket.namespace, listing))
  return { ...figures, unfinishedBytes: await listing, estimatedAtMs }
}

async function sumUnfinished(scope: BucketWriteScope): Promise<number | null> {
  const { uploads, next } = await listUploads(scope, { limit: uploadsMax })
  if (next !== undefined) return null
  let bytes = 0
  const addParts = async ({ uploadId }: { uploadId: string }) => {
    for await (const { blob } of walkNames(scope, { prefix: folderOfUpload(scope, uploadId) }))
      bytes += blob?.sizeBytes ?? 0
  }
  await pMap(uploads, addParts, { concurrency: listedAtOnce })
  return bytes
}

function ignoreCoded(error: unknown): null {
  if (codeOf(error) === undefined) throw error
  return null
}
