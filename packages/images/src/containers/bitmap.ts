// Reads a Windows bitmap, as BMP and ICO files contain it. bmp-ts decodes the pixels. It gets a header in one standard form, because it
// reads the older and newer forms differently from browsers.
import { ClusterError } from '@backpack/protocol'
import { decode } from 'bmp-ts'
import { pixelsAsTiff } from './pixels-as-tiff.js'

export interface Bitmap {
  readonly width: number
  readonly height: number
  readonly hasAlpha: boolean
  toTiff(): Buffer
}

interface Layout {
  readonly width: number
  /** Negative if the top row comes first. */
  readonly height: number
  readonly bits: number
  readonly compression: number
  /** Red, green, blue and alpha. */
  readonly masks: readonly number[]
  /** With four bytes per colour. */
  readonly palette: Buffer
  readonly pixels: Buffer
  readonly icc: Buffer | undefined
}

const plain = 0
const rle8 = 1
const rle4 = 2
const bitFields = 3
const alphaBitFields = 6
const bitsByCompression: Readonly<Record<number, readonly number[]>> = {
  [plain]: [1, 4, 8, 16, 24, 32],
  [rle8]: [8],
  [rle4]: [4],
  [bitFields]: [16, 32],
  [alphaBitFields]: [16, 32],
}
const fileHeaderBytes = 14

/** Throws IMAGE_UNSUPPORTED, or a RangeError if the header is incomplete. */
export function bitmapOfBmp(file: Buffer): Bitmap {
  const pixelsAt = file.readUInt32LE(10) - fileHeaderBytes
  return bitmapOf(layoutOf(file.subarray(fileHeaderBytes), pixelsAt), false)
}

/** The bitmap of an icon has no file header, and its height includes the transparency mask that follows its pixels. */
export function bitmapOfIcon(bytes: Buffer): Bitmap {
  const layout = layoutOf(bytes, 0)
  const masks = layout.bits === 32 ? [...layout.masks.slice(0, 3), 0xff_00_00_00] : layout.masks
  return bitmapOf({ ...layout, masks, height: Math.trunc(layout.height / 2) }, true)
}

function layoutOf(bytes: Buffer, pixelsAt: number): Layout {
  const headerBytes = bytes.readUInt32LE(0)
  if (headerBytes < 12 || headerBytes > 124) throw new RangeError('no bitmap header')
  const isOs2 = headerBytes === 12
  const field = (at: number) => (at + 4 <= headerBytes ? bytes.readUInt32LE(at) : 0)
  const bits = bytes.readUInt16LE(isOs2 ? 10 : 14)
  const compression = field(16)
  if (bitsByCompression[compression]?.includes(bits) !== true)
    throw new ClusterError(
      'IMAGE_UNSUPPORTED',
      `This is a BMP with ${bits} bits per pixel and compression ${compression}, which cannot be read: convert it to PNG`,
    )
  const maskCount = compression === alphaBitFields ? 4 : compression === bitFields ? 3 : 0
  const usualMasks = bits === 16 ? [0x7c_00, 0x3_e0, 0x1f] : [0xff_00_00, 0xff_00, 0xff]
  const masks = usualMasks.map((usual, index) => (maskCount > 0 ? bytes.readUInt32LE(40 + 4 * index) : usual))
  const statedAlpha = maskCount === 4 ? bytes.readUInt32LE(52) : field(52)
  masks.push(maskCount > 0 || (bits === 32 && statedAlpha === 0xff_00_00_00) ? statedAlpha : 0)
  const paletteAt = Math.max(headerBytes, maskCount > 0 ? 40 + 4 * maskCount : 0)
  const colours = bits > 8 ? 0 : Math.min(field(32) || 256, 2 ** bits)
  const colourBytes = isOs2 ? 3 : 4
  const palette = Buffer.alloc(bits > 8 ? 0 : 4 * 2 ** bits)
  for (let colour = 0; colour < colours; colour++)
    palette.set(bytes.subarray(paletteAt + colour * colourBytes).subarray(0, 3), 4 * colour)
  const hasProfile = headerBytes >= 124 && bytes.toString('latin1', 56, 60) === 'DEBM'
  return {
    width: isOs2 ? bytes.readUInt16LE(4) : bytes.readInt32LE(4),
    height: isOs2 ? bytes.readUInt16LE(6) : bytes.readInt32LE(8),
    bits,
    compression,
    masks,
    palette,
    pixels: bytes.subarray(pixelsAt >= paletteAt ? pixelsAt : paletteAt + colours * colourBytes),
    icc: hasProfile ? bytes.subarray(field(112)).subarray(0, field(116)) : undefined,
  }
}

function bitmapOf(layout: Layout, isIcon: boolean): Bitmap {
  const { width, masks, icc } = layout
  const height = Math.abs(layout.height)
  if (width < 1 || height < 1) throw new RangeError(`a bitmap of ${width} x ${height} pixels`)
  const hasAlpha = isIcon || masks[3] !== 0
  const toTiff = () => {
    const { data } = decode(standardFileOf(layout), {
      toRGBA: true,
      maxResolutionInMP: Number.POSITIVE_INFINITY,
    })
    // Many programs declare an alpha channel and leave it at zero.
    if (masks[3] === 0 || isInvisible(data)) setAlpha(data, isIcon ? iconMaskOf(layout) : () => false)
    if (!hasAlpha) dropAlpha(data)
    const channels = hasAlpha ? 4 : 3
    return pixelsAsTiff({ width, height, channels, icc }, (y) => data.subarray(channels * width * y))
  }
  return { width, height, hasAlpha, toTiff }
}

function standardFileOf({ width, height, bits, compression, masks, palette, pixels }: Layout): Buffer {
  const header = Buffer.alloc(fileHeaderBytes + 56)
  header.write('BM')
  header.writeUInt32LE(header.length + palette.length, 10)
  header.writeUInt32LE(56, 14)
  header.writeInt32LE(width, 18)
  header.writeInt32LE(height, 22)
  header.writeUInt16LE(bits, 28)
  header.writeUInt32LE(compression, 30)
  for (const [index, mask] of masks.entries()) header.writeUInt32LE(mask, 54 + 4 * index)
  return Buffer.concat([header, palette, pixels])
}

function isInvisible(rgba: Buffer): boolean {
  for (let at = 3; at < rgba.length; at += 4) if (rgba[at] !== 0) return false
  return true
}

function setAlpha(rgba: Buffer, isTransparent: (pixel: number) => boolean): void {
  for (let pixel = 0; 4 * pixel < rgba.length; pixel++) rgba[4 * pixel + 3] = isTransparent(pixel) ? 0 : 255
}

/** In place. */
function dropAlpha(rgba: Buffer): void {
  for (let from = 0, to = 0; from < rgba.length; from++) if (from % 4 !== 3) rgba[to++] = rgba[from] as number
}

function iconMaskOf({ width, height, bits, pixels }: Layout): (pixel: number) => boolean {
  const rowBytes = (depth: number) => 4 * Math.ceil((width * depth) / 32)
  const mask = pixels.subarray(rowBytes(bits) * Math.abs(height))
  return (pixel) => {
    const x = pixel % width
    const y = Math.floor(pixel / width)
    const row = height < 0 ? y : height - 1 - y
    return ((mask[row * rowBytes(1) + (x >> 3)] ?? 0) & (0x80 >> (x % 8))) !== 0
  }
}
