// Applies the steps of a variant with edits. Each is a separate pass over the pixels of one frame, because sharp has a fixed order
// of operations, and cannot rotate, flip or blur the frames of an animation separately.
import type { Raw, Sharp } from 'sharp'
import { fromPixels } from '../decode/pixels.js'
import type { Source } from '../decode/source.js'
import type { Limits } from '../limits.js'
import { markOverlay } from './mark-overlay.js'
import type { PicturePlan } from './plan-picture.js'
import { type Box, clamp, type Editing, type Region, type Step } from './plan-geometry.js'

interface Frame {
  readonly data: Buffer
  readonly raw: Raw
}

/** Returns an image that has only pixels. */
export async function editFrames(
  source: Source,
  editing: Editing,
  plan: Pick<PicturePlan, 'animated' | 'frames'>,
  limits: Limits,
): Promise<Sharp> {
  let frames = await decodeFrames(source, editing, plan, limits)
  for (const step of editing.steps) {
    const operation = await operationOf(step, frames[0] as Frame, limits)
    if (operation === undefined) continue
    const edited = []
    for (const frame of frames) edited.push(await frameOf(operation(imageOf(frame))))
    frames = edited
  }
  const first = frames[0] as Frame
  if (frames.length === 1) return imageOf(first)
  const strip = Buffer.concat(frames.map(({ data }) => data))
  return fromPixels(strip, { ...first.raw, height: first.raw.height * frames.length }, frames.length)
}

/** An animation is decoded in runs, so that the frames that are left out never fill the memory. */
async function decodeFrames(
  source: Source,
  { region, decoded }: Editing,
  { animated, frames }: Pick<PicturePlan, 'animated' | 'frames'>,
  { madePixelsMax }: Limits,
): Promise<Frame[]> {
  const { width, height } = region ?? source.header
  const scale = Math.max(decoded.width / width, decoded.height / height)
  const count = animated ? source.header.frames : 1
  const runLength = Math.max(1, Math.floor(madePixelsMax / (decoded.width * decoded.height)))
  const wanted = new Set(frames.map(({ index }) => index))
  const kept: Frame[] = []
  for (let page = 0; page < count; page += runLength) {
    const range = animated ? { page, pages: Math.min(runLength, count - page) } : undefined
    const image = await source.decode({ animated, scale, range })
    if (region !== undefined) image.extract(await decodedRegion(image, source.header, region))
    const run = splitFrames(await frameOf(image.resize({ ...decoded, fit: 'fill' })), decoded.height)
    if (!animated || wanted.size === count) kept.push(...run)
    else
      for (const [at, { data, raw }] of run.entries())
        if (wanted.has(page + at)) kept.push({ data: Buffer.from(data), raw })
  }
  return kept
}

/** A decoder may already have reduced the image. */
async function decodedRegion(image: Sharp, header: Box, region: Region): Promise<Region> {
  const { autoOrient, pages = 1, pageHeight } = await image.metadata()
  const isStack = pages > 1 && pageHeight !== undefined && autoOrient.height === pages * pageHeight
  const decoded = { width: autoOrient.width, height: isStack ? pageHeight : autoOrient.height }
  const across = decoded.width / header.width
  const down = decoded.height / header.height
  return within(decoded, {
    left: region.left * across,
    top: region.top * down,
    width: Math.max(1, Math.round(region.width * across)),
    height: Math.max(1, Math.round(region.height * down)),
  })
}

/** The first frame decides for all, so that a crop does not move. Undefined if there is nothing to do. */
async function operationOf(
  step: Step,
  first: Frame,
  limits: Limits,
): Promise<((image: Sharp) => Sharp) | undefined> {
  const { raw } = first
  if ('box' in step && step.box.width === raw.width && step.box.height === raw.height) return undefined
  switch (step.kind) {
    case 'cut': {
      const left = (raw.width - step.box.width) / 2 + step.x
      const top = (raw.height - step.box.height) / 2 + step.y
      return (image) => image.extract(within(raw, { ...step.box, left, top }))
    }
    case 'search': {
      const { info } = await imageOf(first)
        .resize({ ...step.box, fit: 'cover', position: step.strategy })
        .raw()
        .toBuffer({ resolveWithObject: true })
      const left = Math.abs(info.cropOffsetLeft ?? 0)
      const top = Math.abs(info.cropOffsetTop ?? 0)
      return (image) => image.extract(within(raw, { ...step.box, left, top }))
    }
    case 'resize':
      return (image) => image.resize({ ...step.box, fit: 'fill' })
    case 'flip':
      return (image) => image.flop(step.axes.includes('h')).flip(step.axes.includes('v'))
    case 'rotate':
      return (image) => image.rotate(360 - step.degrees, { background: '#ffffff00' })
    case 'pad': {
      const across = step.box.width - raw.width
      const down = step.box.height - raw.height
      const left = Math.floor(across / 2)
      const top = Math.floor(down / 2)
      const filling = step.with === 'edge' ? ({ extendWith: 'copy' } as const) : { background: step.with }
      return (image) => image.extend({ left, top, right: across - left, bottom: down - top, ...filling })
    }
    case 'background': {
      const background = step.colour
      if (raw.channels < 4) return undefined
      if (background.endsWith('ff')) return (image) => image.flatten({ background })
      const create = { ...raw, background, channels: 4 } as const
      return (image) => image.composite([{ input: { create }, blend: 'dest-over' }])
    }
    case 'blur':
      return (image) => image.blur({ sigma: step.sigma, minAmplitude: 0.02 })
    case 'sharpen':
      return (image) => image.sharpen({ sigma: 1, m1: step.amount / 50, m2: step.amount / 20 })
    case 'mark': {
      const overlay = await markOverlay(step.mark, { frame: raw, content: step.content }, limits)
      // Compositing adds an alpha channel.
      return (image) => (raw.channels < 4 ? image.removeAlpha() : image).composite([overlay])
    }
  }
}

/** Rounding can leave a region one pixel outside the image. */
function within(image: Box, region: Region): Region {
  const width = Math.min(region.width, image.width)
  const height = Math.min(region.height, image.height)
  return {
    left: clamp(Math.round(region.left), 0, image.width - width),
    top: clamp(Math.round(region.top), 0, image.height - height),
    width,
    height,
  }
}

function imageOf({ data, raw }: Frame): Sharp {
  return fromPixels(data, raw)
}

async function frameOf(image: Sharp): Promise<Frame> {
  const { data, info } = await image.toColourspace('srgb').raw().toBuffer({ resolveWithObject: true })
  return { data, raw: { width: info.width, height: info.height, channels: info.channels } }
}

/** sharp stacks the frames of an animation. */
function splitFrames({ data, raw }: Frame, height: number): Frame[] {
  const frameBytes = raw.width * height * raw.channels
  return Array.from({ length: data.length / frameBytes }, (_, index) => ({
    data: data.subarray(index * frameBytes, (index + 1) * frameBytes),
    raw: { ...raw, height },
  }))
}
