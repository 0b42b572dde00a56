// Stores a body that is too large for one needle as a multipart upload. Its sender knows of no parts, so its ETag is the MD5 of all bytes.
import { ClusterError } from '@backpack/protocol'
import { createHash, type Hash } from 'node:crypto'
import { bucketOf } from '../../consistency/current-bucket.js'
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
import { completeUpload, type FetchedOptions, partsMax, putPart } from './upload-parts.js'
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
    overwriteRefusal,
    checksumsOf,
    fetched,
    ...options
  }: PhotoOptions & BodyOptions & WriteConditions & InternalOptions & FetchedOptions,
): Promise<ListedPhoto> {
  const { blobBytesMax } = scope.context.limits
  if (sizeBytes > partsMax * blobBytesMax)
    throw new ClusterError('BLOB_TOO_LARGE', `A photo must not exceed ${partsMax * blobBytesMax} bytes`)
  const bucket = bucketOf(scope)
  // The parts of an upload that cannot fit would only block other uploads.
  if (bucket.quotaBytes !== undefined && fetched === undefined)
    (await scope.context.quotas.claim(bucket, { sizeBytes })).end('failed')
  const upload = await beginUpload(scope, name, options, sizeBytes)
  const chunks = cutAt(body instanceof Uint8Array ? [body] : body, blobBytesMax)
  const needsMd5 = bucket.etags === 'md5' && options.attributes?.etag === undefined
  const md5 = needsMd5 ? createHash('md5') : undefined
  try {
    const wanted: UploadedPart[] = []
    for (let leftBytes = sizeBytes; leftBytes > 0; leftBytes -= blobBytesMax) {
      const partBytes = Math.min(leftBytes, blobBytesMax)
      const part = { body: take(chunks, partBytes, md5), sizeBytes: partBytes, client, getsEtag: false }
      wanted.push(
        await putPart(
          scope,
          { ...upload, number: wanted.length + 1 },
          { ...part, isFetched: fetched !== undefined },
        ),
      )
    }
    if ((await chunks.next()).done !== true)
      throw new ClusterError('LENGTH_MISMATCH', `${sizeBytes} bytes were declared, but more were received`)
    const attributes = md5 && { etag: md5.digest('hex') }
    const conditions = { ifMatch, ifNoneMatch, comparesS3Etag, overwriteRefusal }
    return await completeUpload(scope, upload, {
      wanted,
      attributes,
      checksumsOf,
      fetched,
      client,
      ...conditions,
    })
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
    for (let at = 0; at < chunk.length;) {
      const piece = chunk.subarray(at, at + partBytes - (offset % partBytes))
      at += piece.length
      offset += piece.length
      yield piece
    }
  }
}

async function* take(chunks: AsyncIterator<Uint8Array, void>, sizeBytes: number, md5: Hash | undefined) {
  for (let takenBytes = 0; takenBytes < sizeBytes;) {
    const next = await chunks.next()
    if (next.done === true) return
    takenBytes += next.value.length
    md5?.update(next.value)
    yield next.value
  }
}
