// Maps a request's method and subresource to its operation, with the right that it needs.
import type { Right } from '../auth/bucket-rights.js'
import type { KeyUse } from '../auth/key-limits.js'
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
import {
  deletePublicAccessBlock,
  getBucketLocation,
  getBucketVersioning,
  getPublicAccessBlock,
  headBucket,
} from './operations/fixed-responses.js'
import { erase } from './operations/erase.js'
import { getObject } from './operations/get-object.js'
import { deleteBucketLifecycle, getBucketLifecycle, putBucketLifecycle } from './operations/lifecycle.js'
import { listMultipartUploads, listObjects, listObjectVersions } from './operations/listings.js'
import { abortMultipartUpload, createMultipartUpload, listParts, uploadPart } from './operations/multipart.js'
import { getObjectAttributes } from './operations/object-attributes.js'
import { postObject } from './operations/post-object.js'
import { putObject } from './operations/put-object.js'
import { scanBucket } from './operations/scan-bucket.js'
import {
  deleteBucketTagging,
  deleteObjectTagging,
  getBucketTagging,
  getObjectTagging,
  putBucketTagging,
  putObjectTagging,
} from './operations/tagging.js'
import {
  deleteBucketPolicy,
  getAcl,
  getBucketPolicy,
  getBucketPolicyStatus,
  putBucketAcl,
  putBucketPolicy,
  putObjectAcl,
} from './operations/public-access.js'

type Operation = (call: Call, perform: Perform) => ApiResponse | Promise<ApiResponse>
/** What an operation reads from the body of its request. An `upload` has no body if it is a copy. Any other body is refused. */
type Body = 'document' | 'form' | 'upload'
/** Without a `use`, a limited key is refused. */
export type Route = readonly [
  operation: Operation,
  right?: Right | undefined,
  body?: Body | undefined,
  use?: KeyUse,
]

/** A route that limited keys may use. */
function limited(use: KeyUse, [operation, right, body]: Route): Route {
  return [operation, right, body, use]
}

const routes = (table: Record<string, Route>): ReadonlyMap<string, Route> => new Map(Object.entries(table))

const ofService = routes({ GET: [listBuckets], HEAD: [listBuckets] })

const ofBucket = routes({
  HEAD: limited('visit', [headBucket, 'headBucket']),
  GET: limited('list', [listObjects, 'listObjects']),
  'GET versions': limited('list', [listObjectVersions, 'list']),
  'GET scan': limited('list', [scanBucket, 'scan']),
  'GET uploads': limited('list', [listMultipartUploads, 'list']),
  'GET location': limited('visit', [getBucketLocation, 'getLocation']),
  'GET versioning': limited('visit', [getBucketVersioning, 'read']),
  'GET acl': [getAcl, 'list'],
  'GET cors': [getBucketCors, 'list'],
  'GET policy': [getBucketPolicy, 'list'],
  'GET policyStatus': [getBucketPolicyStatus, 'list'],
  'GET publicAccessBlock': [getPublicAccessBlock, 'list'],
  PUT: [createBucket],
  'PUT acl': [putBucketAcl, 'manage', 'document'],
  'PUT policy': [putBucketPolicy, 'manage', 'document'],
  'PUT cors': [putBucketCors, 'manage', 'document'],
  POST: [postObject, undefined, 'form'],
  'POST delete': limited('change each', [deleteObjects, 'write', 'document']),
  DELETE: [deleteBucket, 'manage'],
  'DELETE policy': [deleteBucketPolicy, 'manage'],
  'DELETE publicAccessBlock': [deletePublicAccessBlock, 'manage'],
  'DELETE cors': [deleteBucketCors, 'manage'],
  'GET lifecycle': [getBucketLifecycle, 'list'],
  'PUT lifecycle': [putBucketLifecycle, 'manage', 'document'],
  'DELETE lifecycle': [deleteBucketLifecycle, 'manage'],
  'GET tagging': [getBucketTagging, 'list'],
  'PUT tagging': [putBucketTagging, 'manage', 'document'],
  'DELETE tagging': [deleteBucketTagging, 'manage'],
})

const putOrCopyObject = uploadOrCopy(putObject, copyObject)

/** They evaluate If-Match and If-None-Match. */
export const conditionalOperations: ReadonlySet<Operation> = new Set([
  getObject,
  getObjectAttributes,
  putOrCopyObject,
  completeMultipartUpload,
  deleteObject,
])

