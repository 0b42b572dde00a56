import type { ImageConfig } from './config.js'
import type { VariantMaker } from './variant-maker.js'
import type { WorkerPool } from './work/worker-pool.js'

/** What the image server and the uploads of one coordinator share. */
export interface ImageContext {
  readonly config: ImageConfig
  readonly pool: WorkerPool
  readonly maker: VariantMaker
}
