// The operations on the lifecycle rules of a bucket, and the headers that tell what the rules will do.
import { msOfVersion } from '@backpack/protocol'
import type { ListedPhoto, UploadAddress } from '../../../core/index.js'
import { ApiError } from '../../common/api-error.js'
import type { ApiResponse, ResponseHeaders } from '../../common/messages.js'
import { documentOf } from '../body/payload.js'
import { allowedBucket, bucketOf, type Call } from '../call.js'
import { setSettings } from '../edit-bucket.js'
import { readLifecycle, writeLifecycle } from '../lifecycle-document.js'
import { xmlResponse } from '../xml.js'
import { maySeeTags } from './tagging.js'

const documentBytesMax = 512 * 1024
/** Amazon's default. It concerns only transitions, but clients compare it with what they have set. */
const transitionMinimum = { 'x-amz-transition-default-minimum-object-size': 'all_storage_classes_128K' }

export function getBucketLifecycle(call: Call): ApiResponse {
  const { name, lifecycle } = allowedBucket(call)
  if (lifecycle === undefined)
    throw new ApiError('NoSuchLifecycleConfiguration', 'The bucket has no lifecycle rules', {
      BucketName: name,
    })
  const response = xmlResponse('LifecycleConfiguration', writeLifecycle(lifecycle))
  Object.assign(response.headers, transitionMinimum)
  return response
}

export async function putBucketLifecycle(call: Call): Promise<ApiResponse> {
  const document = await documentOf(call, 'LifecycleConfiguration', { bytesMax: documentBytesMax })
  const lifecycle = readLifecycle(document)
  // No job aborts uploads: they expire by themselves, which must not be later than a rule demands.
  const uploadDays = call.core.limits.partUploadMs / 86_400_000
  if (lifecycle.some(({ abortAfterDays = uploadDays }) => abortAfterDays < uploadDays))
    throw new ApiError(
      'InvalidArgument',
      `Uploads expire after ${uploadDays} days here, and no rule can shorten that`,
    )
  await setSettings(call, { lifecycle })
  return { status: 200, headers: { ...transitionMinimum } }
}

export async function deleteBucketLifecycle(call: Call): Promise<ApiResponse> {
  await setSettings(call, { lifecycle: undefined })
  return { status: 204, headers: {} }
}

/** Adds `x-amz-expiration` if a rule will expire the object. It can reveal a tag, so it is for those who may see tags. */
export function addExpiration(headers: ResponseHeaders, call: Call, photo: ListedPhoto): ResponseHeaders {
  const expiration = bucketOf(call).expirationOf(photo)
  if (expiration === undefined || !maySeeTags(call)) return headers
  const date = new Date(expiration.atMs).toUTCString()
  headers['x-amz-expiration'] = `expiry-date="${date}", rule-id="${encodeId(expiration.ruleId)}"`
  return headers
}

/** If a rule aborts the upload, the date is that of the upload's own expiry, which always comes first. */
export function addAbortDate(response: ApiResponse, call: Call, upload: UploadAddress): ApiResponse {
  const ruleId = bucketOf(call).abortRuleOf(upload.name)
  if (ruleId === undefined) return response
  const expiresAtMs = msOfVersion(upload.uploadId) + call.core.limits.partUploadMs
  response.headers['x-amz-abort-date'] = new Date(expiresAtMs).toUTCString()
  response.headers['x-amz-abort-rule-id'] = encodeId(ruleId)
  return response
}

function encodeId(id: string): string {
  return encodeURIComponent(id.toWellFormed())
}
