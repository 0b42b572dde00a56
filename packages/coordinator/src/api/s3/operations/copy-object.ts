// CopyObject and UploadPartCopy. The bytes go through the coordinator, and the copy is an upload like any other.
import { type ListedPhoto, type OpenPhoto, s3EtagOf } from '../../../core/index.js'
import { checkRight } from '../../auth/bucket-rights.js'
import { refuseForeignPage } from '../../auth/cors.js'
import { noSuchKey, ApiError } from '../../common/api-error.js'
import type { ApiResponse } from '../../common/messages.js'
import { parseTarget, type Target } from '../../common/target.js'
import { crc32InBase64 } from '../body/checksums.js'
import { bucketOf, type Call } from '../call.js'
import { keptAlive } from '../keep-alive.js'
import { fields, xmlResponse, xmlTime } from '../xml.js'
import { checkVersionId, conditionFailed, isUnchanged, writeConditionsOf } from './conditions.js'
import { checkPartExpiry, partAddressOf } from './multipart.js'
import { photoOptionsOf, statedExpiryOf } from './put-object.js'

export const copySourceHeader = 'x-amz-copy-source'
/** As in S3. Clients copy larger objects in parts. */
const copyBytesMax = 5 * 1024 ** 3

type Copy = Pick<ListedPhoto, 'etag' | 'modifiedAtMs' | 'checksum' | 'attributes'>

export async function copyObject(call: Call): Promise<ApiResponse> {
  const { headers, client } = call.request
  const { bucket, key } = call.target
  const source = sourceOf(call)
  const directive = headers.get('x-amz-metadata-directive') ?? 'COPY'
  if (directive !== 'COPY' && directive !== 'REPLACE')
    throw new ApiError('InvalidArgument', 'x-amz-metadata-directive must be COPY or REPLACE')
  const isOntoItself = source.bucket === bucket && source.key === key
  const stated = statedExpiryOf(headers)
  if (directive === 'COPY' && isOntoItself && stated === undefined && !headers.has('x-amz-storage-class'))
    throw new ApiError('InvalidRequest', 'To copy an object to itself, set x-amz-metadata-directive: REPLACE')
  const replaced = directive === 'REPLACE' ? photoOptionsOf(headers) : undefined
  const result = copyFrom(call, { source, range: undefined }, ({ photo, body }) => {
    const { sizeBytes, contentType } = photo
    if (sizeBytes > copyBytesMax)
      throw new ApiError('InvalidRequest', 'Copy an object of more than 5 GiB in parts')
    const metadata = replaced ?? { contentType, headers: photo.headers }
    // The expiry belongs to the key. Clients rename with a copy, and edit metadata with a copy onto itself.
    const expiresAtMs = stated === undefined && isOntoItself ? photo.expiresAtMs : (stated ?? undefined)
    return bucketOf(call).put(key, body, {
      ...metadata,
      expiresAtMs,
      ...writeConditionsOf(headers),
      sizeBytes,
      client,
    })
  })
  return keptAlive(
    call,
    result.then((xml) => xmlResponse('CopyObjectResult', xml)),
  )
}

export async function uploadPartCopy(call: Call): Promise<ApiResponse> {
  const { headers, client } = call.request
  const part = partAddressOf(call)
  await checkPartExpiry(call)
  const range = sourceRangeOf(headers.get('x-amz-copy-source-range'))
  const result = copyFrom(call, { source: sourceOf(call), range }, ({ photo, body }) => {
    if (range !== undefined && range.end >= photo.sizeBytes)
      throw new ApiError('InvalidRange', `The source has only ${photo.sizeBytes} bytes`)
    const sizeBytes = range === undefined ? photo.sizeBytes : range.end - range.start + 1
    return bucketOf(call).uploads.putPart(part, body, { sizeBytes, client })
  })
  return keptAlive(
    call,
    result.then((xml) => xmlResponse('CopyPartResult', xml)),
  )
}

/** Returns the elements of the response. */
async function copyFrom(
  { core, request, signature }: Call,
  { source, range }: { readonly source: Target; readonly range: OpenPhoto['range'] },
  store: (open: OpenPhoto) => Promise<Copy>,
): Promise<string> {
  const { cors } = checkRight(core.snapshot(), signature, source.bucket, 'read')
  // A page must not get at another bucket by copying from it.
  refuseForeignPage(cors, request, 'GET')
  const open = await core.bucket(source.bucket).open(source.key, { range })
  if (open === undefined) throw noSuchKey(source.key)
  // The body can fail before the upload reads it. The upload still learns of that.
  open.body.on('error', () => undefined)
  try {
    if (isUnchanged(open.photo, request.headers, `${copySourceHeader}-`)) throw conditionFailed()
    const copy = await store(open)
    const { modifiedAtMs, checksum } = copy
    return fields({
      LastModified: xmlTime(modifiedAtMs),
      ETag: s3EtagOf(copy),
      ChecksumCRC32: crc32InBase64(checksum),
    })
  } finally {
    open.body.destroy()
  }
}

function sourceOf({ request }: Call): Target {
  const text = Buffer.from(request.headers.get(copySourceHeader) ?? '', 'latin1').toString()
  const source = parseTarget(text.replace(/^(?:\/|%2F)?/i, '/'))
  if (
    source.key === '' ||
    source.isQueryMalformed ||
    source.parameters.some(([name]) => name !== 'versionId')
  )
    throw new ApiError('InvalidArgument', `${copySourceHeader} must be bucket/key, percent-encoded`)
  checkVersionId(source.query.get('versionId'))
  return source
}

function sourceRangeOf(header: string | undefined): OpenPhoto['range'] {
  if (header === undefined) return undefined
  const [, start, end] = /^bytes=(\d{1,15})-(\d{1,15})$/.exec(header)?.map(Number) ?? []
  if (start !== undefined && end !== undefined && start <= end) return { start, end }
  throw new ApiError('InvalidArgument', 'x-amz-copy-source-range must have the form bytes=first-last')
}
