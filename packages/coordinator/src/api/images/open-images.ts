// Assembles the image processing components. Only coordinators that process images import this folder, and only their child processes
// load sharp.
import type { Closer } from '@backpack/cluster-model'
import { watchUploads } from './at-upload.js'
import { readImageConfig } from './config.js'
import type { ImageContext } from './image-context.js'
import { VariantMaker } from './variant-maker.js'
import { WorkerPool } from './work/worker-pool.js'
import type { ImageOptions, Core } from '../../core/index.js'

/** Throws INVALID_OPTIONS. */
export async function openImages(
  core: Core,
  options: ImageOptions,
  closers: Closer[],
): Promise<ImageContext> {
  const config = await readImageConfig(options)
  const pool = new WorkerPool(config.limits)
  closers.push(() => pool.close())
  const images = { config, pool, maker: new VariantMaker(core, pool, config.limits) }
  if (config.describe || config.presets.length > 0) core.variants.watchUploads(watchUploads(core, images))
  return images
}
