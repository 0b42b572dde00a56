// For decoders that must work on pixels before the variant is made of them.
import sharp, { type OutputInfo, type Sharp } from 'sharp'
import type { DecodeRequest } from './source.js'
import type { Header } from '../job.js'

/** Some detail is left for the final resize, which would blur an image of almost the right size. */
export const oversampling = 1.5

/** Drops the pixels that the variant does not need. `size` is that of one frame of `image`. */
export function reduce(
  image: Sharp,
  size: Pick<Header, 'width' | 'height'>,
  { scale }: DecodeRequest,
): Sharp {
  const factor = scale * oversampling
  if (factor >= 1) return image
  return image.resize(Math.ceil(size.width * factor), Math.ceil(size.height * factor), { fit: 'fill' })
}

/** The frames of an animation are stacked vertically. */
export function fromPixels(
  data: Buffer | Uint16Array,
  { width, height, channels }: Pick<OutputInfo, 'width' | 'height' | 'channels'>,
  frames = 1,
): Sharp {
  const animated = frames > 1
  const raw = { width, height, channels, ...(animated && { pageHeight: height / frames }) }
  return sharp(data, { raw, animated, limitInputPixels: false })
}
