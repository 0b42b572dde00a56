// Assembles the image processing components. Only coordinators that process images load this file, and only their child processes
// load sharp.
import { bucketOfName, type Closer } from '@backpack/cluster-model'
import { WorkerPool } from '@backpack/images'
import { findBuiltFile } from '@backpack/system'
import { readImageConfig, type ImageConfig } from './config.js'
import { configError } from '../common/config-text.js'
import { unusableMarks } from './marks.js'
import { parseVariantText } from './parse-variant.js'
import { asPregenerated, otherType } from './pregenerated.js'
import { readOriginal } from './read-original.js'
import { VariantMaker } from './variant-maker.js'
import { photoOfUpload, priorityOfUpload } from './upload-priority.js'
import { WaitingRequests } from './waiting-requests.js'
import {
  type ImageOptions,
  type Core,
  headersOfFacts,
  type ImageFacts,
  type UploadedImage,
  type UploadWatcher,
} from '../../core/index.js'
import { type BlobMetadata, ClusterError, headersToStore } from '@backpack/protocol'

export type ImagePool = Pick<WorkerPool, 'run' | 'schedule' | 'close' | 'counts' | 'waiting'>

/** What the image server and the uploads of one coordinator share. */
export interface ImageContext {
  readonly config: ImageConfig
  readonly pool: ImagePool
  readonly maker: VariantMaker
  readonly waiting: WaitingRequests
}

/** Without `given`, it has image processes of its own. Throws INVALID_OPTIONS. */
export async function openImages(
  core: Core,
  options: ImageOptions,
  closers: Closer[],
  given?: ImagePool,
): Promise<ImageContext> {
  const config = await readImageConfig(options)
  for (const warning of config.warnings) core.log.warn({ file: options.configFile }, warning)
  core.served.restrictsVariants = config.widths !== undefined
  core.served.marks = [...config.marks.keys()]
  const pool = given ?? new WorkerPool(config.limits, findChildProgram)
  closers.push(() => pool.close())
  await checkMarks(pool, config, options.configFile)
  const waiting = new WaitingRequests(core)
  const images = { config, pool, waiting, maker: new VariantMaker(core, pool, config.limits, waiting) }
  if (config.describe || config.presets.length > 0) core.variants.watchUploads(watchUploads(core, images))
  return images
}

/** Throws what openImages() would, but needs no cluster. */
export async function checkImageOptions(options: ImageOptions): Promise<void> {
  const config = await readImageConfig(options)
  if (config.marks.size === 0) return
  const pool = new WorkerPool(config.limits, findChildProgram)
  await checkMarks(pool, config, options.configFile).finally(() => pool.close())
}

async function checkMarks(pool: ImagePool, config: ImageConfig, file: string | undefined): Promise<void> {
  const problems = await unusableMarks(pool, config)
  if (problems.length > 0) throw configError(problems, { file })
}

/** tsup.config.ts builds it. Throws NOT_CONFIGURED. */
function findChildProgram(): string {
  const file = findBuiltFile('image-child.js', import.meta.url)
  if (file !== undefined) return file
  throw new ClusterError(
    'NOT_CONFIGURED',
    'Resizing requires image-child.js: do not bundle @backpack/coordinator',
  )
}

/** With the presets of the bucket that has this stored name. Throws SIZE_INVALID. */
export function watchBucket(core: Core, images: ImageContext, name: string): UploadWatcher {
  const presets = (bucketOfName(core.snapshot(), name)?.presets ?? []).map(parseVariantText)
  return watchUploads(core, {
    ...images,
    config: { ...images.config, presets, describe: presets.length > 0 || images.config.describe },
  })
}

/** Measures an image before it is stored, and generates its presets afterwards. Neither step ever fails an upload. */
export function watchUploads(core: Core, { config, pool, maker }: ImageContext): UploadWatcher {
  const { limits, presets, describe } = config
  const mayBePicture = ({ sizeBytes, contentType = '' }: Pick<UploadedImage, 'sizeBytes' | 'contentType'>) =>
    sizeBytes > 0 && sizeBytes <= limits.originalBytesMax && !otherType.test(contentType)
  return {
    measures: describe,
    async describe(upload) {
      const { body, sizeBytes, metadata } = upload
      // A video is measured only if its bucket has inspected it anyway.
      if (!describe || (upload.image === undefined && !mayBePicture(upload))) return undefined
      try {
        const image =
          upload.image ??
          (await pool.run(priorityOfUpload(upload), async (worker) => {
            const original = Buffer.isBuffer(body)
              ? body
              : await readOriginal(worker, await body(), sizeBytes)
            return worker.run({ original, output: 'facts', limits, photo: photoOfUpload(upload, config) })
          }))
        return { image, metadata: withFacts(metadata, image) }
      } catch (err) {
        core.log.info({ err }, 'the dimensions of an upload were not measured')
        return undefined
      }
    },
    stored(address, image, client = '') {
      if (presets.length === 0 || (describe && image === undefined)) return
      core.variants
        .findOriginal(address)
        .then((original) => {
          const required = bucketOfName(core.snapshot(), address.name)?.requiredMark
          for (const preset of image !== undefined || mayBePicture(original.photo) ? presets : [])
            maker.makeLater(original, asPregenerated(config, preset, required), client)
        })
        .catch((err: unknown) => core.log.info({ err, name: address.name }, 'variants were not pregenerated'))
    },
  }
}

/** Throws HEADERS_INVALID if the photo has no room for more headers. */
function withFacts(metadata: BlobMetadata | undefined, image: ImageFacts): BlobMetadata {
  return {
    headers: headersToStore({ ...metadata?.headers, ...headersOfFacts(image) }),
    expiresAtMs: metadata?.expiresAtMs,
  }
}
