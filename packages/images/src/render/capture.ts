// Reads when, with what and whether at a recorded position a photo was taken. Pure.
import readExif from 'exif-reader'
import type { Capture } from '../job.js'

interface Blocks {
  readonly exif?: Buffer | undefined
  readonly xmp?: Buffer | undefined
}

const cameraCharactersMax = 100
const tiffSignature = /^(?:II\*\0|MM\0\*)/

/** Never throws. A TIFF file has no EXIF block: its own directories hold the tags. */
export function captureIn(original: Buffer, { exif, xmp }: Blocks): Capture {
  const isTiff = tiffSignature.test(original.toString('latin1', 0, 4))
  const block = exif ?? (isTiff ? original : undefined)
  // Drones write `GpsLatitude`, and everything else `GPSLatitude`.
  const isInXmp = /gpslatitude/i.test(xmp?.toString('latin1') ?? '')
  try {
    const { Image: image, Photo: photo, GPSInfo: gps } = block === undefined ? {} : readExif(block)
    const make = textOf(image?.Make)
    const model = textOf(image?.Model)
    // Many models begin with the brand, as in "NIKON CORPORATION" and "NIKON D90".
    const hasBrand = model.toLowerCase().startsWith(make.toLowerCase().split(' ')[0] ?? '')
    const taken: unknown = photo?.DateTimeOriginal
    // A camera whose clock was never set writes zeros.
    const isDate = taken instanceof Date && taken.getUTCFullYear() > 1900
    return {
      takenAt: isDate ? taken.toISOString().slice(0, 19) : undefined,
      camera: (hasBrand ? model : `${make} ${model}`.trim()) || undefined,
      // A camera without reception writes no latitude, or 0/0.
      hasPosition: isInXmp || [gps?.GPSLatitude].flat().some((part) => Number.isFinite(part)),
    }
  } catch {
    return { hasPosition: isInXmp || undefined }
  }
}

/** Text that is not ASCII arrives as bytes. */
function textOf(value: unknown): string {
  const text = typeof value === 'string' || Buffer.isBuffer(value) ? value.toString() : ''
  return text
    .slice(0, cameraCharactersMax)
    .replace(/\p{Cc}+/gu, ' ')
    .trim()
}
