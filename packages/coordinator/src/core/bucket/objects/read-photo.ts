// Reads a photo of a bucket: from the shard where it was a moment ago, or else from where a lookup in all shards finds it.
import { hasKeptOrigin, type ServerNode, type Shard } from '@backpack/cluster-model'
import { attributeHeaders, ClusterError, codeOf, namespaceOf, requireRange } from '@backpack/protocol'
import { AbandonedRequest } from '@backpack/store-client'
import { type BucketScope, prefixOf, storedNameOf } from './bucket-scope.js'
import { requireEveryNode, requireEveryShard } from '../../consistency/query-shards.js'
import type { OpenPhoto, Photo, PhotoRange } from './bucket.js'
import {
  agrees,
  findName,
  isLive,
  isLost,
  liveIn,
  type LiveNeedle,
  lookUp,
  type NameLookup,
} from '../../consistency/find-name.js'
import type { PlacedPart } from '../../bucket-caches.js'
import { placedParts, readParts } from './part-list.js'
import { photoOf, pointerIn } from './photo-of.js'
import { readChecked } from '../../consistency/read-checked.js'
import { type OpenBlob, readNeedle, type WantedNeedle } from '../../read/read-replicas.js'
import { resumableBody } from '../../read/resumable-body.js'
import { queryNode } from '../../nodes/node-health.js'
import type { NameQueryOptions } from '../../consistency/name-query.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import { isBelowObject, mayOmitObjects } from './unlisted-objects.js'
import { isPublicObject } from '../../object-attributes.js'
import { isMoving, setsAcls } from '../../origin-reader.js'
import { revealFromOne } from '../../consistency/reveal-version.js'

/** The photo may be replaced between the lookup and the read. */
const triesMax = 5

/** See Bucket.head(). */
export async function headPhoto(scope: BucketScope, photoName: string): Promise<Photo | undefined> {
  const live = await findLive(scope, storedNameOf(scope, photoName))
  return live && photoOf(photoName, live.shard.id, live.blob)
}

export interface PhotoLayout {
  readonly photo: Photo
  /** Undefined unless it is a multipart photo. */
  readonly parts: readonly PlacedPart[] | undefined
}

/** Like headPhoto(), with the parts. */
export async function layoutOfPhoto(scope: BucketScope, photoName: string): Promise<PhotoLayout | undefined> {
  const live = await findLive(scope, storedNameOf(scope, photoName))
  if (live === undefined) return undefined
  const pointer = pointerIn(live.blob)
  const photo = photoOf(photoName, live.shard.id, live.blob)
  return { photo, parts: pointer && (await placedParts(scope, pointer)) }
}

export interface ReadOptions {
  readonly range?: PhotoRange | undefined
  /** Once it returns true, a read that still waits for a store throws BODY_TOO_SLOW. */
  readonly isAbandoned?: (() => boolean) | undefined
}

/** See Bucket.get(). */
export async function getPhoto(
  scope: BucketScope,
  photoName: string,
  options?: ReadOptions,
): Promise<OpenPhoto | undefined> {
  const { range, isAbandoned } = options ?? {}
  const name = storedNameOf(scope, photoName)
  const fetch = (shard: Shard, node: ServerNode) =>
    readNeedle(scope.context, { shard, name, isAbandoned }, [node])
  try {
    const checked = range === undefined ? await readChecked(scope, name, fetch) : undefined
    if (checked === 'missing') return undefined
    if (checked !== undefined)
      return await wholeOf(scope, photoName, { shard: checked.shard, name }, checked.read)
    for (let tries = 0; tries < triesMax; tries++) {
      const open = await (range === undefined
        ? findWhole(scope, photoName, fetch)
        : findRange(scope, photoName, range))
      if (open !== 'replaced') return open
    }
  } catch (error) {
    // In S3 this is RequestTimeout. It counts as the client's failure, and a client that still listens retries it.
    throw error instanceof AbandonedRequest ? new ClusterError('BODY_TOO_SLOW', error.message) : error
  }
  throw new ClusterError(
    'COORDINATOR_BUSY',
    'The photo was overwritten repeatedly during the read: try again',
  )
}

/** Takes the stored name. With `variantKey`, the blob usually has that variant too. Throws NODES_AWAY. */
export async function findLive(
  scope: BucketScope,
  name: string,
  variantKey?: string,
): Promise<LiveNeedle | undefined> {
  const { health, nodes, model } = scope.context
  const checked = await readChecked(scope, name, async (_, node) => {
    const result = await lookUp(scope.context, node, name, variantKey)
    return result.outcome === 'found' ? result : undefined
  })
  if (checked === 'missing') return undefined
  if (checked === undefined)
    return lookUpLive(scope, name, (_, node) =>
      queryNode(health, node, () => model.send(() => nodes.lookUpOnDisk(node, name, variantKey))),
    )
  const { blob } = checked.read
  return isHidden(scope, name, blob) ? undefined : { shard: checked.shard, version: blob.version, blob }
}

/** Call it for the very version that is served, and before anything can fail in a way that would reveal it. */
function isHidden(scope: BucketScope, storedName: string, { headers }: OpenBlob['blob']): boolean {
  if (scope.isPublicOnly !== true) return false
  const bucket = scope.context.watch.snapshot.buckets.get(scope.bucketName)
  if (bucket === undefined) return true
  const name = storedName.slice(namespaceOf(bucket, 'photo').length)
  return !isPublicObject(bucket, { name, attributes: { acl: headers?.[attributeHeaders.acl] } })
}

