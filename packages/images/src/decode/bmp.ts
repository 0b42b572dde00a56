// Decodes BMP files, and the largest image of an ICO file.
import { type Bitmap, bitmapOfBmp, bitmapOfIcon } from '../containers/bitmap.js'
import { openWithLibvips } from './libvips.js'
import type { Source } from './source.js'
import type { Limits } from '../limits.js'

export async function openBmp(original: Buffer, limits: Limits): Promise<Source> {
  return sourceOf(bitmapOfBmp(original), 'image/bmp', limits)
}

export async function openIco(original: Buffer, limits: Limits): Promise<Source> {
  const type = 'image/x-icon'
  const image = largestIconOf(original)
  if (image.toString('latin1', 1, 4) !== 'PNG') return sourceOf(bitmapOfIcon(image), type, limits)
  const source = await openWithLibvips(image, limits)
  return { ...source, header: { ...source.header, type, hasAlpha: true } }
}

function sourceOf(bitmap: Bitmap, type: string, limits: Limits): Source {
  const { width, height, hasAlpha } = bitmap
  return {
    header: { type, width, height, frames: 1, hasAlpha },
    metadata: {},
    decode: async (request) => (await openWithLibvips(bitmap.toTiff(), limits)).decode(request),
  }
}

/** Of equal sizes, the one with the most colours. Throws a RangeError if the directory is empty or incomplete. */
function largestIconOf(file: Buffer): Buffer {
  const entries = Array.from({ length: file.readUInt16LE(4) }, (_, index) => {
    const at = 6 + 16 * index
    const pixels = (file.readUInt8(at) || 256) * (file.readUInt8(at + 1) || 256)
    return { pixels, bits: file.readUInt16LE(at + 6), offset: file.readUInt32LE(at + 12) }
  })
  const [largest] = entries.sort((a, b) => b.pixels - a.pixels || b.bits - a.bits)
  if (largest === undefined) throw new RangeError('an icon without images')
  return file.subarray(largest.offset)
}
