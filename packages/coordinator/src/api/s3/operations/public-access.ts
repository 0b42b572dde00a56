// The operations on bucket policies and ACLs. Each changes only its own grants, and neither changes those of an operator.
import {
  type AnonymousAccess,
  anonymousAccessOf,
  describeRights,
  grantsNothing,
  type NamedBucket,
  operatorAccessOf,
  type PublicGrants,
  programFor,
  objectAclsWords,
  publicRightsOf,
} from '@backpack/cluster-model'
import { isUtf8 } from 'node:buffer'
import { buffer } from 'node:stream/consumers'
import { isPublicObject, type Photo } from '../../../core/index.js'
import { may } from '../../auth/bucket-rights.js'
import { isReadableByAnybody, publicVariantsOf } from '../../auth/public-reading.js'
import { ApiError } from '../../common/api-error.js'
import type { ApiResponse } from '../../common/messages.js'
import { documentOf, uploadOf } from '../body/payload.js'
import { hasBody } from '../body/unexpected-body.js'
import { allowedBucket, bucketOf, type Call, found } from '../call.js'
import { setGrants } from '../edit-bucket.js'
import { owner, ownerFields } from './fixed-responses.js'
import { element, fields, xmlResponse } from '../xml.js'
import { formatPolicy, parsePolicy, policyBytesMax } from '../public-access/bucket-policy.js'
import { aclOf, allUsers, type CannedAcl, cannedAclOf, withAcl } from '../public-access/canned-acl.js'
import { attributeOfAcl } from '../public-access/object-acl.js'
import { retag } from './tagging.js'

const aclBytesMax = 32 * 1024

export function getBucketPolicy(call: Call): ApiResponse {
  const bucket = allowedBucket(call)
  const stored = bucket.grants?.policy
  const policy = stored && (stored.text ?? formatPolicy(stored.access, bucket.name))
  if (policy === undefined)
    throw new ApiError('NoSuchBucketPolicy', 'The bucket policy does not exist', { BucketName: bucket.name })
  return { status: 200, headers: { 'Content-Type': 'application/json' }, body: Buffer.from(policy) }
}

export async function putBucketPolicy(call: Call): Promise<ApiResponse> {
  const text = await receivePolicy(call)
  return setPolicy(call, { text, access: parsePolicy(text, call.target.bucket) })
}

export function deleteBucketPolicy(call: Call): Promise<ApiResponse> {
  return setPolicy(call, undefined)
}

async function setPolicy(call: Call, policy: PublicGrants['policy']): Promise<ApiResponse> {
  const isEmpty = policy === undefined || grantsNothing(policy.access)
  const bucket = await setGrants(call, (present) => {
    const own = operatorAccessOf(present)
    if (isEmpty && present.policy === undefined && !grantsNothing(own)) throw grantedByOperator(call, own)
    return { ...present, policy }
  })
  const opensAll = (access: AnonymousAccess | undefined) => access?.objects.includes('*') === true
  if (isEmpty || (opensAll(bucket && anonymousAccessOf(bucket)) && !opensAll(policy.access)))
    warnIfPublic(call, bucket)
  return { status: 204, headers: {} }
}

export function getBucketPolicyStatus(call: Call): ApiResponse {
  const status = { IsPublic: publicRightsOf(allowedBucket(call)).length > 0 }
  return xmlResponse('PolicyStatus', fields(status))
}

/** GetBucketAcl and GetObjectAcl. Libraries learn from it whether an object is public. */
export async function getAcl(call: Call): Promise<ApiResponse> {
  const { key } = call.target
  const photo = key === '' ? undefined : await requireObject(call)
  const bucket = allowedBucket(call)
  const acl = presentAcl(bucket, photo)
  const everybody = fields({ URI: allUsers })
  const grants = [
    grant('CanonicalUser', ownerFields, 'FULL_CONTROL'),
    acl === 'private' ? '' : grant('Group', everybody, 'READ'),
    acl === 'public-read-write' && key === '' ? grant('Group', everybody, 'WRITE') : '',
  ]
  // The order has no meaning, but ceph/s3-tests expects the group first.
  if (bucket.objectAcls !== undefined) grants.reverse()
  return xmlResponse('AccessControlPolicy', owner, element('AccessControlList', ...grants))
}

