// Wraps decoded pixels in an uncompressed TIFF, because sharp takes neither a colour profile nor an orientation with raw input. Pure.
import { tiffTags } from './tiff-structure.js'

export interface PixelLayout {
  readonly width: number
  readonly height: number
  /** RGB or RGBA. */
  readonly channels: 3 | 4
  /** Per sample. Default: 8. Those of 16 bits are little-endian. */
  readonly bits?: number
  readonly isPremultiplied?: boolean
  readonly icc?: Buffer | undefined
  /** As in EXIF. */
  readonly orientation?: number
}

const shortType = 3
const longType = 4
const bytesType = 7
const rowsPerStrip = 278
const directoryBytes = 256
const stripRows = 64

/** `rowAt` returns the bytes of a row. Any padding at its end is dropped. */
export function pixelsAsTiff(layout: PixelLayout, rowAt: (y: number) => Uint8Array): Buffer {
  const { width, height, channels, bits = 8, icc = Buffer.alloc(0), orientation = 1 } = layout
  const rowBytes = (width * channels * bits) / 8
  const strips = Math.ceil(height / stripRows)
  const offsetsAt = directoryBytes
  const countsAt = directoryBytes + 4 * strips
  const iccAt = directoryBytes + 8 * strips
  const pixelsAt = iccAt + icc.length
  const tiff = Buffer.alloc(pixelsAt + rowBytes * height)
  const entries: (readonly [tag: number, type: number, count: number, value: number])[] = [
    [tiffTags.width, longType, 1, width],
    [tiffTags.height, longType, 1, height],
    [tiffTags.bitsPerSample, shortType, 1, bits],
    [tiffTags.photometric, shortType, 1, 2],
    // A single value is stored in its entry.
    [tiffTags.stripOffsets, longType, strips, strips === 1 ? pixelsAt : offsetsAt],
    [tiffTags.orientation, shortType, 1, orientation],
    [tiffTags.samplesPerPixel, shortType, 1, channels],
    [rowsPerStrip, longType, 1, stripRows],
    [tiffTags.stripByteCounts, longType, strips, strips === 1 ? rowBytes * height : countsAt],
  ]
  if (channels === 4) entries.push([tiffTags.extraSamples, shortType, 1, layout.isPremultiplied ? 1 : 2])
  if (icc.length > 4) entries.push([tiffTags.iccProfile, bytesType, icc.length, iccAt])
  tiff.write('II*\0\x08\0\0\0', 'latin1')
  let at = tiff.writeUInt16LE(entries.length, 8)
  for (const [tag, type, count, value] of entries) {
    at = tiff.writeUInt16LE(type, tiff.writeUInt16LE(tag, at))
    at = tiff.writeUInt32LE(value, tiff.writeUInt32LE(count, at))
  }
  for (let strip = 0; strip < strips; strip++) {
    tiff.writeUInt32LE(pixelsAt + strip * stripRows * rowBytes, offsetsAt + 4 * strip)
    tiff.writeUInt32LE(Math.min(stripRows, height - strip * stripRows) * rowBytes, countsAt + 4 * strip)
  }
  icc.copy(tiff, iccAt)
  for (let y = 0; y < height; y++) tiff.set(rowAt(y).subarray(0, rowBytes), pixelsAt + y * rowBytes)
  return tiff
}
