// The ACL that a request gives to an object, in a bucket that has object ACLs.
import type { NamedBucket } from '@backpack/cluster-model'
import { ApiError } from '../../common/api-error.js'
import type { Call } from '../call.js'
import { type CannedAcl, cannedAclOf } from './canned-acl.js'

/** The attribute `acl` of an upload or a copy. Other buckets ignore the ACL of a request. Throws like cannedAclOf(). */
export function aclOfUpload({ core, request, target }: Call): string | undefined {
  const bucket = core.snapshot().buckets.get(target.bucket)
  return bucket?.objectAcls && attributeOfAcl(bucket, cannedAclOf(request.headers))
}

/** Undefined for a private object. Throws NotImplemented. */
export function attributeOfAcl({ objectAcls }: NamedBucket, acl: CannedAcl | undefined): string | undefined {
  if (acl === 'public-read-write')
    throw new ApiError('NotImplemented', 'The ACL of an object can be private or public-read')
  return acl === 'public-read' ? objectAcls?.id : undefined
}
