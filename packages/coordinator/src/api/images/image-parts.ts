import type { ImageConfig } from './config.js'
import type { SizeMaker } from './size-maker.js'
import type { WorkerPool } from './work/worker-pool.js'

/** What the image server and the uploads of one coordinator share. */
export interface ImageParts {
  readonly config: ImageConfig
  readonly pool: WorkerPool
  readonly maker: SizeMaker
}
