// Completes a JPEG file that lacks its last bytes, and measures what is missing.
import sharp, { type Metadata } from 'sharp'

const endMarker = Buffer.of(0xff, 0xd9)
const startOfScan = 0xda
const segmentsMax = 65_536
/** What libjpeg makes of a block without data. */
const blankValue = 128
const probeSide = 64

/** Undefined unless the file is a JPEG without an end marker after its first scan. Other data may follow that marker. */
export function completeJpeg(file: Buffer): Buffer | undefined {
  if (file[0] !== 0xff || file[1] !== 0xd8 || file.subarray(-2).equals(endMarker)) return undefined
  // Segments are skipped, because an embedded thumbnail has its own markers.
  for (let at = 2, count = 0; at >= 0 && at + 4 <= file.length && count < segmentsMax; count++) {
    const marker = file[at + 1] ?? 0
    if (file[at] !== 0xff || marker === 0xff || marker === 0) at = file.indexOf(0xff, at + 1)
    else if (marker !== startOfScan) at += 2 + file.readUInt16BE(at + 2)
    else
      return file.includes(endMarker, at)
        ? undefined
        : Buffer.concat([withoutCutSegment(file, at), endMarker])
  }
  return undefined
}

/** A progressive file can end within the tables between two scans, which libjpeg does not survive. */
function withoutCutSegment(file: Buffer, firstScan: number): Buffer {
  let at = file.indexOf(0xff, firstScan)
  while (at >= 0) {
    const marker = file[at + 1] ?? startOfScan
    const hasLength = marker !== 0 && marker !== 0xff && (marker < 0xd0 || marker > 0xd9)
    const end = !hasLength ? at + 1 : at + 4 > file.length ? at + 4 : at + 2 + file.readUInt16BE(at + 2)
    if (end > file.length) return file.subarray(0, at)
    at = file.indexOf(0xff, end)
  }
  return file
}

/** The share of the rows that stay blank. Decodes the file, at an eighth of its size if it is large. */
export async function missingShareOfJpeg(completed: Buffer, { height, space }: Metadata): Promise<number> {
  const rows = Math.min(height, probeSide)
  const probe = (failOn: 'none' | 'warning') =>
    sharp(completed, { failOn, ignoreIcc: true, limitInputPixels: false }).resize(probeSide, rows, {
      fit: 'fill',
    })
  const image = probe('none')
  if (space === 'cmyk') image.pipelineColourspace('cmyk').toColourspace('cmyk')
  const samples = await image.raw().toBuffer()
  const present = samples.findLastIndex((value) => Math.abs(value - blankValue) > 1) + 1
  if (present === samples.length) return 0
  // The picture itself may end in that grey. Then libjpeg has nothing to warn about.
  return probe('warning')
    .raw()
    .toBuffer()
    .then(
      () => 0,
      () => 1 - present / samples.length,
    )
}
