// The pixels of a watermark at any size. A process decodes each file once, and keeps it at a few sizes, each half of the one before.
// So the cost of a variant does not depend on the size of the logo, and its bytes do not depend on earlier jobs.
import { ClusterError } from '@backpack/protocol'
import type { Sharp } from 'sharp'
import { openSource } from '../decode/open-source.js'
import { fromPixels } from '../decode/pixels.js'
import type { Limits } from '../limits.js'
import type { Mark } from '../variant.js'
import type { Box } from './plan-geometry.js'

/** RGBA. */
export interface Layer extends Box {
  readonly data: Buffer
}

interface DecodedMark {
  /** The size that the file states. */
  readonly natural: Box
  /** The largest first. */
  readonly levels: readonly [Layer, ...Layer[]]
  /** Whether the file has more detail than the largest level. */
  readonly isReduced: boolean
}

export const channels = 4
const largestSideMax = 2_048
const smallestSideMax = 400
/** Resizing would blur a level of almost the right size. */
const oversampling = 1.5
/** The share of a process's memory limit that decoded marks may take. The last one stays in any case. */
const keptMemoryRatio = 1 / 8

/** By digest, the least recently used first. */
const kept = new Map<string, DecodedMark>()

/** At the mark's size and opacity. Throws like a decoder, and IMAGE_FAILED with the detail `isBlankMark` if the mark draws nothing. */
export async function markPixels(mark: Mark, picture: Box, limits: Limits): Promise<Layer> {
  const decoded = kept.get(mark.digest) ?? (await decodeMark(mark, limits))
  keep(mark.digest, decoded, limits)
  const { natural, levels, isReduced } = decoded
  const scale = mark.size * Math.min(picture.width / natural.width, picture.height / natural.height)
  const box = scaled(natural, scale)
  const level = levels.findLast((each) => sideOf(each) >= sideOf(box) * oversampling) ?? levels[0]
  await using source =
    isReduced && sideOf(box) > sideOf(level) ? await openSource(mark.image, limits) : undefined
  const image = (await source?.decode({ animated: false, scale })) ?? imageOf(level)
  const layer = await resized(image, box)
  const { data } = layer
  for (let at = channels - 1; at < data.length; at += channels)
    data[at] = Math.round((data[at] as number) * mark.opacity)
  return layer
}

async function decodeMark({ image, opacity }: Mark, limits: Limits): Promise<DecodedMark> {
  await using source = await openSource(image, limits)
  const natural = source.header
  const isVector = natural.type === 'image/svg+xml'
  const fitting = Math.min(largestSideMax, Math.floor(Math.sqrt(limits.madePixelsMax))) / sideOf(natural)
  const isReduced = isVector || fitting < 1
  const scale = isReduced ? fitting : 1
  let level = await resized(await source.decode({ animated: false, scale }), scaled(natural, scale))
  const levels: [Layer, ...Layer[]] = [level]
  while (sideOf(level) > smallestSideMax) {
    level = await resized(imageOf(level), scaled(level, 0.5))
    levels.push(level)
  }
  if (level.data.some((value, at) => at % channels === channels - 1 && Math.round(value * opacity) > 0))
    return { natural, levels, isReduced }
  const advice = isVector
    ? 'an SVG cannot load other files, and its text needs installed fonts. Embed its images, or use a PNG'
    : 'use an image that is less transparent'
  throw new ClusterError('IMAGE_FAILED', `The watermark draws nothing: ${advice}`, { isBlankMark: true })
}

function keep(digest: string, decoded: DecodedMark, { memoryBytesMax }: Limits): void {
  kept.delete(digest)
  kept.set(digest, decoded)
  let sizeBytes = 0
  for (const [key, { levels }] of [...kept].reverse()) {
    for (const { data } of levels) sizeBytes += data.length
    if (key !== digest && sizeBytes > memoryBytesMax * keptMemoryRatio) kept.delete(key)
  }
}

async function resized(image: Sharp, box: Box): Promise<Layer> {
  const data = await image
    .resize({ ...box, fit: 'fill' })
    .toColourspace('srgb')
    .ensureAlpha()
    .raw()
    .toBuffer()
  return { ...box, data }
}

function imageOf({ data, width, height }: Layer): Sharp {
  return fromPixels(data, { width, height, channels })
}

function scaled({ width, height }: Box, scale: number): Box {
  return { width: Math.max(1, Math.round(width * scale)), height: Math.max(1, Math.round(height * scale)) }
}

function sideOf({ width, height }: Box): number {
  return Math.max(width, height)
}
