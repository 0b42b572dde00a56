// Reads a photo of a bucket: from the shard where it was a moment ago, or else from where a lookup in all shards finds it.
import type { Shard } from '@backpack/cluster-model'
import { ClusterError, codeOf, requireRange } from '@backpack/protocol'
import { bucketOf, type BucketScope, requireEveryNode, storedNameOf } from './bucket-scope.js'
import type { OpenPhoto, Photo, PhotoRange } from './bucket.js'
import { findIn, findName, isLive, liveIn, type LiveNeedle } from './find-name.js'
import { readParts } from './part-list.js'
import { photoOf, pointerIn } from './photo-of.js'
import { readNeedle, type WantedNeedle } from '../read/read-replicas.js'

/** The photo may be replaced between the lookup and the read. */
const triesMax = 5

/** See Bucket.head(). */
export async function headPhoto(scope: BucketScope, photoName: string): Promise<Photo | undefined> {
  const live = await findLive(scope, storedNameOf(scope, photoName))
  return live && photoOf(photoName, live.shard.id, live.blob)
}

/** See Bucket.get(). */
export async function getPhoto(
  scope: BucketScope,
  photoName: string,
  range: PhotoRange | undefined,
): Promise<OpenPhoto | undefined> {
  const name = storedNameOf(scope, photoName)
  const likely = range === undefined ? likelyPlace(scope, name) : undefined
  const there = likely && (await openWhole(scope, photoName, likely).catch(ignoreUnreachable))
  if (there !== undefined) return there
  for (let tries = 0; tries < triesMax; tries++) {
    const live = await findLive(scope, name)
    if (live === undefined) return undefined
    const open = await (range === undefined
      ? openWhole(scope, photoName, { shard: live.shard, name, versionMin: live.version })
      : openRange(scope, photoName, { live, range }))
    if (open !== undefined) return open
  }
  throw new ClusterError(
    'COORDINATOR_BUSY',
    'The photo was overwritten repeatedly during the read: try again',
  )
}

/** Undefined if all shards must be queried. One that was unreachable may still have a photo that has moved. */
function likelyPlace(scope: BucketScope, name: string): WantedNeedle | undefined {
  const { places, health, limits } = scope.context
  const { shards } = bucketOf(scope)
  const known = places.get(name)
  const shard: Shard | undefined =
    shards.length === 1 ? shards[0] : shards.find(({ id }) => id === known?.shardId)
  if (shard === undefined || shard.nodes.some(({ id }) => health.hasFailedWithin(id, limits.knownPlaceMs)))
    return undefined
  return { shard, name, versionMin: known?.version }
}

/** Takes the stored name. Throws NODES_AWAY. */
export async function findLive(scope: BucketScope, name: string): Promise<LiveNeedle | undefined> {
  const likely = likelyPlace(scope, name)
  if (likely?.versionMin !== undefined) {
    const { newest } = await findIn(scope.context, [likely.shard], name)
    if (isLive(newest) && newest.version >= likely.versionMin) return newest
  }
  const versionMin = scope.context.places.get(name)?.version ?? ''
  const finding = await findName(scope, name)
  const { newest, unreachable } = finding
  // Its replacement is on a node that does not respond.
  if (isLive(newest) && newest.version < versionMin) requireEveryNode(finding)
  if (newest !== undefined && unreachable.length === 0)
    scope.context.places.note(name, newest.shard.id, newest.version)
  return liveIn(finding)
}

async function openWhole(
  scope: BucketScope,
  photoName: string,
  wanted: WantedNeedle,
): Promise<OpenPhoto | undefined> {
  const read = await readNeedle(scope.context, wanted)
  if (read === undefined) return undefined
  const photo = photoOf(photoName, wanted.shard.id, read.blob)
  const pointer = pointerIn(read.blob)
  if (pointer === undefined) return { photo, range: undefined, body: read.body }
  read.body.resume()
  return {
    photo,
    range: undefined,
    body: await readParts(scope, pointer, { start: 0, end: photo.sizeBytes - 1 }),
  }
}

async function openRange(
  scope: BucketScope,
  photoName: string,
  { live: { shard, blob }, range: wanted }: { readonly live: LiveNeedle; readonly range: PhotoRange },
): Promise<OpenPhoto | undefined> {
  const photo = photoOf(photoName, shard.id, blob)
  const range = requireRange(wanted, photo.sizeBytes)
  const pointer = pointerIn(blob)
  if (pointer !== undefined) return { photo, range, body: await readParts(scope, pointer, range) }
  const name = storedNameOf(scope, photoName)
  const read = await readNeedle(scope.context, {
    shard,
    name,
    range,
    etag: blob.etag,
    versionMin: blob.version,
  })
  return read && { photo, range, body: read.body }
}

function ignoreUnreachable(error: unknown): undefined {
  if (codeOf(error) !== 'NODES_AWAY') throw error
  return undefined
}
