// Restores a deleted or overwritten photo of a bucket: first its parts, if it has some, then its name. Then other shards drop theirs.
//
// The stores copy the needles themselves, and the write is unconditional. So unlike a rewind, it also works while ZooKeeper is unreachable.
// The part list is restored before it can be read, whereas a rewind (restore-parts.ts) writes it last.
import type { Shard, TreeLock } from '@backpack/cluster-model'
import { detailOf, msOfVersion, pathOfName, versionBefore } from '@backpack/protocol'
import { checksumOfEtag } from '@backpack/store-client'
import { isDeepStrictEqual } from 'node:util'
import { chooseVersion, restoreVersion, versionsAt } from './handle-undelete.js'
import { undeletePublic } from './undelete-public.js'
import { isPublicObject } from '../../object-attributes.js'
import { writeConflict } from '../../consistency/write-conflict.js'
import { keepPrivate } from '../rewind/keep-private.js'
import { gone, type PhotoPlace, type DeletedVersionsReport } from '../versions/deleted-versions.js'
import { folderOfUpload, type BucketWriteScope, storedNameOf } from '../../bucket/objects/bucket-scope.js'
import type { ShardVersion, UndeleteReceipt } from '../../bucket/objects/undelete-types.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import { requireEveryNode, requireEveryShard } from '../../consistency/query-shards.js'
import { findIn, findName, isLive } from '../../consistency/find-name.js'
import { ownSinceMs, readHistory } from '../versions/read-history.js'
import { changeWithOrigin } from '../rewind/history-source.js'
import { restoreObject } from '../rewind/restore-object.js'
import { listPrefix, readPartList } from '../../bucket/objects/part-list.js'
import {
  listedPhotoOf,
  type PartsPointer,
  pointerIn,
  withoutReserved,
} from '../../bucket/objects/photo-of.js'
import { lockParts } from '../../bucket/multipart/remove-parts.js'
import { UnconditionalWrite } from '../../consistency/unconditional-write.js'
import { removeOlderCopies } from '../../bucket/objects/remove-replaced.js'
import { reportCreation, requireEventQueue } from '../../bucket/objects/report-change.js'
import { requireMerged } from '../../consistency/completeness.js'

/** A store batches the searches for parts that are requested concurrently. */
const partsAtOnce = 16

/** See Bucket.undelete(). */
export async function undeleteObject(
  scope: BucketWriteScope,
  photoName: string,
  version: string | undefined,
): Promise<UndeleteReceipt> {
  const name = storedNameOf(scope, photoName)
  const place = await placeInBucket(scope, name)
  await requireMerged(scope)
  await requireEventQueue(scope)
  const isPublic = (each: ShardVersion) => isPublicObject(bucketOf(scope), listedPhotoOf(photoName, '', each))
  const likely = bucketOf(scope).objectAcls && chooseEarlier(await versionsAt(scope.context, place), version)
  if (likely !== undefined && isPublic(likely)) return undeletePublic(scope, photoName, likely.version)
  /** The chosen photo and the one that it replaces. Whatever happens, one of them needs its parts no longer. */
  const touched: ShardVersion[] = []
  /** The versions that may be the photo now, under a new version. */
  const restored = new Set<string>()
  /** By the id of the upload. */
  const listVersions = new Map<string, string>()
  let source: ShardVersion | undefined
  let lock: TreeLock | undefined
  const prepare = async (
    chosen: ShardVersion,
    { away: unreachable, versions, present }: DeletedVersionsReport,
  ) => {
    const silent = place.shards.filter(({ nodes }) => nodes.every((node) => unreachable.includes(node)))
    requireEveryShard({ unreachable: silent, cause: undefined })
    if (chosen.modifiedAtMs < ownSinceMs(scope))
      throw gone(`Bucket ${scope.bucketName} has had no such photo since it was created`)
    if (isPublic(chosen)) throw writeConflict({ mayBeStored: false })
    touched.push(chosen, ...versions.filter((each) => each.version === present))
    source = chosen
    const pointer = pointerIn(chosen)
    if (pointer === undefined) return
    await lock?.release()
    lock = await lockParts(scope, pointer.uploadId)
    listVersions.set(pointer.uploadId, await undeleteList(scope, pointer))
    await undeleteParts(scope, pointer)
    await lock.requireHeld()
    restored.add(chosen.version)
  }
  try {
    const receipt = await restoreVersion(scope.context, place, {
      version,
      choose: chooseEarlier,
      prepare,
      requester: scope.requester,
      review: new UnconditionalWrite(scope, name),
    })
    await removeOlderCopies(scope, name, receipt)
    const blob = { ...receipt, headers: source?.headers, contentType: source?.contentType }
    await reportCreation(scope, 'ObjectCreated:Copy', photoName, blob)
    const { etag, sizeBytes } = listedPhotoOf(photoName, receipt.shardId, blob)
    return { ...receipt, etag, sizeBytes, ...(bucketOf(scope).objectAcls && { isPublic: false }) }
  } catch (error) {
    const hasNoVersion = (version ?? source) === undefined && detailOf(error, 'code') === 'VERSION_GONE'
    const receipt = hasNoVersion ? await undeleteUnfetched(scope, photoName) : undefined
    if (receipt === undefined) throw error
    return receipt
  } finally {
    for (const each of touched) {
      const { uploadId } = pointerIn(each) ?? {}
      if (uploadId === undefined) continue
      const seen = restored.has(each.version)
        ? {}
        : { replaced: each.version, listVersion: listVersions.get(uploadId) }
      scope.context.releaseParts({ bucket: scope.bucketName, name: photoName, uploadId, ...seen })
    }
    await lock?.release()
  }
}