export async function putBucketAcl(call: Call): Promise<ApiResponse> {
  const acl = await requestedAcl(call)
  if (allowedBucket(call).access === 'open' && acl !== 'public-read-write') {
    throw new ApiError(
      'InvalidRequest',
      `The bucket cannot be ${acl}: it has no key, so anybody may read and write it. ` +
        `First run \`${programFor(call.core.snapshot())} key create NAME --bucket ${call.target.bucket}\``,
    )
  }
  const bucket = await setGrants(call, (present) => {
    const own = operatorAccessOf(present)
    const isContradicted = own.writes
      ? acl !== 'public-read-write'
      : acl === 'private' && own.objects.includes('*')
    // Tools write back the document that they have read.
    const isWrittenBack = hasBody(call.request) && !own.writes
    if (isContradicted && !isWrittenBack && aclOf(present) === 'private') throw grantedByOperator(call, own)
    return withAcl(present, acl)
  })
  if (acl === 'private') warnIfPublic(call, bucket)
  return { status: 200, headers: {} }
}

/** In a bucket without object ACLs, this can only confirm what is true. */
export async function putObjectAcl(call: Call): Promise<ApiResponse> {
  const acl = await requestedAcl(call)
  // The lookup makes a coordinator catch up with the settings of the bucket.
  const photo = await requireObject(call)
  const bucket = allowedBucket(call)
  if (bucket.objectAcls !== undefined) {
    await retag(call, { acl: attributeOfAcl(acl) })
    return { status: 200, headers: {} }
  }
  const present = presentAcl(bucket, photo)
  if (acl === 'private' && publicVariantsOf(bucket, call.target.key) !== undefined)
    throw new ApiError(
      'NotImplemented',
      'Anybody can get the variants of this object, and no ACL hides them. Delete the object, or move it to a private bucket, ' +
        'or out of the folders of `bucket variants --prefix`',
    )
  // WRITE means nothing on an object, so GetObjectAcl never reports it.
  if (acl === present || (acl === 'public-read' && present !== 'private')) return { status: 200, headers: {} }
  throw new ApiError(
    'NotImplemented',
    `This bucket has no ACLs for single objects, and this one is ${present}. ` +
      `A bucket policy decides which keys and prefixes are public, unless the operator runs the command \`${objectAclsWords(bucket)}\``,
  )
}

/** Without a photo, it returns the ACL of the bucket. */
function presentAcl(bucket: NamedBucket, photo: Photo | undefined): CannedAcl {
  if (may(bucket.access, undefined, 'write')) return 'public-read-write'
  // Tools write back the ACL that they have read, so that of a bucket must not include what its policy grants.
  if (photo === undefined) return aclOf(bucket.grants ?? {})
  return isReadableByAnybody(bucket, photo.name) || isPublicObject(bucket, photo) ? 'public-read' : 'private'
}

/** For a request that is meant to make the bucket private, and would change nothing. */
function grantedByOperator({ core, target }: Call, access: AnonymousAccess): ApiError {
  const rights = access.writes
    ? 'write'
    : describeRights(publicRightsOf({ access: 'closed', publicAccess: access }))
  return new ApiError(
    'InvalidRequest',
    `Anybody may ${rights} because of \`bucket allow\`, the console or --public-read, which no policy or ACL overrides. ` +
      `To end that, use the console or run \`${programFor(core.snapshot())} bucket deny ${target.bucket} '*'\``,
  )
}

function warnIfPublic({ core }: Call, bucket: NamedBucket | undefined): void {
  const rights = bucket === undefined ? [] : publicRightsOf(bucket).map(({ text }) => text)
  if (rights.length > 0)
    core.log.warn(
      { bucket: bucket?.name, anybodyMay: rights },
      'a bucket is still public after a change of its policy or ACL, because of other grants',
    )
}

async function receivePolicy(call: Call): Promise<string> {
  const { payload, receive } = uploadOf(call)
  if (payload.sizeBytes === undefined)
    throw new ApiError('MissingContentLength', 'A policy needs a Content-Length')
  if (payload.sizeBytes > policyBytesMax)
    throw new ApiError('MalformedPolicy', `A policy has at most ${policyBytesMax} bytes`)
  const received = await receive(() => undefined)
  try {
    const { body } = received
    const bytes = Buffer.isBuffer(body) ? body : await buffer(body())
    if (!isUtf8(bytes)) throw new ApiError('MalformedPolicy', 'The policy is not valid UTF-8')
    return bytes.toString()
  } finally {
    received.release()
  }
}

async function requestedAcl(call: Call): Promise<CannedAcl> {
  const document = hasBody(call.request)
    ? await documentOf(call, 'AccessControlPolicy', { bytesMax: aclBytesMax })
    : undefined
  const acl = cannedAclOf(call.request.headers, document)
  if (acl !== undefined) return acl
  throw new ApiError('MissingSecurityHeader', 'The request needs x-amz-acl, grant headers or a document')
}

async function requireObject(call: Call): Promise<Photo> {
  return found(await bucketOf(call).head(call.target.key), call)
}

function grant(type: string, grantee: string, permission: string): string {
  const attributes = `xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:type="${type}"`
  return element('Grant', `<Grantee ${attributes}>${grantee}</Grantee>`, fields({ Permission: permission }))
}
