// Plans the output from the header of an original, before anything is decoded. Pure.
import { ClusterError } from '@backpack/protocol'
import { enlarges, type Format, type Variant } from '../variant.js'
import type { Header } from './decode/source.js'
import type { ImageLimits } from '../../../core/index.js'

export interface PicturePlan {
  readonly width: number
  readonly height: number
  /** As sharp calls it. */
  readonly fit: 'fill' | 'cover' | 'contain'
  readonly format: Format
  readonly animated: boolean
}

/** The maximum for WebP. That of AVIF is barely higher. */
const modernSideMax = 16_383
const sideMax = 65_500

/** Throws IMAGE_TOO_LARGE. */
export function planPicture(header: Header, variant: Variant, limits: ImageLimits): PicturePlan {
  const { frames } = header
  const { width, height, fit } = boxOf(header, variant)
  const [pixels, outputPixels] = [header.width * header.height, width * height]
  if (pixels > limits.originalPixelsMax) throw tooLarge('The original has', header, limits.originalPixelsMax)
  const side = Math.max(width, height)
  const isModern = variant.format === 'webp' || variant.format === 'avif'
  if (outputPixels > limits.madePixelsMax)
    throw tooLarge('This variant would have', { width, height }, limits.madePixelsMax)
  if (side > (isModern && !variant.negotiates ? modernSideMax : sideMax))
    throw new ClusterError('IMAGE_TOO_LARGE', `This format cannot have ${width} x ${height} pixels`)
  const mayAnimate =
    frames > 1 &&
    frames <= limits.framesMax &&
    frames * pixels <= limits.originalPixelsMax &&
    frames * outputPixels <= limits.madePixelsMax
  let format = isModern && side > modernSideMax ? undefined : variant.format
  if (format === 'avif' && variant.negotiates && mayAnimate) format = 'webp'
  format ??= mayAnimate
    ? 'gif'
    : header.hasAlpha || header.type === 'image/png' || header.type === 'image/gif'
      ? 'png'
      : 'jpeg'
  return { width, height, fit, format, animated: mayAnimate && (format === 'gif' || format === 'webp') }
}

function boxOf(
  header: Header,
  { width, height, fit }: Variant,
): Pick<PicturePlan, 'width' | 'height' | 'fit'> {
  // A vector image is sharp at any size.
  const scaleMax = enlarges(fit) || header.type === 'image/svg+xml' ? Number.POSITIVE_INFINITY : 1
  if (width === undefined && height === undefined) return { ...scaled(header, 1), fit: 'fill' }
  if (width === undefined || height === undefined || fit === 'max' || fit === 'clip') {
    const across = (width ?? Number.POSITIVE_INFINITY) / header.width
    const down = (height ?? Number.POSITIVE_INFINITY) / header.height
    return { ...scaled(header, Math.min(scaleMax, across, down)), fit: 'fill' }
  }
  if (fit === 'fill' || fit === 'scale') return { width, height, fit: fit === 'fill' ? 'contain' : 'fill' }
  const needed = Math.max(width / header.width, height / header.height)
  return { ...scaled({ width, height }, Math.min(1, scaleMax / needed)), fit: 'cover' }
}

type Box = Pick<Header, 'width' | 'height'>

function scaled({ width, height }: Box, scale: number): Box {
  return { width: Math.max(1, Math.round(width * scale)), height: Math.max(1, Math.round(height * scale)) }
}

function tooLarge(subject: string, { width, height }: Box, pixelsMax: number): ClusterError {
  return new ClusterError(
    'IMAGE_TOO_LARGE',
    `${subject} ${width} x ${height} pixels, but the limit is ${pixelsMax}`,
  )
}
