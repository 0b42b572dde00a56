// Finds the largest preview in the raw file of a camera. The sensor data is not developed. Pure, and never throws.
import { directoriesOf, holdsSensorData, tagOf, type TiffDirectory, tiffTags } from './tiff-structure.js'
import { jxlHeaderOf } from './jxl-header.js'
import { pixelsAsTiff } from './pixels-as-tiff.js'

export interface RawPreview {
  /** A JPEG or TIFF with the orientation of the photo, or a JPEG XL. */
  readonly image: Buffer
  /** For a JPEG XL: its size without padding, and the orientation that is still to be applied. */
  readonly jxl?: Size & { readonly orientation: number }
  /** The part of the file that has the camera's tags. */
  readonly exif: Buffer | undefined
}

interface Size {
  readonly width: number
  readonly height: number
}

interface Candidate extends Size {
  /** Keeps its own orientation if it is given 0. */
  withOrientation(orientation: number): Buffer
}

/** Thumbnails have 160, 256 or 320 pixels. */
const thumbnailSideMax = 320
const segmentsMax = 256
/** The number of starts of a JPEG. Sensor data has a few by chance. */
const attemptsMax = 10_000
const jpegStart = Buffer.of(0xff, 0xd8, 0xff)
const jpegEnd = Buffer.of(0xff, 0xd9)
const rgb = 2
const yCbCr = 6
const jxlCompression = 52_546

/** Undefined if the file has no more than a thumbnail. */
export function rawPreviewOf(file: Buffer): RawPreview | undefined {
  const exif = exifOf(file)
  const directories = exif === undefined ? [] : directoriesOf(exif)
  const images = exif === file ? directories : []
  const candidates = [
    // The sensor data of a DNG can consist of ordinary JPEGs, so only its directories say which is a preview.
    ...(images[0]?.has(tiffTags.dngVersion) ? images.map((each) => listedJpeg(file, each)) : allJpegs(file)),
    ...images.map((each) => uncompressed(file, each)),
  ].filter((candidate) => candidate !== undefined)
  const sensorWidth = Math.max(0, ...images.filter(holdsSensorData).map((each) => tagOf(each, 'width')))
  const stated = tagOf(directories[0], 'orientation')
  const orientation = stated <= 8 ? stated : 0
  const largest = largestPreview(candidates, sensorWidth)
  if (largest !== undefined) return { image: largest.withOrientation(orientation), exif }
  // The decoder of JPEG XL is slow and optional, so any other preview is preferred.
  const jxl = largestPreview(
    images.flatMap((each) => listedJxl(file, each) ?? []),
    sensorWidth,
  )
  return (
    jxl && {
      image: jxl.image,
      exif,
      jxl: { width: jxl.width, height: jxl.height, orientation: orientation || 1 },
    }
  )
}

/** Undefined if it is only a thumbnail. */
function largestPreview<Image extends Size>(images: Image[], sensorWidth: number): Image | undefined {
  const [largest] = images.sort((a, b) => b.width * b.height - a.width * a.height)
  const side = Math.max(largest?.width ?? 0, largest?.height ?? 0)
  return side > thumbnailSideMax || (sensorWidth > 0 && 2 * side >= sensorWidth) ? largest : undefined
}

/** CR3 has its tags in a box near the start. RAF has them only in its preview. */
function exifOf(file: Buffer): Buffer | undefined {
  if (file.toString('latin1', 4, 8) !== 'ftyp') return directoriesOf(file).length > 0 ? file : undefined
  const at = file.subarray(0, 65_536).indexOf('CMT1')
  return at < 0 ? undefined : file.subarray(at + 4)
}

/** Each maker refers to its previews in another way, often from its private notes, but all store them as plain JPEGs. */
function allJpegs(file: Buffer): Candidate[] {
  const found: Candidate[] = []
  let at = file.indexOf(jpegStart)
  for (let attempt = 0; at >= 0 && attempt < attemptsMax; attempt++) {
    const jpeg = jpegAt(file, at)
    if (jpeg !== undefined) found.push(jpeg)
    at = file.indexOf(jpegStart, at + 2)
  }
  return found
}

