// PutObject, and the upload headers that are stored with an object.
import { metadataOfUpload, isStoredHeader } from '@backpack/protocol'
import { headersOfFacts, type PhotoOptions, s3EtagOf } from '../../../core/index.js'
import type { RequestHeaders, ApiResponse } from '../../common/messages.js'
import { typeHeader } from '../body/checksums.js'
import { uploadOf } from '../body/payload.js'
import { bucketOf, type Call } from '../call.js'
import { aclOfUpload } from '../public-access/object-acl.js'
import { warnOfIgnoredAcl } from '../public-access/ignored-acls.js'
import { taggingHeader, tagsInHeader } from '../tags.js'
import { writeConditionsOf } from './conditions.js'
import { addExpiration } from './lifecycle.js'

const expireAfter = 'x-backpack-expire-after'
const expiresAt = 'x-backpack-expires-at'

export async function putObject(call: Call): Promise<ApiResponse> {
  const { request, target } = call
  const { contentType, headers, expiresAtMs } = photoOptionsOf(request.headers)
  const { ifMatch, ifNoneMatch, comparesS3Etag, overwriteRefusal } = writeConditionsOf(call)
  const tags = tagsInHeader(request.headers.get(taggingHeader))
  const acl = aclOfUpload(call)
  const { payload, receive } = uploadOf(call)
  const { sizeBytes, verified } = payload
  // Field by field: V8 makes slow objects of spreads.
  const options = {
    contentType,
    headers,
    expiresAtMs,
    ifMatch,
    ifNoneMatch,
    comparesS3Etag,
    overwriteRefusal,
    attributes: (tags ?? acl) === undefined ? undefined : { tags, acl },
    sizeBytes,
    client: request.client,
    operation: call.isForm && ('Post' as const),
  }
  const photo = await bucketOf(call).put(target.key, receive, options)
  warnOfIgnoredAcl(call)
  const { image } = photo
  if (payload.hasChecksum) verified[typeHeader] = 'FULL_OBJECT'
  return {
    status: 200,
    headers: Object.assign(
      addExpiration({ ETag: s3EtagOf(photo) }, call, photo),
      verified,
      image && headersOfFacts(image),
    ),
  }
}

/** Throws HEADERS_INVALID. */
export function photoOptionsOf(headers: RequestHeaders): PhotoOptions {
  const accepted: Record<string, string> = {}
  for (const [name, value] of headers) {
    if (name === 'content-encoding') accepted[name] = withoutFraming(value)
    else if (isStoredHeader(name) || name === 'pragma' || name.startsWith('x-backpack-'))
      accepted[name] = value
  }
  if (accepted[expireAfter] === 'never' && !headers.has(expiresAt)) delete accepted[expireAfter]
  const metadata = metadataOfUpload(accepted)
  const contentType = headers.get('content-type') || undefined
  return { contentType, headers: metadata?.headers, expiresAtMs: metadata?.expiresAtMs }
}

/** The expiry that a request states: null for `never`, undefined if it has no such header. Throws HEADERS_INVALID. */
export function statedExpiryOf(headers: RequestHeaders): number | null | undefined {
  const stated = [...headers].filter(([name]) => name === expireAfter || name === expiresAt)
  return stated.length === 0 ? undefined : (photoOptionsOf(new Map(stated)).expiresAtMs ?? null)
}

function withoutFraming(codings: string): string {
  return codings
    .split(',')
    .filter((coding) => coding.trim().toLowerCase() !== 'aws-chunked')
    .join(',')
}
