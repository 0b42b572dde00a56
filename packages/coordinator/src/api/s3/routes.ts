// Maps a request to its operation and the required permission. S3 tells operations apart by a word in the query: the subresource.
import type { Right } from '../auth/bucket-rights.js'
import { checkBucketConfiguration, pathStyleRequired, refuseBody } from './body/unexpected-body.js'
import { deleteBucketCors, getBucketCors, putBucketCors } from './operations/bucket-cors.js'
import { createBucket, deleteBucket, listBuckets } from './operations/buckets.js'
import type { Call } from './operations/call.js'
import { completeMultipartUpload } from './operations/complete-upload.js'
import { copyObject, copySourceHeader, uploadPartCopy } from './operations/copy-object.js'
import { deleteObject, deleteObjects } from './operations/delete-objects.js'
import { getAcl, getBucketLocation, getBucketVersioning, headBucket } from './operations/fixed-responses.js'
import { getObject } from './operations/get-object.js'
import { listMultipartUploads, listObjects, listObjectVersions } from './operations/listings.js'
import { abortMultipartUpload, createMultipartUpload, listParts, uploadPart } from './operations/multipart.js'
import { putObject } from './operations/put-object.js'
import type { ApiResponse, ApiRequest } from '../common/messages.js'
import { ApiError } from '../common/api-error.js'
import type { Target } from '../common/target.js'

type Operation = (call: Call) => ApiResponse | Promise<ApiResponse>
type Route = readonly [operation: Operation, right?: Right]

const routes = (table: Record<string, Route>): ReadonlyMap<string, Route> => new Map(Object.entries(table))

const ofService = routes({ GET: [listBuckets], HEAD: [listBuckets] })

const ofBucket = routes({
  HEAD: [headBucket, 'read'],
  GET: [listObjects, 'list'],
  'GET versions': [listObjectVersions, 'list'],
  'GET uploads': [listMultipartUploads, 'list'],
  'GET location': [getBucketLocation, 'read'],
  'GET versioning': [getBucketVersioning, 'read'],
  'GET acl': [getAcl, 'list'],
  'GET cors': [getBucketCors, 'list'],
  PUT: [createBucket],
  'PUT cors': [putBucketCors, 'manage'],
  'POST delete': [deleteObjects, 'write'],
  DELETE: [deleteBucket, 'manage'],
  'DELETE cors': [deleteBucketCors, 'manage'],
})

const putOrCopyObject = uploadOrCopy(putObject, copyObject)
const putOrCopyPart = uploadOrCopy(uploadPart, uploadPartCopy)

const ofObject = routes({
  HEAD: [getObject, 'read'],
  GET: [getObject, 'read'],
  'GET acl': [getAcl, 'read'],
  'GET uploadId': [listParts, 'list'],
  PUT: [putOrCopyObject, 'write'],
  'PUT uploadId': [putOrCopyPart, 'write'],
  'POST uploads': [createMultipartUpload, 'write'],
  'POST uploadId': [completeMultipartUpload, 'write'],
  DELETE: [deleteObject, 'write'],
  'DELETE uploadId': [abortMultipartUpload, 'write'],
})

function uploadOrCopy(upload: Operation, copy: Operation): Operation {
  return (call) => (call.request.headers.has(copySourceHeader) ? copy(call) : upload(call))
}

const uploads: ReadonlySet<Operation> = new Set([putOrCopyObject, putOrCopyPart])
const documentReaders: ReadonlySet<Operation> = new Set([
  putBucketCors,
  deleteObjects,
  completeMultipartUpload,
])
/** Some SDKs name the operation in the parameter `x-id`. */
const objectOperation = /^(?:Put|Get|Copy|Delete)Object$/

/** Throws InvalidRequest if a request for an object has no key, because its SDK has put the bucket into the host name. */
export function requirePathStyle({ headers }: ApiRequest, { key, query }: Target): void {
  if (key === '' && (headers.has(copySourceHeader) || objectOperation.test(query.get('x-id') ?? '')))
    throw pathStyleRequired()
}

/** Rejects with InvalidRequest if the operation would ignore the body of this request. */
export async function checkBody(operation: Operation, request: ApiRequest): Promise<void> {
  const isUpload = uploads.has(operation) && !request.headers.has(copySourceHeader)
  if (operation === createBucket) await checkBucketConfiguration(request)
  else if (!isUpload && !documentReaders.has(operation)) await refuseBody(request)
}

const words = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/))
const objectSubresources = words(
  'acl attributes legal-hold renameObject restore retention select tagging torrent uploadId uploads',
)
const bucketSubresources =
  words(`abac accelerate acl analytics cors delete encryption intelligent-tiering inventory lifecycle location
  logging metadataConfiguration metadataTable metrics notification object-lock ownershipControls policy policyStatus publicAccessBlock
  replication requestPayment session tagging uploadId uploads versioning versions website`)

/** Throws NotImplemented, MethodNotAllowed or InvalidArgument. */
export function routeOf(method: string, { bucket, key, query }: Target): Route {
  const isRead = method === 'GET' || method === 'HEAD'
  const subresources = key === '' ? bucketSubresources : objectSubresources
  let name = method
  for (const [word, value] of query) {
    // S3 gets new subresources. A write to an unknown one must not replace or delete the object itself.
    if (subresources.has(word) || (!isRead && value === '' && !/^(?:x-|partNumber$|versionId$)/i.test(word)))
      name += ` ${word}`
  }
  if (!isRead && query.has('partNumber') && !query.has('uploadId'))
    throw new ApiError('InvalidArgument', 'A partNumber needs an uploadId')
  const route = (bucket === '' ? ofService : key === '' ? ofBucket : ofObject).get(name)
  if (route !== undefined) return route
  if (name !== method)
    throw new ApiError('NotImplemented', `Backpack does not implement this operation: ${name}`)
  if (method === 'POST' && bucket !== '' && key === '')
    throw new ApiError('NotImplemented', 'Backpack takes no uploads by forms: use a signed link for PUT')
  throw new ApiError('MethodNotAllowed', 'The specified method is not allowed against this resource.')
}
