// Finds the colour space in the chunks of a PNG file. Pure.
import {
  bt709,
  type ColourSpace,
  conversionMatrix,
  fromCodePoints,
  hasSrgbPrimaries,
  hdrSpaceOfProfile,
} from './colour-space.js'
import { uintAt } from '../containers/iso-boxes.js'

const chunksMax = 4_096
/** In a PNG, Chromium displays the curves of BT.601, BT.709 and BT.2020 with the gamma of BT.1886. */
const cameraCurves = new Set([1, 6, 14, 15])
const none = Buffer.alloc(0)

/**
 * Applies the precedence of the PNG specification: cICP, then iCCP, then sRGB, then gAMA with cHRM. Undefined if the profile decides,
 * or if the file says nothing other than sRGB. A cICP that names sRGB is returned, because it overrides the profile.
 */
export function pngColourSpace(file: Buffer, profile: Buffer | undefined): ColourSpace | undefined {
  const chunks = headerChunks(file)
  const numberIn = (type: string, index: number) => uintAt(chunks.get(type) ?? none, 4 * index, 4)
  const [primaries = 0, transfer = 0, matrix, isFullRange] = chunks.get('cICP') ?? none
  // Browsers ignore a cICP chunk with a limited range.
  if (matrix === 0 && isFullRange === 1 && primaries !== 2 && transfer !== 2) {
    const peakNits = (numberIn('cLLI', 0) || numberIn('mDCV', 4)) / 10_000
    return {
      ...fromCodePoints({ primaries, transfer }),
      ...(cameraCurves.has(transfer) && { transfer: 2.4 }),
      peakNits,
    }
  }
  if (profile !== undefined) return hdrSpaceOfProfile(profile)
  if (chunks.has('sRGB') || numberIn('gAMA', 0) === 0) return undefined
  const exponent = 100_000 / numberIn('gAMA', 0)
  // cHRM begins with white.
  const stated = [2, 3, 4, 5, 6, 7, 0, 1].map((index) => numberIn('cHRM', index) / 100_000)
  const isUsable = conversionMatrix({ from: stated, to: bt709 })
    .flat()
    .every((factor) => Math.abs(factor) < 100)
  const space = { primaries: isUsable && numberIn('cHRM', 1) > 0 ? stated : bt709, transfer: exponent }
  // A gamma of 2.2 is how many programs say sRGB.
  return Math.abs(exponent / 2.2 - 1) < 0.05 && hasSrgbPrimaries(space.primaries) ? undefined : space
}

/** The first chunk of each type before the pixels. */
function headerChunks(file: Buffer): Map<string, Buffer> {
  const chunks = new Map<string, Buffer>()
  for (let at = 8, count = 0; at + 8 <= file.length && count < chunksMax; count++) {
    const type = file.toString('latin1', at + 4, at + 8)
    const end = at + 8 + file.readUInt32BE(at)
    if (type === 'IDAT') break
    if (!chunks.has(type)) chunks.set(type, file.subarray(at + 8, end))
    at = end + 4
  }
  return chunks
}
