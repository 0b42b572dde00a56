// Lets every coordinator enforce what a bucket accepts, whether or not it serves images.
import type { ImageContext } from './open-images.js'
import type { Core } from '../../core/index.js'

/** Nothing is loaded, and `openImages` is not called, until an upload needs it. */
export function inspectOnDemand(core: Core, openImages: () => Promise<ImageContext>): void {
  core.variants.inspectUploads(async (upload) => {
    const [images, { inspectUpload }] = await Promise.all([openImages(), import('./inspect-upload.js')])
    return inspectUpload(images, upload)
  })
}
