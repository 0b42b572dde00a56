// Decides whether an upload is an image that its bucket accepts. A signature is not enough: a worker must read the header, and
// decode the first frame to a thumbnail.
import { declaredFrames, type Header, sniff, sniffBytes } from '@backpack/images'
import { ClusterError, codeOf, messageOf } from '@backpack/protocol'
import { tooSlowError } from './failed-variants.js'
import type { ImageContext } from './open-images.js'
import { readOriginal } from './read-original.js'
import { photoOfUpload, priorityOfUpload } from './upload-priority.js'
import type { ImageFacts, UploadToInspect } from '../../core/index.js'

/** See ImageInspector. */
export function inspectUpload({ config, pool }: ImageContext, upload: UploadToInspect): Promise<ImageFacts> {
  const { body, sizeBytes, bucketName, accepted } = upload
  // The bucket's limits replace those for originals, so that every coordinator accepts the same files.
  const limits = {
    ...config.limits,
    originalBytesMax: accepted.bytesMax,
    originalPixelsMax: accepted.pixelsMax,
  }
  return pool.run(priorityOfUpload(upload), async (worker) => {
    const original = Buffer.isBuffer(body) ? body : await readOriginal(worker, await body(), sizeBytes)
    // Other files are refused before a decoder sees them.
    const startType = await sniff(original.subarray(0, sniffBytes))
    // The directories that make a TIFF a raw file may be anywhere.
    const apparentType = startType === 'image/tiff' ? await sniff(original) : startType
    // A HEIF file may name its codec only in the header.
    checkType(upload, apparentType === 'image/heif' ? 'image/heic' : apparentType)
    const job = { original, limits, refusesPreview: true }
    const explain = (error: unknown): never => {
      throw explained(tooSlowError(error) ?? error, bucketName)
    }
    const header = await worker.run({ ...job, output: 'header' }).catch(explain)
    checkType(upload, header.type)
    checkPixels(upload, { ...header, frames: Math.max(header.frames, declaredFrames(original, header.type)) })
    return worker.run({ ...job, output: 'facts', photo: photoOfUpload(upload, config) }).catch(explain)
  })
}

function checkType({ bucketName, accepted, sizeBytes }: UploadToInspect, type: string | undefined): void {
  if (type !== undefined && accepted.types.includes(type)) return
  const found = sizeBytes === 0 ? 'empty' : (type ?? 'not a known kind of image')
  const message = `Bucket ${bucketName} accepts only ${accepted.types.join(', ')}, and this file is ${found}`
  throw new ClusterError('IMAGE_UNSUPPORTED', message)
}

function checkPixels({ bucketName, accepted }: UploadToInspect, { width, height, frames }: Header): void {
  if (width * height * frames <= accepted.pixelsMax) return
  const found = `${frames > 1 ? `${frames} frames of ` : ''}${width}x${height}`
  const message = `Bucket ${bucketName} accepts images of at most ${accepted.pixelsMax} pixels, and this one has ${found}`
  throw new ClusterError('IMAGE_TOO_LARGE', message)
}

/** The messages of a worker are about variants. */
function explained(error: unknown, bucketName: string): unknown {
  const code = codeOf(error)
  if (code === undefined) return error
  const message = `Bucket ${bucketName} accepts only images that it can decode. ${messageOf(error)}`
  return new ClusterError(code, message, { cause: error })
}