function isPreview(directory: TiffDirectory): boolean {
  return (
    [rgb, yCbCr, 1].includes(tagOf(directory, 'photometric')) && tagOf(directory, 'subfileType') % 2 === 1
  )
}

/** Only a preview that consists of one strip or tile. */
function listedJxl(file: Buffer, directory: TiffDirectory): (Size & { readonly image: Buffer }) | undefined {
  const tag = (name: keyof typeof tiffTags) => tagOf(directory, name)
  if (!isPreview(directory) || tag('compression') !== jxlCompression) return undefined
  const image = file
    .subarray(tag('stripOffsets') || tag('tileOffsets'))
    .subarray(0, tag('stripByteCounts') || tag('tileByteCounts'))
  const [width, height] = [tag('width'), tag('height')]
  try {
    const coded = jxlHeaderOf(image)
    // A tile can be padded. The bound keeps the pixel limit, which applies to the stated size, meaningful.
    const covers = (side: number, stated: number) => side >= stated && side < 2 * stated
    return covers(coded.width, width) && covers(coded.height, height) ? { width, height, image } : undefined
  } catch {
    return undefined
  }
}

function listedJpeg(file: Buffer, directory: TiffDirectory): Candidate | undefined {
  if (!isPreview(directory)) return undefined
  const jpegOffset = 513
  const jpeg = jpegAt(file, tagOf(directory, 'stripOffsets') || (directory.get(jpegOffset)?.[0] ?? 0))
  // Otherwise it is the first of several strips.
  return jpeg !== undefined && jpeg.height >= tagOf(directory, 'height') ? jpeg : undefined
}

/** Only 8-bit baseline and progressive JPEGs count: sensor data is often stored as a lossless one. */
function jpegAt(file: Buffer, start: number): Candidate | undefined {
  if (!file.subarray(start, start + 3).equals(jpegStart)) return undefined
  let size: { width: number; height: number } | undefined
  let at = start + 2
  for (let segment = 0; segment < segmentsMax && at + 10 <= file.length && file[at] === 0xff; segment++) {
    const marker = file.readUInt8(at + 1)
    if (marker === 0xda) {
      const scanAt = at
      const withOrientation = (orientation: number) => {
        const end = file.indexOf(jpegEnd, scanAt)
        const rest = file.subarray(start + 2, end < 0 ? undefined : end + 2)
        return Buffer.concat([jpegStart.subarray(0, 2), orientationSegment(orientation), rest])
      }
      return size && { ...size, withOrientation }
    }
    if (marker >= 0xc0 && marker <= 0xc2 && file[at + 4] === 8)
      size = { width: file.readUInt16BE(at + 7), height: file.readUInt16BE(at + 5) }
    at += marker === 0xff ? 1 : 2 + file.readUInt16BE(at + 2)
  }
  return undefined
}

/** An EXIF segment with that one tag. libvips reads only the first EXIF segment of a JPEG. */
function orientationSegment(orientation: number): Buffer {
  if (orientation === 0) return Buffer.alloc(0)
  const header = 'ffe10022457869660000'
  const tiff = '4d4d002a000000080001'
  return Buffer.from(`${header}${tiff}0112000300000001000${orientation}000000000000`, 'hex')
}

function uncompressed(file: Buffer, directory: TiffDirectory): Candidate | undefined {
  const tag = (name: keyof typeof tiffTags) => tagOf(directory, name)
  const width = tag('width')
  const height = tag('height')
  const pixels = file.subarray(tag('stripOffsets')).subarray(0, tag('stripByteCounts'))
  const isPlain = tag('compression') === 1 && tag('photometric') === rgb && tag('planarConfiguration') < 2
  if (!isPlain || tag('bitsPerSample') !== 8 || width * height === 0 || pixels.length !== 3 * width * height)
    return undefined
  const withOrientation = (orientation: number) =>
    pixelsAsTiff({ width, height, channels: 3, orientation: orientation || 1 }, (y) =>
      pixels.subarray(3 * width * y),
    )
  return { width, height, withOrientation }
}
