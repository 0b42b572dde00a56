// What the combined port needs of the image server. Little is loaded until the service is opened.
import type { ImageContext } from './open-images.js'
import type { ImageService } from './serve/image-service.js'
import type { Core } from '../../core/index.js'

export type { ImageContext, ImageService }
export { isImageParameter } from '../common/image-parameters.js'

/** `strict` applies unless the configuration has that key. */
export async function openImageService(
  core: Core,
  images: ImageContext,
  { strict }: { readonly strict: boolean },
): Promise<ImageService> {
  const { ImageService } = await import('./serve/image-service.js')
  return new ImageService(core, {
    ...images,
    config: { ...images.config, strict: images.config.strict ?? strict },
  })
}
