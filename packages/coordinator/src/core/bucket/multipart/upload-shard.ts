// Keeps the record, markers, parts, list and name of a multipart photo in one shard, so that it is available whenever that shard is,
// and whole in that shard's backup.
import type { Shard } from '@backpack/cluster-model'
import { hash } from 'node:crypto'
import { weighShards } from '../../placement/choose-shard.js'
import { isRated } from '../../placement/score-shards.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import type { BucketWriteScope } from '../objects/bucket-scope.js'

interface Wanted {
  readonly uploadId: string
  /** The shard of the upload's record, or before that of the photo's name. */
  readonly shardId: string | undefined
  /** Zero if it is unknown. */
  readonly sizeBytes: number
}

/**
 * The wanted shard if it can take these bytes. Otherwise all coordinators spill the parts of one upload into the same shard. Undefined if
 * no shard fits.
 */
export function shardForParts(
  scope: BucketWriteScope,
  { uploadId, shardId, sizeBytes }: Wanted,
): string | undefined {
  const { writableAtMs } = bucketOf(scope)
  const mayUse = ({ id }: Shard) => (writableAtMs.get(id) ?? Number.POSITIVE_INFINITY) <= Date.now()
  const { scores, candidates } = weighShards(scope.context, { sizeBytes, tried: new Set(), mayUse })
  const wanted = scores.filter(isRated).find(({ shard }) => shard.id === shardId)
  if (wanted?.shard.nodes.some(scope.context.isUp) === true) return shardId
  const roomy = candidates.filter(({ softlyFull }) => !softlyFull)
  const ranked = (roomy.length > 0 ? roomy : candidates).map(({ shard: { id } }) => ({
    id,
    rank: hash('sha256', uploadId + id),
  }))
  return ranked.sort((one, other) => (one.rank < other.rank ? -1 : 1))[0]?.id
}

/** The shard that has most bytes of these parts. */
export function shardOfParts(
  parts: readonly { readonly shardId: string; readonly sizeBytes: number }[],
): string | undefined {
  const bytesByShard = new Map<string, number>()
  for (const { shardId, sizeBytes } of parts)
    bytesByShard.set(shardId, (bytesByShard.get(shardId) ?? 0) + sizeBytes)
  return [...bytesByShard].sort((one, other) => other[1] - one[1])[0]?.[0]
}
