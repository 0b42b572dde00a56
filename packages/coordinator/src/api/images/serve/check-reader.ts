// Resolves an address to a photo, and checks that the sender may read it. Access to an original includes its variants, so a signed
// link stays valid when variant parameters are added. A link whose signature covers them gives only a VariantReading. In a bucket
// with `publicVariants`, so does a request without a signature.
import type { PublicVariants, ShardAccess } from '@backpack/cluster-model'
import { anybody, checkAccess, type Credentials, isPersonal, mayAccess } from '../../auth/check-access.js'
import { expiresHeader, readCredentials } from '../../auth/read-credentials.js'
import { checkName, ClusterError, codeOf, messageOf } from '@backpack/protocol'
import { asSignature, type Sender, senderAmong } from '../../auth/client-actor.js'
import type { Signature } from '../../auth/signature.js'
import { isLinkV2, linkParametersV2, readLinkV2 } from '../../auth/sigv2.js'
import { readClaim, SignatureV4 } from '../../auth/sigv4.js'
import { isPublic, may, verifiedAnywhere, verifiedIn } from '../../auth/bucket-rights.js'
import { limitedKeyAllows, limitedKeyOf, refusalOf } from '../../auth/key-limits.js'
import { endOfLink, type LinkEnd } from '../../auth/link-caching.js'
import { publicVariantsOf } from '../../auth/public-reading.js'
import type { ApiRequest } from '../../common/messages.js'
import { bucketOfHost, type Target } from '../../common/target.js'
import type { Core, OriginalAddress } from '../../../core/index.js'
import type { ImageConfig } from '../config.js'
import { isImageParameter } from '../../common/image-parameters.js'
import {
  bucketParameter,
  isKeyInAny,
  isSignedForBucket,
  otherBucketsOf,
  refuseOtherBucket,
} from './token-signature.js'

type SentHead = Parameters<typeof readCredentials>[0]

export interface ImageRequest extends ApiRequest {
  /** Undefined on the fast path, where no header is repeated. */
  readonly raw?: SentHead | undefined
  /** On the combined port, and on the host name of a bucket: the target as S3 reads it. It always names an object of a bucket. */
  readonly s3Target?: Target | undefined
}

interface Address extends OriginalAddress {
  /** What anybody may get of this photo. Undefined if that is nothing, or if its variants have the access of the original. */
  readonly publicVariants?: PublicVariants | undefined
}

interface Permission extends Address {
  /** Whether other clients may get a different response. */
  readonly isPersonal: boolean
  readonly linkEnd: LinkEnd | undefined
  /** Whether a key of the bucket or shard signed the request. Public photos can be read with a signature that proves nothing. */
  readonly isSignedByKey: () => boolean
  /** Set if the permission depends on a lookup. Only its result counts then. Rejects with ACCESS_DENIED and NODES_AWAY. */
  readonly confirm?: () => Promise<Reading>
}

/** The right to the original and its variants. */
interface ObjectReading extends Permission {
  readonly right: 'object'
}

/** The right to the one variant that a signature covers, or to the public ones. */
interface VariantReading extends Permission {
  readonly right: 'signed variant' | 'public variants'
}

export type Reading = ObjectReading | VariantReading

type Query = Target['parameters']

/** The parameters of a gateway link for an original. */
const linkParameters: ReadonlySet<string> = new Set(['user', 'expires', 'signature', 'v'])

/** They accompany the parameters of a variant. All but the last are those of imgix. */
const companionParameters: ReadonlySet<string> = new Set(['s', 'ixlib', 'f', 'ch', 'dl', bucketParameter])

/** `x-amz-` covers the signature itself and the headers that SDKs move into a link. */
const getObjectPrefix = /^(?:x-amz-|response-)/i
/** With another value, these select something other than the whole current object. */
const getObjectValues: ReadonlyMap<string, readonly string[]> = new Map([
  ['x-id', ['GetObject', 'HeadObject']],
  ['versionId', ['null', '']],
])

