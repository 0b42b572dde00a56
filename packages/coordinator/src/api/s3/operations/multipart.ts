// A multipart upload, up to its completion: CreateMultipartUpload, UploadPart, ListParts and AbortMultipartUpload.
import { s3EtagOf, type UploadAddress } from '../../../core/index.js'
import { ApiError } from '../../common/api-error.js'
import type { ApiResponse } from '../../common/messages.js'
import { wholeNumberIn } from '../../common/target.js'
import { uploadOf } from '../body/payload.js'
import { bucketOf, type Call } from '../call.js'
import { element, fields, xmlResponse, xmlTime } from '../xml.js'
import { owner, ownerFields } from './fixed-responses.js'
import { pageSizeIn } from './listings.js'
import { photoOptionsOf, statedExpiryOf } from './put-object.js'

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

/** A part cannot set an expiry. Clients that add the header to every request of an upload have set it already. */
export async function checkPartExpiry(call: Call): Promise<void> {
  const stated = statedExpiryOf(call.request.headers)
  if (stated === undefined) return
  const options = await bucketOf(call).uploadOptions(uploadAddressOf(call))
  if ((stated === null) === (options.expiresAtMs === undefined)) return
  const message =
    'A part cannot change the expiry: send the header with CreateMultipartUpload or CompleteMultipartUpload'
  throw new ApiError('InvalidRequest', message)
}

export async function createMultipartUpload(call: Call): Promise<ApiResponse> {
  const { bucket, key } = call.target
  const { uploadId } = await bucketOf(call).uploads.begin(key, photoOptionsOf(call.request.headers))
  const response = xmlResponse(
    'InitiateMultipartUploadResult',
    fields({ Bucket: bucket, Key: key, UploadId: uploadId }),
  )
  // Some clients learn from the response which checksum their parts must have.
  const algorithm = call.request.headers.get('x-amz-checksum-algorithm') ?? ''
  if (/^\w+$/.test(algorithm)) response.headers['x-amz-checksum-algorithm'] = algorithm
  return response
}

export async function uploadPart(call: Call): Promise<ApiResponse> {
  const part = partAddressOf(call)
  await checkPartExpiry(call)
  const { payload, receive } = uploadOf(call)
  const options = { sizeBytes: payload.sizeBytes, client: call.request.client }
  const etag = s3EtagOf(await bucketOf(call).uploads.putPart(part, receive, options))
  return { status: 200, headers: { ETag: etag, ...payload.verified } }
}

export async function listParts(call: Call): Promise<ApiResponse> {
  const { query, bucket } = call.target
  const upload = uploadAddressOf(call)
  const limit = pageSizeIn(query, 'max-parts')
  const marker = wholeNumberIn(query, 'part-number-marker') ?? 0
  const rest = await bucketOf(call).uploads.parts(upload, { after: marker, limit: limit + 1 })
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
  }
  const entries = page.map((part) =>
    element(
      'Part',
      fields({
        PartNumber: part.number,
        LastModified: xmlTime(part.modifiedAtMs),
        ETag: s3EtagOf(part),
        Size: part.sizeBytes,
      }),
    ),
  )
  return xmlResponse('ListPartsResult', fields(head), element('Initiator', ownerFields), owner, ...entries)
}

export async function abortMultipartUpload(call: Call): Promise<ApiResponse> {
  await bucketOf(call).uploads.abort(uploadAddressOf(call))
  return { status: 204, headers: {} }
}
