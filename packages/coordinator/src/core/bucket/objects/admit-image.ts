// Enforces the setting `acceptedImages`. Every object gets its name from writeObject(), which lets nothing through that was not admitted
// here. Tagging and undelete write no new bytes, and are not checked.
import { type AcceptedImages, formatSize } from '@backpack/cluster-model'
import { type BlobHeaders, ClusterError } from '@backpack/protocol'
import { isDeepStrictEqual } from 'node:util'
import type { UploadedImage } from '../../core-context.js'
import type { ImageFacts } from '../../image-options.js'
import type { ReceivedBody } from '../../receive/receive-upload.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import type { BucketWriteScope } from './bucket-scope.js'

/** What is known about an upload before its bytes arrive. */
interface Announcement {
  readonly sizeBytes?: number | undefined
  readonly headers?: BlobHeaders | undefined
}

export interface Admission {
  readonly image: ImageFacts
  /** The setting by which it was admitted. */
  readonly accepted: AcceptedImages
}

/** Throws BLOB_TOO_LARGE and IMAGE_UNSUPPORTED if no bytes could make this upload acceptable. */
export function checkAnnounced(scope: BucketWriteScope, { sizeBytes = 0, headers }: Announcement): void {
  const { name, acceptedImages: accepted } = bucketOf(scope)
  if (accepted === undefined) return
  if (sizeBytes > accepted.bytesMax) {
    const message = `Bucket ${name} accepts images of at most ${accepted.bytesMax} bytes (${formatSize(accepted.bytesMax)})`
    throw new ClusterError('BLOB_TOO_LARGE', message)
  }
  // A browser would decode the bytes, and get others than those that were checked.
  if ((headers?.['content-encoding'] ?? 'identity').toLowerCase() !== 'identity')
    throw new ClusterError(
      'IMAGE_UNSUPPORTED',
      `Bucket ${name} accepts only images without a Content-Encoding`,
    )
}

/** Undefined if the bucket accepts any file. Throws like checkAnnounced() and like an ImageInspector. */
export async function admitImage(
  scope: BucketWriteScope,
  {
    name,
    body,
    sizeBytes,
    headers,
    client,
  }: Pick<UploadedImage, 'name' | 'body' | 'sizeBytes' | 'client'> & Announcement,
): Promise<Admission | undefined> {
  const { name: bucketName, acceptedImages: accepted } = bucketOf(scope)
  if (accepted === undefined) return undefined
  checkAnnounced(scope, { sizeBytes, headers })
  const { requester } = scope
  const { inspector } = scope.context.images
  if (inspector === undefined) {
    const message = `Bucket ${bucketName} accepts only images, and this process cannot inspect them`
    throw new ClusterError('NOT_CONFIGURED', message)
  }
  return {
    image: await inspector({ name, body, sizeBytes, bucketName, accepted, client, requester }),
    accepted,
  }
}

/** Throws COORDINATOR_BUSY if the bucket has got another setting since the bytes were admitted. */
export function requireAdmitted(scope: BucketWriteScope, admission: Admission | undefined): void {
  const { name, acceptedImages: accepted } = bucketOf(scope)
  if (accepted !== undefined && !isDeepStrictEqual(accepted, admission?.accepted))
    throw new ClusterError(
      'COORDINATOR_BUSY',
      `The images that bucket ${name} accepts have changed: try again`,
    )
}

/** Returns the same body with its true type and its measurements. Throws like admitImage() and requireAdmitted(). */
export async function admitReceived(
  scope: BucketWriteScope,
  received: ReceivedBody,
  { name, headers, client }: Pick<Announcement, 'headers'> & Pick<UploadedImage, 'name' | 'client'>,
): Promise<ReceivedBody> {
  const { body, sizeBytes } = received
  const admission = await admitImage(scope, { name, body, sizeBytes, headers, client })
  requireAdmitted(scope, admission)
  return admission === undefined
    ? received
    : { ...received, contentType: admission.image.type, image: admission.image }
}
