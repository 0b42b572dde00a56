// Makes one object public or private, for the command `acl` and the console.
import { ClusterError } from '@backpack/protocol'
import type { CoreBucket } from './core.js'
import { isPublicObject } from './object-attributes.js'

export interface AclRequest {
  readonly name: string
  /** If given, only this content is published. Any content is made private. */
  readonly checksum?: string | undefined
}

interface AclOptions {
  readonly isPublic: boolean
  readonly dryRun?: boolean
  readonly client?: string | undefined
}

/** Undefined if there is no such object. Throws PRECONDITION_FAILED, and like CoreBucket.retag(). */
export async function setObjectAcl(
  bucket: CoreBucket,
  { name, checksum }: AclRequest,
  { isPublic, dryRun = false, client }: AclOptions,
): Promise<{ readonly checksum: string; readonly isChanged: boolean } | undefined> {
  const photo = await bucket.head(name)
  const model = bucket.model()
  if (model.objectAcls === undefined)
    throw new ClusterError('PRECONDITION_FAILED', `Bucket ${bucket.name} has no object ACLs`)
  if (photo === undefined) return undefined
  const isChanged = isPublicObject(model, photo) !== isPublic
  if (isPublic && isChanged && (checksum ?? photo.checksum) !== photo.checksum)
    throw new ClusterError('PRECONDITION_FAILED', 'Its content has changed, so it stays private')
  // An object that seems private may be public on a node that a failed attempt has missed. retag() checks that.
  const writes = !dryRun && (isChanged || !isPublic)
  const acl = isPublic ? model.objectAcls.id : undefined
  // A private upload may replace the object meanwhile.
  const ifChecksum = isPublic ? photo.checksum : undefined
  if (writes && !(await bucket.retag(name, { acl }, { client, ifChecksum }))) return undefined
  return { checksum: photo.checksum, isChanged }
}