async function lookUpLive(
  scope: BucketScope,
  name: string,
  read: NameQueryOptions['read'],
): Promise<LiveNeedle | undefined> {
  const startedAtMs = performance.now()
  const versionMin = scope.context.places.get(name)?.version ?? ''
  let lookup = await findName(scope, name, 'read', { leaseUse: 'renew', read })
  if (lookup.newest === undefined && (await fetchMissing(scope, name, lookup)))
    lookup = await findName(scope, name, 'read', { read })
  const { newest, unreachable } = lookup
  if (isLost(newest)) {
    if (scope.isPublicOnly !== true) return liveIn(lookup)
    // Its ACL is lost too, so it counts as private.
    requireEveryShard(lookup)
    return undefined
  }
  // Its replacement is on a node that does not respond.
  if (isLive(newest) && newest.version < versionMin) requireEveryNode(lookup)
  if (newest !== undefined && unreachable.length === 0)
    scope.context.places.note(name, newest.shard.id, newest.version)
  if (isLive(newest) && lookup.isComplete) {
    const { version, shard: own } = newest
    if (lookup.responses.every(({ shard, result }) => agrees(result, version, shard === own)))
      scope.context.leases.confirm(name, version, startedAtMs)
  }
  const live = liveIn(lookup)
  return live !== undefined && isHidden(scope, name, live.blob) ? undefined : live
}

/** Takes the stored name of an object that no node has. Returns whether it must be looked up again. Throws NODES_AWAY and ORIGIN_AWAY. */
export async function fetchMissing(scope: BucketScope, name: string, lookup: NameLookup): Promise<boolean> {
  const bucket = bucketOf(scope)
  if (bucket.origin === undefined || scope.ignoresOrigin === true) return false
  const objectName = name.slice(prefixOf(scope, 'photo').length)
  const isKept = hasKeptOrigin(bucket) && isPublicObject(bucket, { name: objectName })
  // What the origin has would be private.
  if (scope.isPublicOnly === true && !isKept && !setsAcls(bucket.origin)) return false
  const mayBeInOrigin =
    isMoving(bucket) || (mayOmitObjects(bucket.origin) && (await isBelowObject(scope, objectName)))
  // The copy may have stored the name, and finished, since the lookup.
  if (!mayBeInOrigin) return true
  // An unreachable shard may have its tombstone.
  requireEveryShard(lookup)
  await scope.context.origins.fetch(bucket, objectName)
  return true
}

/** If a node must read its disk for the lookup, it gets a GET instead, so that the same read yields the version and the data. */
async function findWhole(
  scope: BucketScope,
  photoName: string,
  fetch: (shard: Shard, node: ServerNode) => Promise<OpenBlob | undefined>,
): Promise<OpenPhoto | 'replaced' | undefined> {
  const { context } = scope
  const name = storedNameOf(scope, photoName)
  const opened = new Map<OpenBlob, Shard>()
  let isOver = false
  try {
    const live = await lookUpLive(scope, name, async (shard, node) => {
      const read = await fetch(shard, node).catch(ignoreRefusal)
      if (isOver) read?.body.destroy()
      else if (read !== undefined) opened.set(read, shard)
      return read && { outcome: 'found', blob: read.blob }
    })
    if (live === undefined) return undefined
    const wanted = { shard: live.shard, name, versionMin: live.version }
    const [found] =
      [...opened].find(([{ blob }, shard]) => shard === live.shard && blob.version === live.version) ?? []
    const read = found ?? (await readNeedle(context, wanted))
    if (read === undefined) return 'replaced'
    opened.set(read, live.shard)
    if (read.blob.version > live.version)
      await revealFromOne(context, { ...wanted, version: read.blob.version })
    opened.delete(read)
    return await wholeOf(scope, photoName, wanted, read)
  } finally {
    isOver = true
    for (const { body } of opened.keys()) body.destroy()
  }
}

/** A node with damaged data still knows the version, which a lookup then finds. Any other failure is thrown as the node's own error. */
function ignoreRefusal(error: unknown): undefined {
  const cause = codeOf(error) === 'NODES_AWAY' ? (error as Error).cause : error
  if (codeOf(cause) !== 'NODE_REFUSED') throw cause
  return undefined
}

async function wholeOf(
  scope: BucketScope,
  photoName: string,
  wanted: WantedNeedle,
  read: OpenBlob,
): Promise<OpenPhoto | undefined> {
  if (isHidden(scope, wanted.name, read.blob)) {
    read.body.on('error', () => undefined).destroy()
    return undefined
  }
  const photo = photoOf(photoName, wanted.shard.id, read.blob)
  const pointer = pointerIn(read.blob)
  if (pointer === undefined)
    return { photo, range: undefined, body: resumableBody(scope.context, wanted, read) }
  read.body.resume()
  return {
    photo,
    range: undefined,
    body: await readParts(scope, pointer, { start: 0, end: photo.sizeBytes - 1 }),
  }
}

async function findRange(
  scope: BucketScope,
  photoName: string,
  wanted: PhotoRange,
): Promise<OpenPhoto | 'replaced' | undefined> {
  const name = storedNameOf(scope, photoName)
  const live = await findLive(scope, name)
  if (live === undefined) return undefined
  const { shard, blob } = live
  const photo = photoOf(photoName, shard.id, blob)
  const range = requireRange(wanted, photo.sizeBytes)
  const pointer = pointerIn(blob)
  if (pointer !== undefined) return { photo, range, body: await readParts(scope, pointer, range) }
  const read = await readNeedle(scope.context, {
    shard,
    name,
    range,
    etag: blob.etag,
    versionMin: blob.version,
  })
  if (read === undefined) return 'replaced'
  return { photo, range, body: resumableBody(scope.context, { shard, name, range }, read) }
}
