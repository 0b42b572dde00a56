// A bucket as the library presents it. Object attributes belong to S3: callers of the library can neither set nor see them.
import { normalKeyOf } from '@backpack/cluster-model'
import { refuseDemands } from '@backpack/protocol'
import type { Bucket, CoreBucket, ObjectAttributes } from './core/index.js'

const conditions = ['ifMatch', 'ifNoneMatch']

/** `call` runs an operation on the bucket that has the name at that time. */
export function libraryBucket(
  name: string,
  call: <Result>(operation: (bucket: CoreBucket) => Promise<Result>) => Promise<Result>,
): Bucket {
  const keyIn = (bucket: CoreBucket, photoName: string) => normalKeyOf(bucket.model(), photoName)
  return {
    name,
    put: (photoName, body, options) =>
      call((bucket) => bucket.put(keyIn(bucket, photoName), body, publicOptions(options, conditions))).then(
        withoutAttributes,
      ),
    get: async (photoName, options) => {
      refuseDemands(options)
      const open = await call((bucket) => bucket.open(keyIn(bucket, photoName), options))
      return open && { ...open, photo: withoutAttributes(open.photo) }
    },
    head: async (photoName) => {
      const photo = await call((bucket) => bucket.head(keyIn(bucket, photoName)))
      return photo && withoutAttributes(photo)
    },
    delete: (photoName, options) =>
      call((bucket) => bucket.delete(keyIn(bucket, photoName), publicOptions(options, conditions))),
    undelete: (photoName, options) => call((bucket) => bucket.undelete(keyIn(bucket, photoName), options)),
    deletedVersions: (photoName) => call((bucket) => bucket.deletedVersions(keyIn(bucket, photoName))),
    listTrash: (...args) => call((bucket) => bucket.listTrash(...args)),
    planRewind: (...args) => call((bucket) => bucket.planRewind(...args)),
    rewind: (...args) => call((bucket) => bucket.rewind(...args)),
    list: async (...args) => {
      const page = await call((bucket) => bucket.list(...args))
      return { ...page, photos: page.photos.map(withoutAttributes) }
    },
    uploads: {
      begin: (photoName, options) =>
        call((bucket) => bucket.uploads.begin(keyIn(bucket, photoName), publicOptions(options))),
      putPart: (part, body, options) =>
        call(({ uploads }) => uploads.putPart(part, body, publicOptions(options))).then(withoutAttributes),
      parts: async (...args) => (await call(({ uploads }) => uploads.parts(...args))).map(withoutAttributes),
      complete: (upload, parts, options) =>
        call(({ uploads }) => uploads.complete(upload, parts, publicOptions(options, conditions))).then(
          withoutAttributes,
        ),
      abort: (...args) => call(({ uploads }) => uploads.abort(...args)),
      list: (...args) => call(({ uploads }) => uploads.list(...args)),
    },
  }
}

function publicOptions<Options extends object>(
  options: Options | undefined,
  supported: readonly string[] = [],
): Options | undefined {
  refuseDemands(options, [...supported, 'checksumsOf'])
  return options && { ...options, attributes: undefined, comparesS3Etag: undefined, checksumsOf: undefined }
}

function withoutAttributes<Result extends { readonly attributes?: ObjectAttributes | undefined }>(
  result: Result,
): Result {
  const { attributes: _, ...rest } = result
  return rest as Result
}
