// A multipart upload, up to its completion: CreateMultipartUpload, UploadPart, ListParts and AbortMultipartUpload.
import { s3EtagOf, type UploadAddress } from '../../../core/index.js'
import { ApiError } from '../../common/api-error.js'
import type { ApiResponse } from '../../common/messages.js'
import { wholeNumberIn } from '../../common/target.js'
import { algorithmHeader, checksumOf, headerOf, typeHeader } from '../body/checksums.js'
import { uploadOf } from '../body/payload.js'
import { bucketOf, type Call } from '../call.js'
import { aclOfUpload } from '../public-access/object-acl.js'
import { warnOfIgnoredAcl } from '../public-access/ignored-acls.js'
import { taggingHeader, tagsInHeader } from '../tags.js'
import { element, fields, xmlResponse, xmlTime } from '../xml.js'
import { owner, ownerFields } from './fixed-responses.js'
import { addAbortDate } from './lifecycle.js'
import { pageSizeIn } from './listings.js'
import { photoOptionsOf, statedExpiryOf } from './put-object.js'
import { checksumOfPart, plannedChecksumOf } from './upload-checksum.js'

export const partsMax = 10_000

export function uploadAddressOf({ target }: Call): UploadAddress {
  return { name: target.key, uploadId: target.query.get('uploadId') ?? '' }
}

/** Throws InvalidArgument. */
export function partAddressOf(call: Call): UploadAddress & { readonly number: number } {
  const number = wholeNumberIn(call.target.query, 'partNumber') ?? 0
  if (number < 1 || number > partsMax)
    throw new ApiError('InvalidArgument', `partNumber must be 1 to ${partsMax}`)
  return { ...uploadAddressOf(call), number }
}

/**
 * Returns the checksum algorithm of the upload that a part is for. A part cannot set an expiry: clients that add the header to every
 * request of an upload have set it already. Throws UPLOAD_UNKNOWN and InvalidRequest.
 */
export async function preparePart(call: Call): Promise<string | undefined> {
  const stated = statedExpiryOf(call.request.headers)
  const { expiresAtMs, attributes } = await bucketOf(call).uploadOptions(uploadAddressOf(call))
  if (stated === undefined || (stated === null) === (expiresAtMs === undefined))
    return attributes?.checksum?.algorithm
  const message =
    'A part cannot change the expiry: send the header with CreateMultipartUpload or CompleteMultipartUpload'
  throw new ApiError('InvalidRequest', message)
}

export async function createMultipartUpload(call: Call): Promise<ApiResponse> {
  const { bucket, key } = call.target
  const { headers } = call.request
  const checksum = plannedChecksumOf(headers)
  const tags = tagsInHeader(headers.get(taggingHeader))
  const options = { ...photoOptionsOf(headers), attributes: { checksum, tags, acl: aclOfUpload(call) } }
  const { uploadId } = await bucketOf(call).uploads.begin(key, options)
  warnOfIgnoredAcl(call)
  const response = xmlResponse(
    'InitiateMultipartUploadResult',
    fields({ Bucket: bucket, Key: key, UploadId: uploadId }),
  )
  // Some clients learn from the response which checksum their parts must have.
  if (checksum !== undefined)
    Object.assign(response.headers, { [algorithmHeader]: checksum.algorithm, [typeHeader]: checksum.type })
  return addAbortDate(response, call, { name: key, uploadId })
}

export async function uploadPart(call: Call): Promise<ApiResponse> {
  const part = partAddressOf(call)
  const algorithm = await preparePart(call)
  const { payload, receive } = uploadOf(call, algorithm)
  const options = { sizeBytes: payload.sizeBytes, client: call.request.client }
  const stored = await bucketOf(call).uploads.putPart(part, receive, options)
  const headers: ApiResponse['headers'] = { ETag: s3EtagOf(stored), ...payload.verified }
  if (algorithm !== undefined) headers[headerOf(algorithm)] = checksumOf(stored).value
  return { status: 200, headers }
}

export async function listParts(call: Call): Promise<ApiResponse> {
  const { query, bucket } = call.target
  const upload = uploadAddressOf(call)
  const limit = pageSizeIn(query, 'max-parts')
  const marker = wholeNumberIn(query, 'part-number-marker') ?? 0
  const { algorithm, type } = (await bucketOf(call).uploadOptions(upload)).attributes?.checksum ?? {}
  const withChecksums = (algorithm ?? 'CRC32') !== 'CRC32'
  const rest = await bucketOf(call).uploads.parts(upload, { after: marker, limit: limit + 1, withChecksums })
  const page = rest.slice(0, limit)
  const head = {
    Bucket: bucket,
    Key: upload.name,
    UploadId: upload.uploadId,
    StorageClass: 'STANDARD',
    PartNumberMarker: marker,
    NextPartNumberMarker: page.at(-1)?.number ?? 0,
    MaxParts: limit,
    IsTruncated: limit > 0 && rest.length > limit,
    ChecksumAlgorithm: algorithm,
    ChecksumType: type,
  }
  const entries = page.map((part) =>
    element(
      'Part',
      fields({
        PartNumber: part.number,
        LastModified: xmlTime(part.modifiedAtMs),
        ETag: s3EtagOf(part),
        Size: part.sizeBytes,
        ...(algorithm && { [`Checksum${algorithm}`]: checksumOfPart(part, algorithm) }),
      }),
    ),
  )
  const initiator = element('Initiator', ownerFields)
  return addAbortDate(
    xmlResponse('ListPartsResult', fields(head), initiator, owner, ...entries),
    call,
    upload,
  )
}

export async function abortMultipartUpload(call: Call): Promise<ApiResponse> {
  await bucketOf(call).uploads.abort(uploadAddressOf(call))
  return { status: 204, headers: {} }
}
