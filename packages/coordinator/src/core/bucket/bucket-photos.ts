// Leads from each method of a bucket to the code that does the work. It is a class because every S3 request makes one.
import type { CoreContext } from '../core-context.js'
import { bucketOf, type BucketScope, storedNameOf } from './bucket-scope.js'
import type {
  BodyOptions,
  PageOptions,
  PartUploads,
  PhotoOptions,
  PhotoRange,
  UploadAddress,
  WriteConditions,
} from './bucket.js'
import { listPhotos } from './list-names.js'
import { putInParts } from './put-in-parts.js'
import { getPhoto, headPhoto } from './read-photo.js'
import { removeIfEmpty } from './remove-bucket.js'
import { deletedVersionsOf, undeletePhoto } from './undelete-photo.js'
import { completeUpload, listParts, putPart } from './upload-parts.js'
import { beginUpload, closeUpload, listUploads, readUploadOptions, uploadUnknown } from './upload-records.js'
import type { BucketBody } from './write-needle.js'
import { deletePhoto, metadataOfPhoto, putPhoto } from './write-photo.js'

export class BucketPhotos {
  readonly name: string
  readonly #scope: BucketScope

  constructor(context: CoreContext, name: string) {
    this.name = name
    this.#scope = { context, bucketName: name }
  }

  get uploads(): PartUploads<BucketBody> {
    const scope = this.#scope
    return {
      begin: (name, options = {}) => beginUpload(scope, name, options),
      putPart: (part, body, options) => putPart(scope, part, { ...options, body }),
      parts: (upload, options) => listParts(scope, upload, options),
      complete: (upload, wanted, options) => completeUpload(scope, upload, { ...options, wanted }),
      abort: (upload) => closeUpload(scope, upload),
      list: (options = {}) => listUploads(scope, options),
    }
  }

  model() {
    return bucketOf(this.#scope)
  }

  storedName(name: string) {
    return storedNameOf(this.#scope, name)
  }

  async put(name: string, body: BucketBody, options: PhotoOptions & BodyOptions & WriteConditions = {}) {
    const { contentType, sizeBytes, client } = options
    if (typeof body !== 'function' && (sizeBytes ?? 0) > this.#scope.context.limits.blobBytesMax)
      return putInParts(this.#scope, { name, body }, options)
    const details = metadataOfPhoto(options)
    return putPhoto(this.#scope, { name, body, contentType, details, sizeBytes, client }, options)
  }

  open(name: string, options?: { readonly range?: PhotoRange | undefined }) {
    return getPhoto(this.#scope, name, options?.range)
  }

  head(name: string) {
    return headPhoto(this.#scope, name)
  }

  delete(name: string, options: WriteConditions = {}) {
    return deletePhoto(this.#scope, name, options)
  }

  undelete(name: string, options?: { readonly version?: string | undefined }) {
    return undeletePhoto(this.#scope, name, options?.version)
  }

  deletedVersions(name: string) {
    return deletedVersionsOf(this.#scope, name)
  }

  list(options: PageOptions = {}) {
    return listPhotos(this.#scope, options)
  }

  async uploadOptions(upload: UploadAddress) {
    const options = await readUploadOptions(this.#scope, upload)
    if (options === undefined) throw uploadUnknown()
    return options
  }

  remove() {
    return removeIfEmpty(this.#scope)
  }
}
