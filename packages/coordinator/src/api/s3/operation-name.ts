// The name that S3 gives to the operation of a request, also if Backpack refuses it. Pure.
import type { RequestHead } from '../common/fast-path.js'
import type { Target } from '../common/target.js'
import { copySourceHeader } from './operations/copy-object.js'
import { subresourceOf } from './routes.js'

/** The other names consist of the method, the resource and the subresource, such as PutObjectTagging. */
const irregularNames: ReadonlyMap<string, string> = new Map(
  Object.entries({
    GetService: 'ListBuckets',
    GetBucket: 'ListObjects',
    GetBucketVersions: 'ListObjectVersions',
    GetBucketUploads: 'ListMultipartUploads',
    GetBucketScan: 'ScanBucket',
    PutBucket: 'CreateBucket',
    PostBucket: 'PostObject',
    PostBucketDelete: 'DeleteObjects',
    PostObjectUploads: 'CreateMultipartUpload',
    GetObjectUploadId: 'ListParts',
    PutObjectUploadId: 'UploadPart',
    PostObjectUploadId: 'CompleteMultipartUpload',
    DeleteObjectUploadId: 'AbortMultipartUpload',
  }),
)

export function operationNameOf({ method, headers }: RequestHead, target: Target): string {
  const resource = target.bucket === '' ? 'Service' : target.key === '' ? 'Bucket' : 'Object'
  const regular = capitalise(method.toLowerCase()) + resource + capitalise(subresourceOf(target) ?? '')
  const name = irregularNames.get(regular) ?? regular
  if (!headers.has(copySourceHeader)) return name
  return name === 'PutObject' ? 'CopyObject' : name === 'UploadPart' ? 'UploadPartCopy' : name
}

function capitalise(word: string): string {
  return word.charAt(0).toUpperCase() + word.slice(1)
}
