// Decides from the header of an original what is made of it, before anything is decoded. Pure.
import { ClusterError } from '@backpack/protocol'
import type { ImageLimits } from '../../../core/image-options.js'
import { enlarges, type Format, type Size } from '../variant.js'

export interface Header {
  /** As sharp calls it. */
  readonly format: string
  /** Of one frame, upright. */
  readonly width: number
  readonly height: number
  readonly frames: number
  readonly hasAlpha: boolean
}

export interface PicturePlan {
  readonly width: number
  readonly height: number
  /** As sharp calls it. */
  readonly fit: 'fill' | 'cover' | 'contain'
  readonly format: Format
  readonly animated: boolean
}

/** WebP has no more, and AVIF hardly. */
const modernSideMax = 16_383
const sideMax = 65_500

/** Throws IMAGE_TOO_LARGE. */
export function planPicture(header: Header, size: Size, limits: ImageLimits): PicturePlan {
  const { frames } = header
  const { width, height, fit } = boxOf(header, size)
  const [pixels, madePixels] = [header.width * header.height, width * height]
  if (pixels > limits.originalPixelsMax) throw tooLarge('The original has', header, limits.originalPixelsMax)
  const side = Math.max(width, height)
  const isModern = size.format === 'webp' || size.format === 'avif'
  if (madePixels > limits.madePixelsMax)
    throw tooLarge('This size would have', { width, height }, limits.madePixelsMax)
  if (side > (isModern && !size.negotiates ? modernSideMax : sideMax))
    throw new ClusterError('IMAGE_TOO_LARGE', `This format cannot have ${width} x ${height} pixels`)
  const mayMove =
    frames > 1 &&
    frames <= limits.framesMax &&
    frames * pixels <= limits.originalPixelsMax &&
    frames * madePixels <= limits.madePixelsMax
  let format = isModern && side > modernSideMax ? undefined : size.format
  if (format === 'avif' && size.negotiates && mayMove) format = 'webp'
  format ??= mayMove
    ? 'gif'
    : header.hasAlpha || header.format === 'png' || header.format === 'gif'
      ? 'png'
      : 'jpeg'
  return { width, height, fit, format, animated: mayMove && (format === 'gif' || format === 'webp') }
}

function boxOf(header: Header, { width, height, fit }: Size): Pick<PicturePlan, 'width' | 'height' | 'fit'> {
  // A drawing is sharp in any size.
  const scaleMax = enlarges(fit) || header.format === 'svg' ? Number.POSITIVE_INFINITY : 1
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
    `${subject} ${width} x ${height} pixels, and ${pixelsMax} are allowed`,
  )
}