const ofObject = routes({
  HEAD: limited('read', [getObject, 'getObject']),
  GET: limited('read', [getObject, 'getObject']),
  'GET acl': limited('read', [getAcl, 'read']),
  'GET attributes': limited('read', [getObjectAttributes, 'read']),
  'GET uploadId': limited('read', [listParts, 'list']),
  PUT: limited('create', [putOrCopyObject, 'write', 'upload']),
  'PUT acl': limited('change', [putObjectAcl, 'write', 'document']),
  'PUT uploadId': limited('create', [uploadOrCopy(uploadPart, uploadPartCopy), 'write', 'upload']),
  'POST uploads': limited('create', [createMultipartUpload, 'write']),
  'POST uploadId': limited('create', [completeMultipartUpload, 'write', 'document']),
  'POST erase': limited('change', [erase, 'write']),
  DELETE: limited('change', [deleteObject, 'write']),
  'DELETE uploadId': limited('create', [abortMultipartUpload, 'write']),
  'GET tagging': limited('read', [getObjectTagging, 'list']),
  'PUT tagging': limited('change', [putObjectTagging, 'write', 'document']),
  'DELETE tagging': limited('change', [deleteObjectTagging, 'write']),
})

/** Such as `object PUT acl`. Tests compare their tables with it. */
export const routeNames = Object.entries({ service: ofService, bucket: ofBucket, object: ofObject }).flatMap(
  ([level, table]) => [...table.keys()].map((name) => `${level} ${name}`),
)

const words = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/))
/** S3 tells operations apart by a word in the query: the subresource. */
const objectSubresources = words(
  'acl attributes legal-hold renameObject restore retention select tagging torrent uploadId uploads',
)
const bucketSubresources =
  words(`abac accelerate acl analytics cors default-storage-class delete encryption events intelligent-tiering inventory lifecycle location
  logging metadataConfiguration metadataTable metrics notification object-lock ownershipControls policy policyStatus publicAccessBlock
  replication requestPayment scan session tagging uploadId uploads versioning versions website`)

/** Subresources only without a value: with one, third parties use such words in the addresses of photos. */
const bareSubresources = words('annotation part')

export function isSubresource(name: string): boolean {
  return objectSubresources.has(name) || bucketSubresources.has(name)
}

/** The first one, if the request has several. */
export function subresourceOf({ key, query }: Target): string | undefined {
  const subresources = key === '' ? bucketSubresources : objectSubresources
  return [...query.keys()].find((word) => subresources.has(word))
}

/** What to use in place of the features that are left out on purpose. */
const alternatives: readonly (readonly [subresources: ReadonlySet<string>, advice: string])[] = [
  [
    words('versioning'),
    'To recover deleted or overwritten objects, use the commands `trash list`, `rewind` and `undelete`',
  ],
  [
    words('object-lock retention legal-hold'),
    'Objects cannot be locked. Protect them with read-only keys, --keep-deleted and backups',
  ],
  [words('encryption'), 'Encrypt the disks of the stores, or encrypt in the client'],
  [
    words('abac ownershipControls publicAccessBlock'),
    'Access is granted by the command `key create`, a bucket policy or a canned ACL',
  ],
  [words('notification events'), 'The operator sets a webhook for events with the command `bucket notify`'],
  [
    words('replication'),
    'Every object is copied to all stores of its shard. For another site, use the command `export`',
  ],
  [words('analytics logging metrics'), 'Use the Prometheus metrics at /-/metrics, or --request-log'],
  [
    words('default-storage-class intelligent-tiering restore'),
    'There is one storage class, and every object can be read at once',
  ],
  [words('select'), 'Use GetObject, and filter in the client'],
  [words('renameObject'), 'Use CopyObject and DeleteObject'],
]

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
    const countsIfBare = isRead ? bareSubresources.has(word) : !/^(?:x-|partNumber$|versionId$)/i.test(word)
    if (subresources.has(word) || (value === '' && countsIfBare)) name += ` ${word}`
  }
  // Without this, it would be taken for ListBuckets.
  if (bucket === '' && query.get('x-id') === 'ListDirectoryBuckets')
    throw notImplemented('ListDirectoryBuckets')
  if (!isRead && query.has('partNumber') && !query.has('uploadId'))
    throw new ApiError('InvalidArgument', 'A partNumber needs an uploadId')
  const route = (bucket === '' ? ofService : key === '' ? ofBucket : ofObject).get(name)
  // The ids of the shards belong to no folder, and a key with a prefix needs them too.
  if (route?.[0] === scanBucket && query.get('scan') === 'shards') return limited('visit', route)
  if (route !== undefined) return route
  if (name !== method) throw notImplemented(name)
  throw new ApiError('MethodNotAllowed', 'The specified method is not allowed against this resource.')
}

/** `name` is the name of an operation, or the method and the subresources. */
function notImplemented(name: string): ApiError {
  const [, advice] = alternatives.find(([subresources]) => subresources.has(name.split(' ')[1] ?? '')) ?? []
  const message = `Backpack does not implement this operation: ${name}`
  return new ApiError('NotImplemented', advice === undefined ? message : `${message}. ${advice}`)
}

function uploadOrCopy(upload: Operation, copy: Operation): Operation {
  return (call, perform) => (call.request.headers.has(copySourceHeader) ? copy : upload)(call, perform)
}
