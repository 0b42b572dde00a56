// Resolves an address to a photo, and checks that the sender may read it. Access to an original includes its variants, so a signed
// link stays valid when variant parameters are added. They may also be covered by the signature.
import type { ShardAccess } from '@backpack/cluster-model'
import { checkAccess, isPersonal, mayAccess } from '../../auth/check-access.js'
import { readCredentials } from '../../auth/read-credentials.js'
import { checkName, ClusterError } from '@backpack/protocol'
import type { IncomingMessage } from 'node:http'
import type { Signature } from '../../auth/signature.js'
import { isLinkV2, linkParametersV2, readLinkV2 } from '../../auth/sigv2.js'
import { readClaim, SignatureV4 } from '../../auth/sigv4.js'
import { isPublic, may } from '../../auth/bucket-rights.js'
import type { ApiRequest } from '../../common/messages.js'
import { bucketOfHost, type Target } from '../../common/target.js'
import type { Core, OriginalAddress } from '../../../core/index.js'
import { variantParameters } from '../variant.js'

export interface ImageRequest extends ApiRequest {
  readonly raw: IncomingMessage
  /** On the combined port, and on the host name of a bucket: the target as S3 reads it. It always names an object of a bucket. */
  readonly s3Target?: Target | undefined
}

export interface Reading extends OriginalAddress {
  /** Whether other clients may get a different response. */
  readonly isPersonal: boolean
}

/** `x-amz-` covers the signature itself and the headers that SDKs move into a link. */
const getObjectPrefix = /^(?:x-amz-|response-)/i
/** With another value, these select something other than the whole current object. */
const getObjectValues: ReadonlyMap<string, readonly string[]> = new Map([
  ['x-id', ['GetObject', 'HeadObject']],
  ['versionId', ['null', '']],
  ['partNumber', ['1']],
])

/** Throws ACCESS_DENIED, BUCKET_UNKNOWN, BLOB_MISSING, name validation errors, and the errors for a malformed S3 signature. */
export function checkReader(core: Core, request: ImageRequest, target: Target): Reading {
  const { access, name, shardId } = addressOf(core, request, target)
  const bare = target.parameters.filter(([each]) => !isVariantParameter(each))
  const asSent = target.parameters.filter(([each]) => each !== 's')
  const signable = [asSent, bare]
  const signatures = shardId === undefined ? s3SignaturesOf(request, target, { asSent, bare }) : []
  // If the host names a bucket, S3 takes the whole path for a key in that bucket, and the image port does not.
  const isSameObject =
    request.s3Target !== undefined || bucketOfHost(core, request.headers.get('host')) === undefined
  if (isSameObject && isGetObject(target) && signatures.some((each) => may(access, each, 'read')))
    return { name, isPersonal: true }
  const requesterOf = (query: Target['parameters']) => {
    const credentials = readCredentials(request.raw, {
      path: request.s3Target === undefined ? target.path : `/${target.bucket}/${target.key}`,
      query: query.length === 0 ? undefined : query,
    })
    return { credentials, right: 'read' } as const
  }
  const requester = requesterOf(bare)
  if (!signable.some((query) => mayAccess(access, requesterOf(query)))) checkAccess(access, requester)
  // At a gateway, `offset` limits a link to a part of the photo.
  if (target.query.has('offset') && !mayAccess(access, requesterOf([])))
    throw new ClusterError('ACCESS_DENIED', 'A link with an offset is valid only at a gateway')
  return { name, shardId, isPersonal: isPersonal(requester.credentials) }
}

/** One for each query that may have been signed: with the variant parameters, and without them. */
function s3SignaturesOf(
  request: ImageRequest,
  target: Target,
  { asSent, bare }: Record<'asSent' | 'bare', Target['parameters']>,
): Signature[] {
  const nowMs = Date.now()
  // Version 2 signs no variant parameter. isGetObject() excludes the subresources.
  if (isLinkV2(target)) return [readLinkV2(request, target, { nowMs, isSubresource: () => false })]
  const isSigned =
    target.query.has('X-Amz-Signature') || request.headers.get('authorization')?.startsWith('AWS4') === true
  const claim = isSigned ? readClaim(request.headers, target, nowMs) : undefined
  if (claim === undefined) return []
  // A variant shows the whole photo, so none can be added to a signature for a range.
  const candidates = claim.signedHeaders.includes('range') ? [asSent] : [asSent, bare]
  return candidates.map((parameters) => new SignatureV4(claim, request, { ...target, parameters }))
}

/** `/<bucket>/<name>` as in S3, `/<shard>:<name>` as at a coordinator, or `/get/<shard>/<name>` as at a gateway. */
function addressOf(
  core: Core,
  { s3Target }: ImageRequest,
  { path, bucket, key }: Target,
): OriginalAddress & { access: ShardAccess } {
  const isBucket = s3Target !== undefined || core.snapshot().buckets.has(bucket)
  const [, shardId, name = ''] = isBucket
    ? []
    : (/^\/([^/:]+):(.*)$/s.exec(path) ?? /^\/get\/([^/]+)\/(.*)$/s.exec(path) ?? [])
  if (shardId === undefined) {
    if (key === '')
      throw new ClusterError('BLOB_MISSING', 'The address of a photo is /<bucket>/<name> or /<shard>:<name>')
    const photos = core.bucket(bucket)
    const model = photos.model()
    return { access: isPublic(model, 'getObject', key) ? 'open' : model.access, name: photos.storedName(key) }
  }
  checkName(name)
  const shard = core.shard(shardId).model()
  if (shard === undefined)
    throw new ClusterError('BLOB_MISSING', `There is no shard ${JSON.stringify(shardId)}`)
  return { access: shard.access, name, shardId }
}

/** Whether a parameter selects a variant, and can therefore be added to a signed link. */
function isVariantParameter(name: string): boolean {
  return variantParameters.has(name) || name === 'size' || name === 's'
}

/**
 * Decides whether an S3 signature was made for reading the object that the image server would serve. ListParts, GetObjectAcl and
 * others are GET requests for the same path, and differ only in a parameter. S3 gets new ones, so every parameter must be on an
 * allow-list.
 */
function isGetObject(target: Target): boolean {
  return target.parameters.every(
    ([name, value]) =>
      isVariantParameter(name) ||
      name === 'v' ||
      (isLinkV2(target) && linkParametersV2.has(name)) ||
      getObjectPrefix.test(name) ||
      getObjectValues.get(name)?.includes(value) === true,
  )
}
