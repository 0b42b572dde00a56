// The ACL that a request gives to an object.
import { attributeHeaders, ClusterError } from '@backpack/protocol'
import { publicAcl } from '../../../core/index.js'
import { ApiError } from '../../common/api-error.js'
import type { Call } from '../call.js'
import { type CannedAcl, cannedAclOf } from './canned-acl.js'

/** The attribute `acl` of an upload or a copy. Throws like cannedAclOf(), and HEADERS_INVALID in a bucket with object ACLs. */
export function aclOfUpload({ core, request: { headers }, target }: Call): string | undefined {
  if (core.snapshot().buckets.get(target.bucket)?.objectAcls === undefined) {
    // The bucket ignores the ACL, unless it turns out to have ACLs by the time of the write.
    return (cannedAclOf(headers) ?? 'private') === 'private' ? undefined : publicAcl
  }
  if (headers.has(attributeHeaders.acl))
    throw new ClusterError(
      'HEADERS_INVALID',
      `The header ${attributeHeaders.acl} is reserved in a bucket with object ACLs`,
    )
  return attributeOfAcl(cannedAclOf(headers))
}

/** Undefined for a private object. Throws NotImplemented. */
export function attributeOfAcl(acl: CannedAcl | undefined): string | undefined {
  if (acl === 'public-read-write')
    throw new ApiError('NotImplemented', 'The ACL of an object can be private or public-read')
  return acl === 'public-read' ? publicAcl : undefined
}
