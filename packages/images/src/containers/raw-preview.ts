// Finds the largest preview in the raw file of a camera. The sensor data is not developed. Pure, and never throws.
import { directoriesOf, holdsSensorData, tagOf, type TiffDirectory, tiffTags } from './tiff-structure.js'
import { pixelsAsTiff } from './pixels-as-tiff.js'

export interface RawPreview {
  /** A JPEG or TIFF with the orientation of the photo. */
  readonly image: Buffer
  /** The part of the file that has the camera's tags. */
  readonly exif: Buffer | undefined
}

interface Candidate {
  readonly width: number
  readonly height: number
  /** Keeps its own orientation if it is given 0. */
  withOrientation(orientation: number): Buffer
}

/** Thumbnails have 160, 256 or 320 pixels. */
const thumbnailSideMax = 320
const segmentsMax = 256
/** Of starts of a JPEG. Sensor data has a few by chance. */
const attemptsMax = 10_000
const jpegStart = Buffer.of(0xff, 0xd8, 0xff)
const jpegEnd = Buffer.of(0xff, 0xd9)
const rgb = 2
const yCbCr = 6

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
  const [largest] = candidates.sort((a, b) => b.width * b.height - a.width * a.height)
  if (largest === undefined) return undefined
  const sensorWidth = Math.max(0, ...images.filter(holdsSensorData).map((each) => tagOf(each, 'width')))
  const side = Math.max(largest.width, largest.height)
  if (side <= thumbnailSideMax && !(sensorWidth > 0 && 2 * side >= sensorWidth)) return undefined
  const orientation = tagOf(directories[0], 'orientation')
  return { image: largest.withOrientation(orientation <= 8 ? orientation : 0), exif }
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

function listedJpeg(file: Buffer, directory: TiffDirectory): Candidate | undefined {
  if (![rgb, yCbCr, 1].includes(tagOf(directory, 'photometric')) || tagOf(directory, 'subfileType') % 2 === 0)
    return undefined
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
