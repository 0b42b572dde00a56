// DeleteObject and DeleteObjects. Deleting a missing object succeeds, except with If-Match: of two clients that claim a key by deleting
// it, only one may win.
import { childrenOf, meaningOf, quoteEtag, type XmlElement } from '@backpack/protocol'
import { logFailure } from '@backpack/system'
import pMap from 'p-map'
import { apiStatuses, asApiError, ApiError } from '../../common/api-error.js'
import type { ApiResponse } from '../../common/messages.js'
import { normalTarget } from '../../common/normal-target.js'
import { documentOf } from '../body/payload.js'
import { allowedBucket, bucketOf, type Call } from '../call.js'
import { malformedXml, textOf, element, fields, xmlResponse } from '../xml.js'
import { checkVersionId, writeConditionsOf } from './conditions.js'

const objectsMax = 1_000
/** A thousand of the longest keys have more than 1 MiB. */
const documentBytesMax = 2 * 1024 * 1024
const deletedAtOnce = 16

type ObjectToDelete = ReturnType<typeof readObject>

export async function deleteObject(call: Call): Promise<ApiResponse> {
  if (call.request.headers.get('x-minio-force-delete') === 'true') await refuseFolder(call)
  await bucketOf(call).delete(call.target.key, writeConditionsOf(call))
  return { status: 204, headers: {} }
}

/** MinIO's forced delete also removes everything below the key. If nothing is there, it is an ordinary delete. */
async function refuseFolder(call: Call): Promise<void> {
  const { key } = call.target
  const isFolder = key.endsWith('/')
  // A move refuses complete listings, which must not stop the deletes of single objects.
  const { lines } = await bucketOf(call).listLines(
    { prefix: isFolder ? key : `${key}/`, after: key, limit: 1 },
    !isFolder,
  )
  if (lines.length > 0)
    throw new ApiError(
      'NotImplemented',
      'A forced delete of a folder is not implemented: list its objects, and delete those',
      { Header: 'x-minio-force-delete' },
    )
}

export async function deleteObjects(call: Call): Promise<ApiResponse> {
  const document = await documentOf(call, 'Delete', { bytesMax: documentBytesMax })
  const objects = childrenOf(document, 'Object').map(readObject)
  if (objects.length === 0 || objects.length > objectsMax)
    throw malformedXml(`it must name 1 to ${objectsMax} objects`)
  const isQuiet = textOf(document, 'Quiet')?.trim().toLowerCase() === 'true'
  let failure: unknown
  const deleteOne = async ({ key: sentKey, versionId, ifMatch, hasOtherCondition }: ObjectToDelete) => {
    let key = sentKey
    const named = () => fields({ Key: key, VersionId: versionId })
    try {
      const target = normalTarget(call.core.snapshot(), { ...call.target, key })
      key = target.key
      allowedBucket({ ...call, target, use: 'change' })
      checkVersionId(versionId)
      if (hasOtherCondition)
        throw new ApiError('NotImplemented', 'Only the ETag condition is implemented for deletes')
      await bucketOf(call).delete(key, { ifMatch, comparesS3Etag: true })
      call.logged?.write(204, key)
      return isQuiet ? '' : element('Deleted', named())
    } catch (thrown) {
      if (meaningOf(thrown).status >= 500) failure ??= thrown
      const { apiCode, message } = asApiError(thrown)
      call.logged?.write(apiStatuses[apiCode], key)
      return element('Error', named(), fields({ Code: apiCode, Message: message }))
    }
  }
  const results = await pMap(objects, deleteOne, { concurrency: deletedAtOnce })
  if (failure !== undefined)
    logFailure(call.core.log, failure, { bucket: call.target.bucket }, 'delete failed')
  return xmlResponse('DeleteResult', ...results)
}

function readObject(object: XmlElement) {
  const key = textOf(object, 'Key')
  if (key === undefined || key === '') throw malformedXml('each Object needs a Key')
  const etag = textOf(object, 'ETag')
  return {
    key,
    versionId: textOf(object, 'VersionId') || undefined,
    ifMatch: etag ? quoteEtag(etag) : undefined,
    hasOtherCondition: (textOf(object, 'Size') ?? textOf(object, 'LastModifiedTime')) !== undefined,
  }
}
