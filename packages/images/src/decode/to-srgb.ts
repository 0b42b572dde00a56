// Applies a colour space that libvips ignores. The image is reduced first, so the cost follows the size of the variant.
import { setImmediate } from 'node:timers/promises'
import type { Sharp } from 'sharp'
import type { ColourSpace } from '../colour/colour-space.js'
import { pixelConverter } from '../colour/convert-pixels.js'
import { fromPixels, reduce } from './pixels.js'
import type { DecodeRequest } from './source.js'
import type { Header } from '../job.js'

/** Between slices, the process can notice that the daemon has disconnected. */
const slicePixels = 2 ** 18

/** `image` is upright, has one frame, and has not been resized. */
export async function toSrgb(
  image: Sharp,
  space: ColourSpace,
  header: Pick<Header, 'width' | 'height'>,
  request: DecodeRequest,
): Promise<Sharp> {
  const sampleBits = (await image.metadata()).depth === 'ushort' ? 16 : 8
  const { data, info } = await reduce(image, header, request)
    .toColourspace(sampleBits === 16 ? 'rgb16' : 'srgb')
    .raw({ depth: sampleBits === 16 ? 'ushort' : 'uchar' })
    .toBuffer({ resolveWithObject: true })
  const samples = sampleBits === 8 ? data : new Uint16Array(data.buffer, data.byteOffset, data.length / 2)
  const converted = Buffer.alloc(samples.length)
  const convert = pixelConverter(space, sampleBits)
  const step = slicePixels * info.channels
  for (let at = 0; at < samples.length; at += step) {
    convert(samples.subarray(at, at + step), converted.subarray(at, at + step), info.channels)
    await setImmediate()
  }
  return fromPixels(converted, info)
}
