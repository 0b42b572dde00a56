// ListBuckets, CreateBucket and DeleteBucket, and the operations on the CORS rules of a bucket.
import {
  aclFlags,
  addBucket,
  type NamedBucket,
  readCluster,
  whyReserved,
  type CorsRule,
} from '@backpack/cluster-model'
import { bucketNameRule, childrenOf, codeOf, isBucketName, type XmlElement } from '@backpack/protocol'
import { findOpenStores } from '@backpack/store-client'
import { creatorOf, denialOf, isAdmin, mayUse, verifiedAnywhere } from '../../auth/bucket-rights.js'
import { clientActor } from '../../auth/client-actor.js'
import { ApiError } from '../../common/api-error.js'
import type { ApiResponse } from '../../common/messages.js'
import { wholeNumberIn } from '../../common/target.js'
import { documentOf } from '../body/payload.js'
import { bucketOf, type Call, allowedBucket } from '../call.js'
import { setSettings, untilSeen } from '../edit-bucket.js'
import { cannedAclOf, storedAclOf } from '../public-access/canned-acl.js'
import { malformedXml, textOf, element, fields, xmlResponse, xmlTime } from '../xml.js'
import { owner } from './fixed-responses.js'

const bucketsPerPageMax = 10_000
const corsBytesMax = 64 * 1024

/** Returns the buckets that the sender may list. */
export function listBuckets({ core, signature, target: { query } }: Call): ApiResponse {
  const snapshot = core.snapshot()
  const seesAll = isAdmin(snapshot, signature)
  const visible = [...snapshot.buckets.values()].filter(
    (bucket) => seesAll || mayUse(bucket, signature, { right: 'list', use: 'visit' }),
  )
  // Tools test their keys with this request. An empty list would suggest that a wrong key is valid.
  const isUnknownUser = () =>
    (verifiedAnywhere(snapshot, signature) ?? creatorOf(snapshot, signature)) === undefined
  if (signature !== undefined && visible.length === 0 && isUnknownUser()) throw denialOf(snapshot, signature)
  const prefix = query.get('prefix')
  const rest = visible
    .filter(({ name }) => name.startsWith(prefix ?? '') && name > (query.get('continuation-token') ?? ''))
    .sort((one, other) => (one.name < other.name ? -1 : 1))
  const limit = wholeNumberIn(query, 'max-buckets') ?? bucketsPerPageMax
  if (limit < 1 || limit > bucketsPerPageMax)
    throw new ApiError('InvalidArgument', `max-buckets must be 1 to ${bucketsPerPageMax}`)
  const page = rest.slice(0, limit)
  // Backpack accepts any region, so every bucket is in the one that the client asks for.
  const region = query.get('bucket-region')
  const entries = page.map(({ name, createdAtMs }) =>
    element('Bucket', fields({ Name: name, CreationDate: xmlTime(createdAtMs), BucketRegion: region })),
  )
  const next = page.length < rest.length ? page.at(-1)?.name : undefined
  return xmlResponse(
    'ListAllMyBucketsResult',
    owner,
    element('Buckets', entries.join('')),
    fields({ ContinuationToken: next, Prefix: prefix }),
  )
}

/** checkBody() has read the body. */
export async function createBucket(call: Call): Promise<ApiResponse> {
  const { core, signature } = call
  const snapshot = core.snapshot()
  const name = call.target.bucket
  if (!isBucketName(name))
    throw new ApiError('InvalidBucketName', `The name of a bucket has ${bucketNameRule}`)
  const existing = snapshot.buckets.get(name)
  const creator = creatorOf(snapshot, signature)
  // rclone creates the bucket before it uploads, so its users must be told that it exists even if they may not create buckets.
  if (existing !== undefined && (creator !== undefined || uploadsTo(existing, signature)))
    throw alreadyExists(call, existing)
  if (creator === undefined) throw denialOf(snapshot, signature)
  const reserved = whyReserved(name)
  if (reserved !== undefined) throw new ApiError('InvalidBucketName', reserved)
  const acl = creator === 'anybody' ? {} : { acl: [{ ...creator, flags: aclFlags.write }] }
  const canned = cannedAclOf(call.request.headers)
  if (
    creator === 'anybody' &&
    snapshot.hasKeys !== true &&
    (canned === 'private' || canned === 'public-read')
  )
    throw new ApiError(
      'InvalidRequest',
      `Without a key, anybody may read and write every bucket, so the ACL ${canned} would have no effect. Leave it out, or first run \`key create\``,
    )
  const cannedAcl = storedAclOf(canned)
  let earlier: NamedBucket | undefined
  try {
    const request = { name, ...acl, cannedAcl, leavesReserve: true }
    await addBucket(core.tree, request, { actor: clientActor('s3', call), findOpenStores })
  } catch (error) {
    if (codeOf(error) === 'EDIT_REFUSED') earlier = (await readCluster(core.tree)).buckets.get(name)
    if (earlier === undefined) throw error
  }
  await untilSeen(call, (bucket) => bucket !== undefined)
  if (earlier !== undefined) throw alreadyExists(call, earlier)
  return { status: 200, headers: { Location: `/${name}` } }
}

