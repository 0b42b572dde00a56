// Most photos with a profile are in sRGB. Converting them changes nothing, but costs some milliseconds, and more for each megapixel.
import { hash } from 'node:crypto'
import sharp from 'sharp'
import { pixelsAsTiff } from '../containers/pixels-as-tiff.js'

const knownMax = 100
/** Of each primary. A last row has every grey. */
const levels = 16
/** Profiles store the curve of sRGB with different precision. */
const errorMax = 1

/** By the hash of the profile, the oldest first. */
const known = new Map<string, boolean>()

/** Whether the profile leaves a sample of 8-bit colours as they are. There are many profiles of sRGB, and their names prove nothing. */
export async function isSrgbProfile(icc: Buffer): Promise<boolean> {
  const id = hash('sha256', icc)
  const isSrgb = known.get(id) ?? (await keepsColours(icc))
  known.set(id, isSrgb)
  if (known.size > knownMax) known.delete(known.keys().next().value as string)
  return isSrgb
}

async function keepsColours(icc: Buffer): Promise<boolean> {
  const width = levels * levels
  const rows = Array.from({ length: levels + 1 }, (_, y) =>
    Buffer.from(
      Array.from({ length: width }, (_, x) =>
        y === levels
          ? [x, x, x]
          : [x % levels, Math.floor(x / levels), y].map((level) => (level * 255) / (levels - 1)),
      ).flat(),
    ),
  )
  const tiff = pixelsAsTiff({ width, height: rows.length, channels: 3, icc }, (y) => rows[y] as Buffer)
  const converted = await sharp(tiff, { failOn: 'none' }).raw().toBuffer()
  return Buffer.concat(rows).every((value, at) => Math.abs(value - converted.readUInt8(at)) <= errorMax)
}
