// A small cluster with an image server, and images for it.
import { setBucketSettings } from '@backpack/cluster-model'
import { until } from '@backpack/test-cluster/until'
import { type BufferedResponse, send } from '@backpack/test-cluster/http-request'
import type { ClusterPlan } from '@backpack/test-cluster/small-cluster'
import { randomBytes } from 'node:crypto'
import sharp from 'sharp'
import { imageLimits, type ImageOptions } from '../../../src/core/image-options.js'
import { bucketCluster } from '../../core/bucket/bucket-cluster.js'

export const takesWebp = { Accept: 'image/webp,*/*' }
export const takesAvif = { Accept: 'image/avif,image/webp,image/apng,image/*,*/*;q=0.8' }

/** Takes minutes to render. */
export const slowDrawing = Buffer.from(
  `<svg xmlns="http://www.w3.org/2000/svg" width="2000" height="2000"><filter id="f"><feTurbulence baseFrequency=".1" numOctaves="9"/></filter>${'<rect width="2000" height="2000" filter="url(#f)"/>'.repeat(100)}</svg>`,
)

export async function smallImages(given: ImageOptions = {}, plan: ClusterPlan = {}) {
  const images = {
    ...given,
    limits: { workers: 1, workMs: 120_000, waitMs: 120_000, shortWaitMs: 120_000, ...given.limits },
  }
  const cluster = await bucketCluster({ nodesPerShard: [2], ...plan, options: { ...plan.options, images } })
  const listening = await cluster.coordinator.listenImages({ host: '127.0.0.1', port: 0 })
  const get = (target: string, headers: Record<string, string> = {}) =>
    send(listening.port, 'GET', target, { headers })
  const made = async () =>
    Number(/^backpack_images_made_total (\d+)/m.exec(String((await get('/-/metrics')).body))?.[1])
  return { ...cluster, images: listening, get, made }
}

/** With the default limits of `bucket accept`. */
export async function acceptOnly(
  { tree, coordinator }: Pick<Awaited<ReturnType<typeof smallImages>>, 'tree' | 'coordinator'>,
  type: string,
): Promise<void> {
  const { originalBytesMax: bytesMax, originalPixelsMax: pixelsMax } = imageLimits
  await setBucketSettings(tree, {
    name: 'photos',
    settings: { acceptedImages: { types: [type], bytesMax, pixelsMax } },
  })
  await until(
    () => coordinator.snapshot.buckets.get('photos')?.acceptedImages !== undefined,
    'the setting is known',
  )
}

export function jpegOf(width: number, height: number, background = 'teal'): Promise<Buffer> {
  return sharp({ create: { width, height, channels: 3, background } })
    .jpeg()
    .toBuffer()
}

/** `jpeg 400x300`, or the status and code of an error response. */
export async function shown(answering: BufferedResponse | Promise<BufferedResponse>): Promise<string> {
  const { status, headers, body } = await answering
  if (status !== 200) return `${status} ${/"code":"(\w+)"/.exec(String(body))?.[1]}`
  const { format, width, height } = await sharp(body).metadata()
  const name = format === 'heif' ? 'avif' : format
  if (headers['content-type'] !== `image/${name}`)
    throw new Error(`${name} came as ${headers['content-type']}`)
  return `${name} ${width}x${height}`
}

/** As large as a camera's file: 4 MB at 12 megapixels. */
export function noisyJpegOf(width: number, height: number): Promise<Buffer> {
  const raw = { width: width / 4, height: height / 4, channels: 3 } as const
  return sharp(randomBytes(raw.width * raw.height * 3), { raw })
    .resize(width, height)
    .jpeg()
    .toBuffer()
}
