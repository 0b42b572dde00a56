// Assembles the methods of a bucket, for the library and for the S3 listener.
import type { CoreContext } from '../core-context.js'
import type { Bucket } from './bucket.js'
import { listPhotos } from './list-names.js'
import { putInParts } from './put-in-parts.js'
import { getPhoto, headPhoto } from './read-photo.js'
import { deletedVersionsOf, undeletePhoto } from './undelete-photo.js'
import { completeUpload, listParts, putPart } from './upload-parts.js'
import { beginUpload, closeUpload, listUploads } from './upload-records.js'
import type { BucketBody } from './write-needle.js'
import { deletePhoto, metadataOfPhoto, putPhoto } from './write-photo.js'

/** Every call goes through it. */
type Run = <Result>(call: () => Promise<Result>) => Promise<Result>

/** Sends no request. If there is no such bucket, its calls throw. */
export function openBucket(
  context: CoreContext,
  bucketName: string,
  run: Run = (call) => call(),
): Bucket<BucketBody> {
  const scope = { context, bucketName }
  return {
    name: bucketName,
    put: (name, body, options = {}) =>
      run(async () => {
        const { contentType, sizeBytes, client } = options
        if (typeof body !== 'function' && (sizeBytes ?? 0) > context.limits.blobBytesMax)
          return putInParts(scope, { name, body }, options)
        const details = metadataOfPhoto(options)
        return putPhoto(scope, { name, body, contentType, details, sizeBytes, client }, options)
      }),
    get: (name, options) => run(() => getPhoto(scope, name, options?.range)),
    head: (name) => run(() => headPhoto(scope, name)),
    delete: (name, options = {}) => run(() => deletePhoto(scope, name, options)),
    undelete: (name, options) => run(() => undeletePhoto(scope, name, options?.version)),
    deletedVersions: (name) => run(() => deletedVersionsOf(scope, name)),
    list: (options = {}) => run(() => listPhotos(scope, options)),
    uploads: {
      begin: (name, options = {}) => run(() => beginUpload(scope, name, options)),
      putPart: (part, body, options) => run(() => putPart(scope, part, { ...options, body })),
      parts: (upload, options) => run(() => listParts(scope, upload, options)),
      complete: (upload, wanted, options) => run(() => completeUpload(scope, upload, { ...options, wanted })),
      abort: (upload) => run(() => closeUpload(scope, upload)),
      list: (options = {}) => run(() => listUploads(scope, options)),
    },
  }
}
