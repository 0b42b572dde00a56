// Measures an image before it is stored, and generates its presets afterwards. Neither step ever fails an upload.
import { type BlobMetadata, headersToStore } from '@backpack/protocol'
import { readBytes } from '@backpack/store-client'
import type { ImageContext } from './image-context.js'
import {
  headersOfFacts,
  type ImageFacts,
  type Core,
  type UploadedImage,
  type UploadWatcher,
} from '../../core/index.js'

/** Many clients send no content type for an image, or a wrong one. But none sends one of these. */
const otherType = /^(?:video|audio|font)\/|^application\/(?:pdf|json|zip)\b/i

export function watchUploads(core: Core, { config, pool, maker }: ImageContext): UploadWatcher {
  const { limits, presets, describe } = config
  const mayBePicture = ({ sizeBytes, contentType = '' }: Pick<UploadedImage, 'sizeBytes' | 'contentType'>) =>
    sizeBytes > 0 && sizeBytes <= limits.originalBytesMax && !otherType.test(contentType)
  return {
    async describe(upload) {
      const { body, sizeBytes, details } = upload
      if (!describe || !mayBePicture(upload)) return undefined
      try {
        const image = (await pool.run({ isUrgent: true }, async (worker) => {
          const original = Buffer.isBuffer(body) ? body : await readBytes(await body(), sizeBytes)
          return worker.run({ original, size: undefined, limits })
        })) as ImageFacts
        return { image, details: withFacts(details, image) }
      } catch (err) {
        core.log.info({ err }, 'an upload was not measured')
        return undefined
      }
    },
    stored(address, image) {
      if (presets.length === 0 || (describe && image === undefined)) return
      core.variants.findOriginal(address).then(
        (original) => {
          // Nearly all browsers accept WebP. AVIF is generated on the first request for it.
          for (const variant of mayBePicture(original.photo) ? presets : [])
            maker.makeLater(original, variant.negotiates ? { ...variant, format: 'webp' } : variant)
        },
        (err: unknown) => core.log.info({ err, name: address.name }, 'no sizes were made ahead'),
      )
    },
  }
}

/** Throws HEADERS_INVALID if the photo has no room for more headers. */
function withFacts(details: BlobMetadata | undefined, image: ImageFacts): BlobMetadata {
  return {
    headers: headersToStore({ ...details?.headers, ...headersOfFacts(image) }),
    expiresAtMs: details?.expiresAtMs,
  }
}
