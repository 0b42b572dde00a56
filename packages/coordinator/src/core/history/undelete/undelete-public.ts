// A store would copy a public version with its ACL, even if the object was made private since. So such a version is restored by a rewind
// of this one object, whose write is conditional. See keep-private.ts.
import { msOfVersion } from '@backpack/protocol'
import { type BucketWriteScope, storedNameOf } from '../../bucket/objects/bucket-scope.js'
import { listedPhotoOf } from '../../bucket/objects/photo-of.js'
import type { UndeleteReceipt } from '../../bucket/objects/undelete-types.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import { findName, liveIn } from '../../consistency/find-name.js'
import { versionIn } from '../../consistency/name-query.js'
import { writeConflict } from '../../consistency/write-conflict.js'
import { isPublicObject } from '../../object-attributes.js'
import type { ChooseVersion } from '../rewind/history-source.js'
import { rewindBucket } from '../rewind/rewind-bucket.js'
import { gone } from '../versions/deleted-versions.js'

/** Throws gone(), COORDINATOR_BUSY if the object is written meanwhile, and like a rewind. */
export async function undeletePublic(
  scope: BucketWriteScope,
  name: string,
  wanted: string,
): Promise<UndeleteReceipt> {
  let isFound = false
  const choose: ChooseVersion = (object) => {
    const version = object.name === name && object.versions.find((each) => each.version === wanted)
    isFound ||= Boolean(version)
    return version ? { version, mayReplace: true } : undefined
  }
  choose.objectsMax = 1
  const options = { prefix: name, toMs: msOfVersion(wanted) - 1 }
  const { skipped, unavailable } = await rewindBucket(scope, options, choose)
  if (!isFound || unavailable > 0) throw gone(`Bucket ${scope.bucketName} has no such photo to restore`)
  const lookup = await findName(scope, storedNameOf(scope, name), 'write')
  const live = liveIn(lookup)
  if (skipped > 0 || live === undefined) throw writeConflict({ mayBeStored: skipped === 0 })
  const photo = listedPhotoOf(name, live.shard.id, live.blob)
  const { shardId, version, etag, sizeBytes } = photo
  const nodes = lookup.responses.flatMap(({ node, result }) => (versionIn(result) === version ? node : []))
  return { shardId, version, etag, sizeBytes, nodes, isPublic: isPublicObject(bucketOf(scope), photo) }
}
