// Plans the output from the header of an original, before anything is decoded. Pure.
import { ClusterError } from '@backpack/protocol'
import { type Format, modernSideMax, type Variant, withinSide } from '../variant.js'
import type { Header } from '../job.js'
import { planFrames, type ShownFrame } from './plan-frames.js'
import { type Box, type Geometry, planGeometry } from './plan-geometry.js'
import type { Limits } from '../limits.js'

export interface PicturePlan extends Geometry {
  readonly format: Format
  readonly animated: boolean
  /** Empty for a still picture. */
  readonly frames: readonly ShownFrame[]
}

/** The maximum for JPEG. */
const sideMax = 65_500

/** Throws IMAGE_TOO_LARGE, and SIZE_INVALID for a `rect` outside the image. */
export function planPicture(
  header: Header,
  variant: Variant,
  limits: Limits,
  delaysMs: readonly number[] = [],
): PicturePlan {
  const geometry = planGeometry(header, variant, limits.madePixelsMax)
  const { width, height, editing } = geometry
  const pixels = header.width * header.height
  const outputPixels = width * height
  // A vector image is drawn at the size of the output.
  if (pixels > limits.originalPixelsMax && header.type !== 'image/svg+xml')
    throw tooLarge('The original has', header, limits.originalPixelsMax)
  const side = Math.max(width, height)
  const isModern = variant.format === 'webp' || variant.format === 'avif'
  if (outputPixels > limits.madePixelsMax)
    throw tooLarge('This variant would have', { width, height }, limits.madePixelsMax)
  // Callers store required and preferred WebP as one variant. For a picture of 1,000 x 20,000 they differ: the preferred one becomes a
  // JPEG of full size, and the required one must be reduced. So the caller has to ask for the reduced picture as another variant.
  if (variant.format === 'webp' && !variant.negotiates && side > modernSideMax)
    throw new ClusterError('IMAGE_TOO_LARGE', `WebP cannot have ${width} x ${height} pixels`, {
      isTooLongForWebp: true,
    })
  const formatSideMax = variant.format === 'avif' && !variant.negotiates ? modernSideMax : sideMax
  if (side > formatSideMax) return planPicture(header, withinSide(variant, formatSideMax), limits, delaysMs)
  const framePixels = Math.max(outputPixels, editing?.pixels ?? 0)
  const framesMax = Math.min(limits.framesMax, Math.floor(limits.madePixelsMax / framePixels))
  const mayAnimate =
    Math.min(header.frames, framesMax) > 1 &&
    header.frames * pixels <= limits.originalPixelsMax &&
    variant.edits?.isStill !== true
  // As PNG, a long screenshot with photos in it could exceed the size of a variant.
  const substitute = header.hasAlpha || mayAnimate ? undefined : 'jpeg'
  let format = isModern && side > modernSideMax ? substitute : variant.format
  // sharp writes no animated AVIF, and every browser that shows AVIF shows WebP.
  if (format === 'avif' && mayAnimate) format = 'webp'
  format ??= mayAnimate
    ? 'gif'
    : header.hasAlpha || header.type === 'image/png' || header.type === 'image/gif'
      ? 'png'
      : 'jpeg'
  const length = mayAnimate && (format === 'gif' || format === 'webp') ? header.frames : 0
  const frames = planFrames(
    Array.from({ length }, (_, index) => delaysMs[index]),
    framesMax,
    format,
  )
  if (frames.length < 2) return { ...geometry, format, animated: false, frames: [] }
  // Only the path for edits can leave frames out.
  if (frames.length < length && editing === undefined)
    return planPicture(header, { ...variant, edits: {} }, limits, delaysMs)
  return { ...geometry, format, animated: true, frames }
}

/** Throws SIZE_REFUSED, with the detail `addedPixels`, if the variant has too many more pixels than its original. */
export function checkEnlargement(header: Header, plan: PicturePlan, { addedPixelsMax }: Limits): void {
  const { width, height, editing } = plan
  // Only a vector image is ever enlarged before it is cropped.
  const drawnPixels = header.type === 'image/svg+xml' ? (editing?.pixels ?? 0) : 0
  const frames = plan.frames.length || 1
  const addedPixels = frames * (Math.max(width * height, drawnPixels) - header.width * header.height)
  if (addedPixels <= addedPixelsMax) return
  throw new ClusterError(
    'SIZE_REFUSED',
    `This variant would have more than ${addedPixelsMax} pixels more than its original`,
    { addedPixels: Math.round(addedPixels) },
  )
}

/** The options of sharp's encoders for an animation. */
export function timingOf({ frames }: PicturePlan, { loop }: { readonly loop?: number | undefined }) {
  return { delay: frames.map(({ delayMs }) => delayMs), loop }
}

function tooLarge(subject: string, { width, height }: Box, pixelsMax: number): ClusterError {
  return new ClusterError(
    'IMAGE_TOO_LARGE',
    `${subject} ${width} x ${height} pixels, but the limit is ${pixelsMax}`,
  )
}
