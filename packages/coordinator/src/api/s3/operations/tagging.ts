// The operations on the tags of objects and buckets.
import { bucketTagsMax, sortedTags, type Tags } from '@backpack/protocol'
import type { CoreBucket } from '../../../core/index.js'
import { mayUse } from '../../auth/bucket-rights.js'
import { ApiError, noSuchKey } from '../../common/api-error.js'
import type { ApiResponse } from '../../common/messages.js'
import { documentOf } from '../body/payload.js'
import { allowedBucket, bucketOf, type Call } from '../call.js'
import { setSettings } from '../edit-bucket.js'
import { tagsInDocument, writeTags } from '../tags.js'
import { element, xmlResponse } from '../xml.js'

/** Enough for the most tags, even if every character is a numeric reference. */
const documentBytesMax = 256 * 1024

/** Clients who may list a bucket may see its tags. The readers of a public bucket or folder may not. */
export function maySeeTags({ core, signature, target }: Call, object = target): boolean {
  const bucket = core.snapshot().buckets.get(object.bucket)
  if (bucket === undefined) return false
  return mayUse(bucket, signature, { right: 'list', use: 'read', subject: object.key })
}

export async function getObjectTagging(call: Call): Promise<ApiResponse> {
  const { key } = call.target
  const photo = await bucketOf(call).head(key)
  if (photo === undefined) throw noSuchKey(key)
  return taggingResponse(photo.attributes?.tags)
}

export async function putObjectTagging(call: Call): Promise<ApiResponse> {
  const document = await documentOf(call, 'Tagging', { bytesMax: documentBytesMax })
  await retag(call, { tags: tagsInDocument(document) })
  return { status: 200, headers: {} }
}

export async function deleteObjectTagging(call: Call): Promise<ApiResponse> {
  await retag(call, { tags: undefined })
  return { status: 204, headers: {} }
}

export function getBucketTagging(call: Call): ApiResponse {
  const { name, tags } = allowedBucket(call)
  if (tags === undefined) throw new ApiError('NoSuchTagSet', 'The bucket has no tags', { BucketName: name })
  return taggingResponse(Object.fromEntries(tags.map(({ key, value }) => [key, value])))
}

export async function putBucketTagging(call: Call): Promise<ApiResponse> {
  const document = await documentOf(call, 'Tagging', { bytesMax: documentBytesMax })
  const tags = tagsInDocument(document, bucketTagsMax)
  await setSettings(call, { tags: tags && sortedTags(tags).map(([key, value]) => ({ key, value })) })
  // minio-js takes any status but 200 for an error.
  const isMinioJs = call.request.headers.get('user-agent')?.includes('minio-js/') === true
  return { status: isMinioJs ? 200 : 204, headers: {} }
}

export async function deleteBucketTagging(call: Call): Promise<ApiResponse> {
  await setSettings(call, { tags: undefined })
  return { status: 204, headers: {} }
}

export async function retag(call: Call, changes: Parameters<CoreBucket['retag']>[1]): Promise<void> {
  const { key } = call.target
  if (!(await bucketOf(call).retag(key, changes, { client: call.request.client }))) throw noSuchKey(key)
}

function taggingResponse(tags: Tags | undefined): ApiResponse {
  return xmlResponse('Tagging', element('TagSet', writeTags(tags)))
}