/** Throws ACCESS_DENIED, BUCKET_UNKNOWN, BLOB_MISSING, name validation errors, and the errors for a malformed S3 signature. */
export function checkReader(core: Core, config: ImageConfig, request: ImageRequest, target: Target): Reading {
  const { access, hasPrivateOriginals, hasObjectAcls, name, shardId, publicVariants } = addressOf(
    core,
    request,
    target,
  )
  refuseOtherBucket(target)
  // Field by field: V8 makes slow objects of spreads.
  const reading = <Right extends Reading['right']>(
    right: Right,
    isForSender: boolean,
    isPublicOnly = false,
  ) => ({
    isPublicOnly,
    name,
    shardId,
    publicVariants,
    right,
    isPersonal: isForSender,
    linkEnd: isForSender ? endOfLink(signatureOver?.(asSent), bucket, target.key) : undefined,
    isSignedByKey,
  })
  const { bare, asSent } = signableQueriesOf(target)
  const hasVariant = bare.length < asSent.length
  const signatureOver = shardId === undefined ? s3SignatureOf(request, target, asSent) : undefined
  // If the host names a bucket, S3 takes the whole path for a key in that bucket, and the image port does not.
  const isSameObject =
    request.s3Target !== undefined || bucketOfHost(core, request.headers.get('host')) === undefined
  const readSignatureOver = (query: Query) =>
    isSameObject && isGetObject(target) ? signatureOver?.(query) : undefined
  const bucket = shardId === undefined ? core.snapshot().buckets.get(target.bucket) : undefined
  const isLimitedReader = (signature: Signature | undefined) =>
    limitedKeyAllows(bucket, signature, 'read', target.key)
  const isS3Signed = (query: Query) => {
    const signature = readSignatureOver(query)
    return signature !== undefined && (may(access, signature, 'read') || isLimitedReader(signature))
  }
  const requesterOf = (query: Query) =>
    ({ credentials: credentialsOver(query, request, target), right: 'read' }) as const
  const isAllowed = (query: Query) => mayAccess(access, requesterOf(query))

  function isSignedOver(query: Query): boolean {
    const keys = shardId === undefined ? (bucket?.access ?? 'closed') : access
    const signature = readSignatureOver(query)
    if (verifiedIn(keys, signature) !== undefined || isLimitedReader(signature)) return true
    const { credentials } = requesterOf(query)
    const entry = typeof keys === 'string' ? undefined : keys.users.get(credentials.user)
    return entry !== undefined && entry.user !== anybody && credentials.isSignedWith(entry.token)
  }

  function isSignedByKey(): boolean {
    return isSignedOver(asSent) || isSignedOver(bare)
  }

  // A signature does not fix the order of repeated parameters, which decides the variant.
  const isExact = target.query.size === target.parameters.length && !target.query.has('offset')
  // That of a gateway link also leaves out empty parameters.
  const isFilled = () => asSent.every(([, value]) => value !== '')

  function readObject(): Reading {
    const isS3Link = target.query.has('X-Amz-Signature')
    // The signature of a gateway link is also valid in a header, so only its signed `user` shows that it is a link.
    const isLink = isS3Link || target.query.has('user')
    const namesVariant = asSent.some(([each, value]) => isImageParameter(each) && (isS3Link || value !== ''))
    if (isLink && namesVariant && isSignedOver(asSent)) {
      checkAccess('open', requesterOf(asSent))
      if (isExact && (!target.query.has('user') || isFilled())) return reading('signed variant', true)
      throw new ClusterError(
        'ACCESS_DENIED',
        'A link to a variant cannot have repeated or empty parameters, or an offset',
      )
    }
    if (isS3Signed(bare) || isS3Signed(asSent)) return reading('object', true)
    const requester = requesterOf(bare)
    if (hasObjectAcls === true && !isAllowed(asSent) && !mayAccess(access, requester)) {
      checkAccess('open', requester)
      return reading('object', isPersonal(requester.credentials), true)
    }
    if (access === 'open' || !isAllowed(asSent)) checkAccess(access, requester)
    // At a gateway, `offset` limits a link to a part of the photo.
    if (target.query.has('offset') && !isAllowed([]))
      throw new ClusterError('ACCESS_DENIED', 'A link with an offset is valid only at a gateway')
    return reading('object', isPersonal(requester.credentials))
  }

  function readPrivately(): Reading {
    // Version 2 signs no variant parameter. If it worked, its author would take a link to the original for one to the variant.
    const isV2Variant = hasVariant && isLinkV2(target)
    const isLinkToOriginal = bare.every(([each]) => linkParameters.has(each)) && isAllowed(bare)
    if (isLinkToOriginal || (!isV2Variant && isS3Signed(bare))) return reading('object', true)
    if (!isV2Variant && isExact && (isS3Signed(asSent) || (isFilled() && isAllowed(asSent))))
      return reading('signed variant', true)
    const requester = requesterOf(bare)
    // Refuses a request whose `expires` has passed.
    checkAccess('open', requester)
    const isForSender = isPersonal(requester.credentials)
    const asAnybody = (reason: string) => {
      if (publicVariants === undefined) throw new ClusterError('ACCESS_DENIED', reason)
      return reading('public variants', isForSender)
    }
    if (!isSignedForBucket(config, target, request.target)) {
      return asAnybody(
        isV2Variant
          ? 'Signature Version 2 cannot cover a variant: sign the link with Version 4'
          : 'Access denied: the user lacks permission, or the signature is wrong',
      )
    }
    const signed = reading('signed variant', isForSender)
    const others = otherBucketsOf(core, target)
    if (others.length === 0) return signed
    const confirm = async () =>
      (await isKeyInAny(core, others, target))
        ? asAnybody(
            `This signature may be for another bucket: sign the URL with the parameter ${bucketParameter}=${target.bucket}`,
          )
        : signed
    return { ...signed, confirm }
  }

  try {
    return hasPrivateOriginals ? readPrivately() : readObject()
  } catch (error) {
    if (codeOf(error) !== 'ACCESS_DENIED') throw error
    const signatures = [asSent, bare].flatMap((query) => signatureOver?.(query) ?? [])
    const limited = signatures.map((each) => limitedKeyOf(bucket, each)).find(Boolean)
    const refusal = limited && refusalOf(limited, 'read', target.key)
    if (refusal !== undefined) throw new ClusterError('ACCESS_DENIED', refusal)
    const isUnverified = signatures.every((each) => verifiedAnywhere(core.snapshot(), each) === undefined)
    const advice = isUnverified ? signatures[0]?.proxyAdvice?.() : undefined
    throw advice === undefined ? error : new ClusterError('ACCESS_DENIED', `${messageOf(error)}. ${advice}`)
  }
}

