// Evaluates If-Match and If-None-Match. conditional-write.ts keeps the result true until the write has taken effect.
import { ClusterError } from '@backpack/protocol'
import { existingIn, isLost, type NameLookup } from '../../consistency/find-name.js'
import { lockName } from '../../consistency/name-lock.js'
import { requireEveryShard } from '../../consistency/query-shards.js'
import { writeConflict } from '../../consistency/write-conflict.js'
import { NameIntents } from '../../consistency/write-intents.js'
import { s3EtagOf } from '../../object-attributes.js'
import { type BucketWriteScope, storedNameOf } from './bucket-scope.js'
import type { InternalOptions, ListedPhoto, WriteConditions } from './bucket.js'
import { listedPhotoOf } from './photo-of.js'

export function hasConditions({ ifMatch, ifNoneMatch }: WriteConditions): boolean {
  return ifMatch !== undefined || ifNoneMatch !== undefined
}

/** Throws PRECONDITION_FAILED (details.exists) and NODES_AWAY. */
export function checkConditions(
  lookup: NameLookup,
  { ifMatch, ifNoneMatch, comparesS3Etag, overwriteRefusal }: WriteConditions & InternalOptions,
): void {
  const live = existingIn(lookup)
  // The node that has responded for this shard may have missed a change.
  if (
    live !== undefined &&
    hasConditions({ ifMatch, ifNoneMatch }) &&
    lookup.unreachable.includes(live.shard)
  )
    requireEveryShard(lookup)
  const photo = live && listedPhotoOf('', live.shard.id, live.blob)
  const etag = photo && (comparesS3Etag === true ? s3EtagOf(photo) : photo.etag)
  const exists = etag !== undefined
  // The checksum of a lost photo is unknown, so the version in an ETag is enough.
  const hasLostVersion = isLost(live) && ifMatch?.includes(`"${live?.version}-`) === true
  if (ifMatch !== undefined && !isAmong(etag, ifMatch) && !hasLostVersion)
    throw new ClusterError('PRECONDITION_FAILED', 'The photo does not match the precondition', { exists })
  if (ifNoneMatch === undefined || !isAmong(etag, ifNoneMatch)) return
  if (overwriteRefusal !== undefined) throw new ClusterError('ACCESS_DENIED', overwriteRefusal)
  throw new ClusterError('PRECONDITION_FAILED', 'A photo with this name already exists', { exists })
}

/** Clients of S3 send ETags with and without their quotes. */
export function withQuotes(etag: string): string {
  return etag.startsWith('"') ? etag : `"${etag}"`
}

function isAmong(etag: string | undefined, tags: string): boolean {
  if (etag === undefined) return false
  return tags.trim() === '*' || tags.split(',').some((tag) => withQuotes(tag.trim()) === etag)
}

/**
 * Call it before acknowledging a repeated conditional write whose blob is there already. A competitor that did not see the blob
 * may have outranked it on another node. Throws COORDINATOR_BUSY and TREE_AWAY.
 */
export async function requireUncontested(
  scope: BucketWriteScope,
  { name, version }: ListedPhoto,
): Promise<void> {
  const storedName = storedNameOf(scope, name)
  const lock = await lockName(scope, storedName)
  try {
    const intents = await new NameIntents(scope, storedName).read()
    if (intents.some((intent) => intent.version > version)) throw writeConflict({ mayBeStored: true })
  } finally {
    await lock.release()
  }
}