function uploadsTo(bucket: NamedBucket, signature: Call['signature']): boolean {
  return mayUse(bucket, signature, { right: 'write', use: 'create' })
}

function alreadyExists({ signature }: Call, bucket: NamedBucket): ApiError {
  const { name } = bucket
  const code = uploadsTo(bucket, signature) ? 'BucketAlreadyOwnedByYou' : 'BucketAlreadyExists'
  return new ApiError(code, 'A bucket with this name already exists', { BucketName: name })
}

export async function deleteBucket(call: Call): Promise<ApiResponse> {
  const photos = bucketOf(call)
  const { createdAtMs, origin, events } = photos.model()
  if ((origin ?? events) !== undefined) {
    const message = `The operator must first remove the bucket's ${origin ? 'origin' : 'target for events'}`
    throw new ApiError('BucketNotEmpty', message, { BucketName: call.target.bucket })
  }
  const outcome = await photos.remove(clientActor('s3', call))
  if (outcome === 'not empty')
    throw new ApiError('BucketNotEmpty', 'The bucket you tried to delete is not empty', {
      BucketName: call.target.bucket,
    })
  if (outcome === 'interrupted') throw new ApiError('SlowDown', 'The deletion was interrupted: try again')
  if (outcome === 'uploads left')
    throw new ApiError('SlowDown', 'The bucket has more uploads to abort: try again')
  if (outcome === 'parts left')
    throw new ApiError(
      'SlowDown',
      'The bucket has many unused parts: try again in a few minutes, or remove them with the command `bucket orphans`',
    )
  await untilSeen(call, (bucket) => bucket?.createdAtMs !== createdAtMs)
  return { status: 204, headers: {} }
}

export function getBucketCors(call: Call): ApiResponse {
  const { cors } = allowedBucket(call)
  if (cors.length === 0)
    throw new ApiError('NoSuchCORSConfiguration', 'The CORS configuration does not exist')
  return xmlResponse('CORSConfiguration', writeRules(cors))
}

export async function putBucketCors(call: Call): Promise<ApiResponse> {
  const document = await documentOf(call, 'CORSConfiguration', { bytesMax: corsBytesMax })
  const cors = childrenOf(document, 'CORSRule').map(readRule)
  if (cors.length === 0) throw malformedXml('it needs a CORSRule')
  await setSettings(call, { cors })
  return { status: 200, headers: {} }
}

export async function deleteBucketCors(call: Call): Promise<ApiResponse> {
  await setSettings(call, { cors: [] })
  return { status: 204, headers: {} }
}

function readRule(rule: XmlElement): CorsRule {
  const all = (name: string) => childrenOf(rule, name).map(({ text }) => text.trim())
  const origins = all('AllowedOrigin')
  const methods = all('AllowedMethod')
  if (origins.length === 0 || methods.length === 0)
    throw malformedXml('each CORSRule needs an AllowedOrigin and an AllowedMethod')
  if ([...origins, ...all('AllowedHeader')].some((pattern) => pattern.split('*').length > 2))
    throw new ApiError('InvalidRequest', 'An AllowedOrigin or AllowedHeader may have one * at most')
  const id = textOf(rule, 'ID')
  const maxAge = textOf(rule, 'MaxAgeSeconds')?.trim()
  if (maxAge !== undefined && !/^\d{1,9}$/.test(maxAge))
    throw malformedXml('MaxAgeSeconds must be a whole number')
  return {
    ...(id === undefined ? {} : { id }),
    origins,
    methods,
    headers: all('AllowedHeader'),
    exposeHeaders: all('ExposeHeader'),
    ...(maxAge === undefined ? {} : { maxAgeSeconds: Number(maxAge) }),
  }
}

function writeRules(rules: readonly CorsRule[]): string {
  const all = (name: string, values: readonly string[]) =>
    values.map((value) => fields({ [name]: value })).join('')
  const write = (rule: CorsRule) =>
    element(
      'CORSRule',
      fields({ ID: rule.id }),
      all('AllowedOrigin', rule.origins),
      all('AllowedMethod', rule.methods),
      all('AllowedHeader', rule.headers),
      all('ExposeHeader', rule.exposeHeaders),
      fields({ MaxAgeSeconds: rule.maxAgeSeconds }),
    )
  return rules.map(write).join('')
}
