// Stores a body that is too large for one needle as a multipart upload.
import { ClusterError } from '@backpack/protocol'
import type { BucketWriteScope } from '../objects/bucket-scope.js'
import type {
  BodyOptions,
  InternalOptions,
  ListedPhoto,
  PhotoBody,
  PhotoOptions,
  UploadedPart,
  WriteConditions,
} from '../objects/bucket.js'
import { completeUpload, partsMax, putPart } from './upload-parts.js'
import { abortUpload, beginUpload } from './upload-records.js'

export async function putInParts(
  scope: BucketWriteScope,
  { name, body }: { readonly name: string; readonly body: PhotoBody },
  {
    sizeBytes = 0,
    client,
    ifMatch,
    ifNoneMatch,
    comparesS3Etag,
    checksumsOf,
    ...options
  }: PhotoOptions & BodyOptions & WriteConditions & InternalOptions,
): Promise<ListedPhoto> {
  const { blobBytesMax } = scope.context.limits
  if (sizeBytes > partsMax * blobBytesMax)
    throw new ClusterError('BLOB_TOO_LARGE', `A photo must not exceed ${partsMax * blobBytesMax} bytes`)
  const upload = await beginUpload(scope, name, options, sizeBytes)
  const chunks = cutAt(body instanceof Uint8Array ? [body] : body, blobBytesMax)
  try {
    const wanted: UploadedPart[] = []
    for (let leftBytes = sizeBytes; leftBytes > 0; leftBytes -= blobBytesMax) {
      const partBytes = Math.min(leftBytes, blobBytesMax)
      const part = { body: take(chunks, partBytes), sizeBytes: partBytes, client }
      wanted.push(await putPart(scope, { ...upload, number: wanted.length + 1 }, part))
    }
    if ((await chunks.next()).done !== true)
      throw new ClusterError('LENGTH_MISMATCH', `${sizeBytes} bytes were declared, but more were received`)
    return await completeUpload(scope, upload, { wanted, ifMatch, ifNoneMatch, comparesS3Etag, checksumsOf })
  } catch (error) {
    await Promise.allSettled([chunks.return(), abortUpload(scope, upload)])
    throw error
  }
}

/** The same bytes, in chunks that never cross a multiple of `partBytes`. */
async function* cutAt(
  source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  partBytes: number,
): AsyncGenerator<Uint8Array, void, undefined> {
  let offset = 0
  for await (const chunk of source) {
    for (let at = 0; at < chunk.length; ) {
      const piece = chunk.subarray(at, at + partBytes - (offset % partBytes))
      at += piece.length
      offset += piece.length
      yield piece
    }
  }
}

async function* take(chunks: AsyncIterator<Uint8Array, void>, sizeBytes: number) {
  for (let takenBytes = 0; takenBytes < sizeBytes; ) {
    const next = await chunks.next()
    if (next.done === true) return
    takenBytes += next.value.length
    yield next.value
  }
}
