// A small cluster with an image server, and images for it.
import { type BufferedResponse, send } from '@backpack/test-cluster/http-request'
import type { ClusterPlan } from '@backpack/test-cluster/small-cluster'
import sharp from 'sharp'
import type { ImageOptions } from '../../src/core/image-options.js'
import { bucketCluster } from '../bucket/bucket-cluster.js'

export const takesWebp = { Accept: 'image/webp,*/*' }
export const takesAvif = { Accept: 'image/avif,image/webp,image/apng,image/*,*/*;q=0.8' }

export async function smallImages(given: ImageOptions = {}, plan: ClusterPlan = {}) {
  const images = { ...given, limits: { workers: 1, workMs: 120_000, waitMs: 120_000, ...given.limits } }
  const cluster = await bucketCluster({ nodesPerShard: [2], ...plan, options: { ...plan.options, images } })
  const listening = await cluster.coordinator.listenImages({ host: '127.0.0.1', port: 0 })
  const get = (target: string, headers: Record<string, string> = {}) =>
    send(listening.port, 'GET', target, { headers })
  const made = async () =>
    Number(/^backpack_images_made_total (\d+)/m.exec(String((await get('/-/metrics')).body))?.[1])
  return { ...cluster, images: listening, get, made }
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