/** For the request log: who has signed the request in one of the ways that checkReader() knows. */
export function readerOf(core: Core, request: ImageRequest, target: Target): Sender {
  const { bare, asSent } = signableQueriesOf(target)
  try {
    const signatureOver = s3SignatureOf(request, target, asSent)
    const signatures = [asSent, bare].map(
      (query) => signatureOver?.(query) ?? asSignature(credentialsOver(query, request, target)),
    )
    return senderAmong(core.snapshot(), signatures)
  } catch {
    // The signature is malformed, or has expired.
    return { key: null }
  }
}

/** A signature covers the query with the parameters of the variant, or without them. */
function signableQueriesOf({ parameters }: Target): { asSent: Query; bare: Query } {
  return {
    asSent: parameters.filter(([each]) => each !== 's'),
    bare: parameters.filter(([each]) => !isVariantParameter(each)),
  }
}

function credentialsOver(query: Query, request: ImageRequest, target: Target): Credentials {
  return readCredentials(request.raw ?? headOf(request), {
    path: request.s3Target === undefined ? target.path : `/${target.bucket}/${target.sentKey ?? target.key}`,
    query: query.length === 0 ? undefined : query,
  })
}

function headOf({ method, headers }: ApiRequest): SentHead {
  const rawHeaders: string[] = []
  for (const [name, value] of headers) rawHeaders.push(name, value)
  const authorization = headers.get('authorization')
  const expiry = headers.get(expiresHeader)
  return { method, headers: { authorization, [expiresHeader]: expiry }, rawHeaders }
}

/** Returns the signature on the assumption that it covers a given query. Undefined if the request has none. */
function s3SignatureOf(
  request: ImageRequest,
  target: Target,
  asSent: Query,
): ((query: Query) => Signature | undefined) | undefined {
  const nowMs = Date.now()
  if (isLinkV2(target)) {
    // Version 2 signs no variant parameter. isGetObject() excludes the subresources.
    const signature = readLinkV2(request, target, { nowMs, isSubresource: () => false })
    return () => signature
  }
  const hasSignature =
    target.query.has('X-Amz-Signature') || request.headers.get('authorization')?.startsWith('AWS4') === true
  const claim = hasSignature ? readClaim(request.headers, target, nowMs) : undefined
  if (claim === undefined) return undefined
  // A variant shows the whole photo, so none can be added to a signature for a range.
  return (parameters) =>
    claim.signedHeaders.includes('range') && parameters.length < asSent.length
      ? undefined
      : new SignatureV4(claim, request, { ...target, parameters })
}

/** `/<bucket>/<name>` as in S3, `/<shard>:<name>` as at a coordinator, or `/get/<shard>/<name>` as at a gateway. Undefined for the first. */
export function shardAddressOf(
  core: Core,
  { s3Target }: ImageRequest,
  { path, bucket }: Target,
): { shard: string; name: string } | undefined {
  const isBucket = s3Target !== undefined || core.snapshot().buckets.has(bucket)
  const [, shard, name = ''] = isBucket
    ? []
    : (/^\/([^/:]+):(.*)$/s.exec(path) ?? /^\/get\/([^/]+)\/(.*)$/s.exec(path) ?? [])
  return shard === undefined ? undefined : { shard, name }
}

function addressOf(
  core: Core,
  request: ImageRequest,
  target: Target,
): Address & { access: ShardAccess; hasPrivateOriginals: boolean; hasObjectAcls?: boolean } {
  const { bucket, key } = target
  const inShard = shardAddressOf(core, request, target)
  if (inShard === undefined) {
    if (key === '')
      throw new ClusterError('BLOB_MISSING', 'The address of a photo is /<bucket>/<name> or /<shard>:<name>')
    const photos = core.bucket(bucket)
    const model = photos.model()
    return {
      access: isPublic(model, 'getObject', key) ? 'open' : model.access,
      hasObjectAcls: model.objectAcls !== undefined,
      name: photos.storedName(key),
      hasPrivateOriginals: model.publicVariants !== undefined,
      publicVariants: publicVariantsOf(model, key),
    }
  }
  const { shard: shardId, name } = inShard
  checkName(name)
  const shard = core.shard(shardId).model()
  if (shard === undefined)
    throw new ClusterError('BLOB_MISSING', `There is no shard ${JSON.stringify(shardId)}`)
  return { access: shard.access, name, shardId, hasPrivateOriginals: false }
}

/** Whether a parameter selects a variant, and can therefore be added to a signed link. */
function isVariantParameter(name: string): boolean {
  return isImageParameter(name) || companionParameters.has(name)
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
