// Decodes the primary image of a HEIC file. The prebuilt libvips has no HEVC decoder, but it reads the header and the metadata.
import { ClusterError } from '@backpack/protocol'
import sharp, { type Metadata } from 'sharp'
import { heifColourSpace } from '../colour/heif-colour.js'
import { pixelsAsTiff } from '../containers/pixels-as-tiff.js'
import { type HeifPixels, withHeifPixels } from './libheif.js'
import { openWithLibvips } from './libvips.js'
import { isInstalled } from './optional-library.js'
import type { Source } from './source.js'
import { toSrgb } from './to-srgb.js'
import type { ImageLimits } from '../../../../core/index.js'

export async function openHeic(original: Buffer, limits: ImageLimits): Promise<Source> {
  const metadata = await primaryMetadataOf(original)
  const libvipsCan = sharp.format.heif.input.fileSuffix?.includes('.heic') === true && !metadata.pagePrimary
  if (metadata.compression === 'av1' || (libvipsCan && !isInstalled('libheif-js')))
    return openWithLibvips(original, limits)
  // The size is upright. In this format only boxes rotate the image, and the orientation in EXIF merely repeats them.
  const { width, height, hasAlpha, icc } = metadata
  const header = { type: 'image/heic', width, height, frames: 1, hasAlpha }
  return {
    header,
    metadata,
    async decode(request) {
      const space = heifColourSpace(original)
      const channels = hasAlpha ? 4 : 3
      // The pixels exist twice. The memory watch would find that out only after many seconds of decoding.
      if (2 * channels * width * height > limits.memoryBytesMax)
        throw new ClusterError(
          'IMAGE_TOO_LARGE',
          `A HEIC of ${width} x ${height} pixels needs more than ${limits.memoryBytesMax} bytes of memory`,
        )
      // Only a conversion gains from more than 8 bits.
      if (space !== undefined && metadata.depth === 'ushort') {
        const deep = withHeifPixels(original, { hasAlpha, isDeep: true }, (pixels) => {
          const raw = {
            width: pixels.width,
            height: pixels.height,
            channels,
            premultiplied: pixels.isPremultiplied,
          } as const
          return sharp(samplesOf(pixels, channels), { raw, limitInputPixels: false })
        })
        return toSrgb(deep, space, header, request)
      }
      const tiff = withHeifPixels(original, { hasAlpha, isDeep: false }, (pixels) =>
        pixelsAsTiff({ ...pixels, channels, icc: space === undefined ? icc : undefined }, pixels.rowAt),
      )
      if (space === undefined) return (await openWithLibvips(tiff, limits)).decode(request)
      return toSrgb(sharp(tiff, { limitInputPixels: limits.originalPixelsMax }), space, header, request)
    },
  }
}

async function primaryMetadataOf(original: Buffer): Promise<Metadata> {
  const read = (page: number) => sharp(original, { page, limitInputPixels: false, failOn: 'none' }).metadata()
  const first = await read(0)
  return first.pagePrimary ? read(first.pagePrimary) : first
}

/** Scales the samples to 16 bits. */
function samplesOf({ width, height, bits, rowAt }: HeifPixels, channels: number): Uint16Array {
  const rowLength = width * channels
  const samples = new Uint16Array(rowLength * height)
  const bytes = new Uint8Array(samples.buffer)
  for (let y = 0; y < height; y++) bytes.set(rowAt(y).subarray(0, 2 * rowLength), 2 * rowLength * y)
  const factor = 65_535 / (2 ** bits - 1)
  for (let at = 0; at < samples.length; at++) samples[at] = (samples[at] as number) * factor + 0.5
  return samples
}