/** An upload that was sent twice has overwritten itself. Restoring its first version would undo nothing. */
function chooseEarlier(look: DeletedVersionsReport, wanted: string | undefined): ShardVersion | undefined {
  const [current, ...earlier] = look.versions
  if (wanted !== undefined || current === undefined || current.version !== look.present)
    return chooseVersion(look, wanted)
  const contentOf = ({ etag, sizeBytes, contentType, headers, expiresAtMs }: ShardVersion) => [
    checksumOfEtag(etag),
    sizeBytes,
    contentType,
    headers,
    expiresAtMs,
  ]
  const differs = (each: ShardVersion) =>
    each.deleted || !isDeepStrictEqual(contentOf(each), contentOf(current))
  return (
    chooseVersion({ ...look, versions: earlier.filter(differs) }, undefined) ?? chooseVersion(look, undefined)
  )
}

/** Restores the origin's object, if the only write of the name has replaced that. */
async function undeleteUnfetched(
  scope: BucketWriteScope,
  name: string,
): Promise<UndeleteReceipt | undefined> {
  if (bucketOf(scope).origin === undefined) return undefined
  const { newest } = await findName(scope, storedNameOf(scope, name), 'write')
  if (newest === undefined) return undefined
  for await (const object of await readHistory(scope, {
    prefix: name,
    sinceMs: msOfVersion(newest.version) - 1,
  })) {
    if (object.name !== name) break
    const times = await scope.context.versions.times()
    const bucket = bucketOf(scope)
    const change = keepPrivate(bucket, await changeWithOrigin(scope, object, { times }))
    const { earlier } = change
    if (typeof earlier === 'string' || earlier.isInOrigin !== true) break
    const { shardId, version, etag, sizeBytes, nodes } = await restoreObject(scope, { ...change, earlier })
    const access = bucket.objectAcls && { isPublic: isPublicObject(bucket, earlier.photo) }
    return { shardId, version, etag, sizeBytes, nodes, ...access }
  }
  return undefined
}

/** See Bucket.deletedVersions(). */
export async function deletedVersionsOf(
  scope: BucketWriteScope,
  photoName: string,
): Promise<DeletedVersionsReport> {
  const look = await versionsAt(scope.context, await placeInBucket(scope, storedNameOf(scope, photoName)))
  const own = look.versions.filter(({ modifiedAtMs }) => modifiedAtMs >= ownSinceMs(scope))
  const versions = own.map((each, at) => {
    const { etag, sizeBytes } = listedPhotoOf(photoName, '', each)
    const next = own[at - 1]
    // An overwrite in another shard has left a tombstone, too.
    const deleted = each.deleted && each.replacedAtMs !== (next && msOfVersion(versionBefore(next.version)))
    return { ...each, etag, sizeBytes, deleted, headers: withoutReserved(each.headers) }
  })
  return { ...look, versions }
}

/**
 * The list comes first, so after a kill it tells the sweep whose parts these are. It gets a new version even if it is still there: that
 * voids the evidence that the photo is gone. Returns that version.
 */
async function undeleteList(scope: BucketWriteScope, { uploadId, listId }: PartsPointer): Promise<string> {
  const { shards } = bucketOf(scope)
  const name = folderOfUpload(scope, uploadId) + listPrefix + listId
  const version = await liveVersionOf(scope, name, shards)
  return (await restoreVersion(scope.context, placeOf(scope, name, shards), { version })).version
}

async function undeleteParts(scope: BucketWriteScope, pointer: PartsPointer): Promise<void> {
  const { parts } = await readPartList(scope, pointer)
  for (let at = 0; at < parts.length; at += partsAtOnce) {
    const some = parts.slice(at, at + partsAtOnce).map(async ({ id, shardId }) => {
      const name = folderOfUpload(scope, pointer.uploadId) + id
      const shards = bucketOf(scope).shards.filter((shard) => shard.id === shardId)
      if ((await liveVersionOf(scope, name, shards)) === undefined)
        await restoreVersion(scope.context, placeOf(scope, name, shards))
    })
    await Promise.all(some)
  }
}

async function liveVersionOf({ context }: BucketWriteScope, name: string, shards: readonly Shard[]) {
  const lookup = await findIn(context, shards, name)
  // An unreachable node may have a tombstone, which would delete the needle later.
  requireEveryNode(lookup)
  return isLive(lookup.newest) ? lookup.newest.version : undefined
}

/** The lookup makes a coordinator that has missed a new shard catch up. */
async function placeInBucket(scope: BucketWriteScope, name: string): Promise<PhotoPlace> {
  const { unreachable, cause } = await findName(scope, name, 'write')
  requireEveryShard({
    unreachable: unreachable.filter((shard) => scope.context.currentCopies.of(shard)),
    cause,
  })
  return placeOf(scope, name, bucketOf(scope).shards)
}

function placeOf({ bucketName }: BucketWriteScope, name: string, shards: readonly Shard[]): PhotoPlace {
  return { shards, path: pathOfName(name), where: `bucket ${bucketName}` }
}
