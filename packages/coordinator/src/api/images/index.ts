// What the combined port needs of the image server. Little is loaded until the service is opened.
import type { ImageContext } from './open-images.js'
import type { ImageService } from './serve/image-service.js'
import type { Core } from '../../core/index.js'

export type { ImageContext, ImageService }
export { variantParameters } from './variant.js'

export async function openImageService(core: Core, images: ImageContext): Promise<ImageService> {
  const { ImageService } = await import('./serve/image-service.js')
  return new ImageService(core, images)
}
