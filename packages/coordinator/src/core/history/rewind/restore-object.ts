// The writes of a rewind for one object. Each is conditional on the version that the rewind has seen.
import { ClusterError, codeOf, messageOf } from '@backpack/protocol'
import { findName, isLive, existingIn, type NameLookup } from '../../consistency/find-name.js'
import { requireEveryShard } from '../../consistency/query-shards.js'
import { attributesOfCopy, s3ListedAtMs } from '../../object-attributes.js'
import { markCompleted } from '../../bucket/multipart/upload-markers.js'
import { type BucketWriteScope, storedNameOf } from '../../bucket/objects/bucket-scope.js'
import type { PhotoBody } from '../../bucket/objects/bucket.js'
import { deleteAsOf, deleteObject } from '../../bucket/objects/delete-object.js'
import { metadataOfPhoto, type PartsPointer, photoOf, pointerHeader } from '../../bucket/objects/photo-of.js'
import type { BucketReceipt } from '../../bucket/objects/upload-to-bucket.js'
import { writeConditionally } from '../../bucket/objects/write-object.js'
import { codesOfRefusal } from '../../bucket/origin/store-fetched.js'
import { gone } from '../versions/deleted-versions.js'
import { isRewoundTo } from './decide-object.js'
import { resemblesOrigin } from './origin-blob.js'
import type { Change, SourceBlob } from './rewind-source.js'
import { preferredShardOf } from './space-budget.js'
import { reportCreation, reportRemoval } from '../../bucket/objects/report-change.js'

/** An object whose earlier version can be read. */
export interface Restoration extends Change {
  readonly earlier: SourceBlob
}

interface Content {
  readonly body: PhotoBody
  readonly pointer?: PartsPointer
  readonly preferredShardId: string
}

/** For an object without parts. Throws PRECONDITION_FAILED if it has changed, gone(), and like a conditional put(). */
export async function restoreObject(scope: BucketWriteScope, object: Restoration): Promise<BucketReceipt> {
  const body = await object.earlier.open()
  try {
    return await writeEarlier(scope, object, {
      body,
      preferredShardId: preferredShardOf(object, object.earlier),
    })
  } catch (error) {
    const isRefused = object.earlier.isInOrigin === true && codesOfRefusal.has(codeOf(error))
    throw isRefused ? gone(`The origin's object cannot be stored. ${messageOf(error)}`) : error
  }
}

/** Writes the content with the metadata of the earlier version. Only bytes from the origin are new to the bucket, and are admitted like an upload. */
export async function writeEarlier(
  scope: BucketWriteScope,
  object: Restoration,
  { body, pointer, preferredShardId }: Content,
): Promise<BucketReceipt> {
  const { name, earlier } = object
  const { contentType, headers, expiresAtMs, sizeBytes, attributes } = earlier.photo
  const isRestored = earlier.isInOrigin !== true
  await markReplacedParts(scope, object)
  const blob = {
    name: storedNameOf(scope, name),
    body,
    sizeBytes: pointer === undefined ? sizeBytes : 0,
    contentType,
    ...(isRestored
      ? {
          metadata: { headers: { ...headers, ...(pointer && pointerHeader(pointer)) }, expiresAtMs },
          attributes: attributesOfCopy(earlier.photo, { modifiedAtMs: s3ListedAtMs(earlier.photo) }),
        }
      : {
          metadata: metadataOfPhoto({ headers, expiresAtMs }),
          attributes,
          getsEtag: true,
          needsAdmission: true,
        }),
  }
  const write = { object: { name, preferredShardId }, blob, isRestored }
  const receipt = await writeConditionally(scope, write, (lookup) => requireUnchanged(object, lookup))
  await reportCreation(scope, 'ObjectCreated:Copy', name, receipt)
  return receipt
}

/** Throws PRECONDITION_FAILED if the object has changed, and like a conditional delete. */
export async function deleteNewer(scope: BucketWriteScope, change: Change): Promise<void> {
  const lookup = await findName(scope, storedNameOf(scope, change.name), 'write')
  const live = existingIn(lookup)
  if (live === undefined)
    return lookup.newest && reportRemoval(scope, { name: change.name, version: lookup.newest.version })
  if (live.version !== change.current.version) throw changed()
  await markReplacedParts(scope, change)
  // This ETag contains the version.
  await deleteObject(scope, change.name, { ifMatch: photoOf('', live.shard.id, live.blob).etag })
}

/**
 * Writes a lost tombstone again. With a new version, a later rewind would take the name for one that existed until now. The deletion has
 * had its event, and a fetch has none. Throws PRECONDITION_FAILED if the name has a later write, and like a delete.
 */
export async function restoreDeletion(
  scope: BucketWriteScope,
  objectName: string,
  version: string,
): Promise<void> {
  if ((await deleteAsOf(scope, storedNameOf(scope, objectName), version)) === undefined) throw changed()
}

/**
 * Throws PRECONDITION_FAILED if somebody else has written the name since the rewind saw it, and NODES_AWAY. An attempt of the rewind
 * that failed may have reached a node, and is written over.
 */
export function requireUnchanged({ current, earlier }: Restoration, lookup: NameLookup): void {
  const { newest } = lookup
  // Without a date, the upload of a client could resemble the origin's object.
  const hasOriginDate = earlier.isInOrigin === true && earlier.photo.attributes?.modifiedAtMs !== undefined
  const isCopy = hasOriginDate ? resemblesOrigin : isRewoundTo
  const isOwn = () => {
    const photo = isLive(newest) && photoOf('', newest.shard.id, newest.blob)
    return photo && photo.attributes?.acl === earlier.photo.attributes?.acl && isCopy(photo, earlier.photo)
  }
  if (newest !== undefined && newest.version > current.version && !isOwn()) throw changed()
  requireEveryShard(lookup)
}

/**
 * The parts of a replaced object are removed minutes later, when a command has long exited. The sweep then needs the marker, which an
 * object lacks for a while after an undelete, a change of tags or a kill.
 */
async function markReplacedParts(scope: BucketWriteScope, { name, current }: Change): Promise<void> {
  const { photo, pointer } = current
  if (photo === undefined || pointer === undefined) return
  const { shardId, version, expiresAtMs } = photo
  await markCompleted(scope, { name, uploadId: pointer.uploadId }, { shardId, version, expiresAtMs })
}

function changed(): ClusterError {
  return new ClusterError('PRECONDITION_FAILED', 'The object was written during the rewind')
}
