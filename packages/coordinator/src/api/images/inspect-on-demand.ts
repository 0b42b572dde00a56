// Lets every coordinator enforce what a bucket accepts, whether or not it serves images.
import { lazily } from '@backpack/system'
import type { Closer } from '@backpack/cluster-model'
import type { ImageContext } from './open-images.js'
import type { Core } from '../../core/index.js'

/** Nothing is loaded, and `openImages` is not called, until an upload needs it. */
export function inspectOnDemand(core: Core, openImages: () => Promise<ImageContext>): void {
  const load = lazily(() => import('./inspect-upload.js'))
  core.variants.inspectUploads(async (upload) => {
    const [images, { inspectUpload }] = await Promise.all([openImages(), load()])
    return inspectUpload(images, upload)
  })
}

/** For a command, which has no image server. */
export function inspectWithOwnWorkers(core: Core, closers: Closer[]): void {
  let images: Promise<ImageContext> | undefined
  const open = async () => (await import('./open-images.js')).openImages(core, {}, closers)
  inspectOnDemand(core, () => (images ??= open()))
}
