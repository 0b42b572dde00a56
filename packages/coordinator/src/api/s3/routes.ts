// Maps a request's method and subresource to its operation, with the right that it needs.
import type { Right } from '../auth/bucket-rights.js'
import { ApiError } from '../common/api-error.js'
import type { ApiResponse } from '../common/messages.js'
import type { Target } from '../common/target.js'
import type { Call, Perform } from './call.js'
import {
  deleteBucketCors,
  getBucketCors,
  putBucketCors,
  createBucket,
  deleteBucket,
  listBuckets,
} from './operations/buckets.js'
import { completeMultipartUpload } from './operations/complete-upload.js'
import { copyObject, copySourceHeader, uploadPartCopy } from './operations/copy-object.js'
import { deleteObject, deleteObjects } from './operations/delete-objects.js'
import { getAcl, getBucketLocation, getBucketVersioning, headBucket } from './operations/fixed-responses.js'
import { getObject } from './operations/get-object.js'
import { listMultipartUploads, listObjects, listObjectVersions } from './operations/listings.js'
import { abortMultipartUpload, createMultipartUpload, listParts, uploadPart } from './operations/multipart.js'
import { getObjectAttributes } from './operations/object-attributes.js'
import { postObject } from './operations/post-object.js'
import { putObject } from './operations/put-object.js'

type Operation = (call: Call, perform: Perform) => ApiResponse | Promise<ApiResponse>
/** What an operation reads from the body of its request. An `upload` has no body if it is a copy. Any other body is refused. */
type Body = 'document' | 'form' | 'upload'
export type Route = readonly [operation: Operation, right?: Right | undefined, body?: Body]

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
  'PUT cors': [putBucketCors, 'manage', 'document'],
  POST: [postObject, undefined, 'form'],
  'POST delete': [deleteObjects, 'write', 'document'],
  DELETE: [deleteBucket, 'manage'],
  'DELETE cors': [deleteBucketCors, 'manage'],
})

const ofObject = routes({
  HEAD: [getObject, 'read'],
  GET: [getObject, 'read'],
  'GET acl': [getAcl, 'read'],
  'GET attributes': [getObjectAttributes, 'read'],
  'GET uploadId': [listParts, 'list'],
  PUT: [uploadOrCopy(putObject, copyObject), 'write', 'upload'],
  'PUT uploadId': [uploadOrCopy(uploadPart, uploadPartCopy), 'write', 'upload'],
  'POST uploads': [createMultipartUpload, 'write'],
  'POST uploadId': [completeMultipartUpload, 'write', 'document'],
  DELETE: [deleteObject, 'write'],
  'DELETE uploadId': [abortMultipartUpload, 'write'],
})

const words = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/))
/** S3 tells operations apart by a word in the query: the subresource. */
const objectSubresources = words(
  'acl attributes legal-hold renameObject restore retention select tagging torrent uploadId uploads',
)
const bucketSubresources =
  words(`abac accelerate acl analytics cors delete encryption intelligent-tiering inventory lifecycle location
  logging metadataConfiguration metadataTable metrics notification object-lock ownershipControls policy policyStatus publicAccessBlock
  replication requestPayment session tagging uploadId uploads versioning versions website`)

export function isSubresource(name: string): boolean {
  return objectSubresources.has(name) || bucketSubresources.has(name)
}

/** Whether the request is a GetObject or a HeadObject. Throws like routeOf(). */
export function isObjectRead(method: string, target: Target): boolean {
  return routeOf(method, target)[0] === getObject
}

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
  throw new ApiError('MethodNotAllowed', 'The specified method is not allowed against this resource.')
}

function uploadOrCopy(upload: Operation, copy: Operation): Operation {
  return (call, perform) => (call.request.headers.has(copySourceHeader) ? copy : upload)(call, perform)
}
