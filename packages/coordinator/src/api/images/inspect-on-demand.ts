// Lets every coordinator enforce what a bucket accepts, whether or not it serves images, and lets a command measure images.
import { lazily } from '@backpack/system'
import type { Closer } from '@backpack/cluster-model'
import type { ImageContext } from './open-images.js'
import { type Core, imageLimits, type ImageOptions } from '../../core/index.js'

/** No client waits for a command, so all the photos that it has in flight may wait for their turn. */
const commandLimits = {
  waitingMax: 1_024,
  clientWaitingMax: 1_024,
  uploadsWaitingMax: 1_024,
  waitMs: 3_600_000,
  shortWaitMs: 3_600_000,
}

/** Nothing is loaded, and `openImages` is not called, until an upload needs it. */
export function inspectOnDemand(core: Core, openImages: () => Promise<ImageContext>): void {
  const load = lazily(() => import('./inspect-upload.js'))
  core.variants.inspectUploads(async (upload) => {
    const [images, { inspectUpload }] = await Promise.all([openImages(), load()])
    return inspectUpload(images, upload)
  })
}

/** For a server. Nothing is loaded until a bucket with presets of its own gets an upload. */
export function watchBucketsOnDemand(core: Core, openImages: () => Promise<ImageContext>): void {
  const watcherFor = async (name = '') => {
    const [images, { watchBucket }] = await Promise.all([openImages(), import('./open-images.js')])
    return watchBucket(core, images, name)
  }
  const skip = (err: unknown) => void core.log.warn({ err }, 'the presets of a bucket were not generated')
  core.variants.watchUploads(
    {
      measures: true,
      describe: (upload) => watcherFor(upload.name).then((watcher) => watcher.describe(upload), skip),
      stored: (address, ...rest) =>
        void watcherFor(address.name).then((watcher) => watcher.stored(address, ...rest), skip),
    },
    'bucketWatcher',
  )
}

/** For a command, which has no image server. */
export function inspectWithOwnWorkers(core: Core, closers: Closer[]): void {
  let images: Promise<ImageContext> | undefined
  const open = async () => (await import('./open-images.js')).openImages(core, {}, closers)
  inspectOnDemand(core, () => (images ??= open()))
}

/** For a command. `recorded` has the limits of the server, whose version may know more of them. Throws INVALID_OPTIONS. */
export async function measureWithOwnWorkers(core: Core, recorded: object, closers: Closer[]): Promise<void> {
  const known = Object.entries(recorded).filter(([name]) => name in imageLimits)
  const limits = { ...Object.fromEntries(known), ...commandLimits }
  const { openImages, watchUploads } = await import('./open-images.js')
  const images = await openImages(core, { describe: true, limits }, closers)
  core.variants.watchUploads({ ...watchUploads(core, images), measuresFirst: true })
  inspectOnDemand(core, () => Promise.resolve(images))
}

/** For a start, before it changes anything. Throws INVALID_OPTIONS. */
export async function checkImages(options: ImageOptions): Promise<void> {
  await (await import('./open-images.js')).checkImageOptions(options)
}
