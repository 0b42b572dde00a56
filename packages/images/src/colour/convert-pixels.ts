// Converts pixels to 8-bit sRGB, as Chromium does for a screen without HDR. Pure.
//
// Samples are not proportional to light, and only light can be mixed. So each pixel takes four steps:
//   1. The file's transfer function turns each sample into linear light, in which 1 is the white of a page.
//   2. For HDR, a gain brings light above 1 into the range of the screen.
//   3. A matrix mixes the file's primaries into those of sRGB.
//   4. The result is clipped to 0 to 1, and encoded with the sRGB curve.
// For example, pure red in Display P3 is (1, 0, 0) after step 1 and (1.22, -0.04, -0.02) after step 3. sRGB cannot show that colour, so
// it becomes (255, 0, 0). Steps 1 and 4 use tables, because computing powers for every sample is slow.
import { bt709, bt2020, type ColourSpace, conversionMatrix, type Transfer } from './colour-space.js'

/** Linear light is relative to the reference white of ITU-R BT.2408. */
const whiteNits = 203
/** HLG's nominal peak, and what browsers assume of PQ. */
const defaultPeakNits = 1_000
/** The tables have 14 bits, which is enough for an 8-bit result. */
const tableMax = 2 ** 14 - 1

/** Takes RGB or RGBA samples, and writes as many 8-bit samples. */
export type PixelConverter = (from: Uint8Array | Uint16Array, to: Uint8Array, channels: number) => void

export function pixelConverter(space: ColourSpace, sampleBits: 8 | 16): PixelConverter {
  const { primaries, transfer, isLimitedRange, peakNits } = space
  const isHdr = transfer === 'pq' || transfer === 'hlg'
  const [indexMax, shift] = sampleBits === 8 ? [255, 0] : [tableMax, 2]
  const linear = new Float32Array(indexMax + 1).map((_, index) => {
    const value = isLimitedRange ? ((index / indexMax) * 255 - 16) / 219 : index / indexMax
    return toLinear(transfer, Math.min(1, Math.max(0, value)))
  })
  const encoded = new Uint8Array(tableMax + 1).map((_, index) =>
    Math.round(255 * toSrgbCurve(index / tableMax)),
  )
  const encode = (light: number) =>
    light >= 1 ? 255 : light > 0 ? (encoded[(light * tableMax + 0.5) | 0] ?? 0) : 0
  const [[rr, rg, rb], [gr, gg, gb], [br, bg, bb]] = conversionMatrix({ from: primaries, to: bt709 })
  const gainOf = isHdr ? hdrGain(space, peakNits || defaultPeakNits) : undefined
  return (from, to, channels) => {
    for (let at = 0; at < from.length; at += channels) {
      const r = linear[(from[at] ?? 0) >> shift] ?? 0
      const g = linear[(from[at + 1] ?? 0) >> shift] ?? 0
      const b = linear[(from[at + 2] ?? 0) >> shift] ?? 0
      const gain = gainOf === undefined ? 1 : gainOf(r, g, b)
      to[at] = encode(gain * (rr * r + rg * g + rb * b))
      to[at + 1] = encode(gain * (gr * r + gg * g + gb * b))
      to[at + 2] = encode(gain * (br * r + bg * g + bb * b))
      if (channels === 4) to[at + 3] = (from[at + 3] ?? 0) >> (sampleBits - 8)
    }
  }
}

/** PQ and HLG are defined in ITU-R BT.2100. HLG yields scene light from 0 to 1. */
function toLinear(transfer: Transfer, value: number): number {
  switch (transfer) {
    case 'srgb':
      return value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4
    case 'smpte240':
      return value < 0.0913 ? value / 4 : ((value + 0.1115) / 1.1115) ** (1 / 0.45)
    case 'smpte428':
      return (value ** 2.6 * 52.37) / 48
    case 'pq': {
      const root = value ** (32 / 2523)
      const share = (Math.max(0, root - 107 / 128) / (2413 / 128 - (2392 / 128) * root)) ** (8192 / 1305)
      return (share * 10_000) / whiteNits
    }
    case 'hlg':
      return value <= 0.5 ? value ** 2 / 3 : (Math.exp((value - 0.55991073) / 0.17883277) + 0.28466892) / 12
    default:
      return value ** transfer
  }
}

function toSrgbCurve(light: number): number {
  return light <= 0.0031308 ? 12.92 * light : 1.055 * light ** (1 / 2.4) - 0.055
}

/**
 * Returns the factor for a pixel's linear light. All three channels get the factor of the brightest one in BT.2020, so that the hue
 * stays. An orange of (8, 4, 0) becomes (1, 0.5, 0), whereas limiting each channel by itself would make it nearly yellow.
 */
function hdrGain({ primaries, transfer }: ColourSpace, peakNits: number) {
  const [[rr, rg, rb], [gr, gg, gb], [br, bg, bb]] = conversionMatrix({ from: primaries, to: bt2020 })
  const peak = Math.min(64, Math.max(1, peakNits / whiteNits))
  const toneGain = toneMapping(peak)
  return (r: number, g: number, b: number): number => {
    const red = rr * r + rg * g + rb * b
    const green = gr * r + gg * g + gb * b
    const blue = br * r + bg * g + bb * b
    // From scene light to display light, with HLG's system gamma of 1.2.
    const boost =
      transfer === 'hlg'
        ? (defaultPeakNits / whiteNits) * Math.max(0, 0.2627 * red + 0.678 * green + 0.0593 * blue) ** 0.2
        : 1
    return boost * toneGain(boost * Math.max(red, green, blue))
  }
}

/**
 * The reference white tone mapping of SMPTE ST 2094-50, as a factor. White is dimmed by up to a half, and a quadratic Bézier curve fits
 * the light between white and `peak` into the room above it. With a peak of 1,000 nits, white (203 nits) becomes 0.5, which is 188 of 255
 * in sRGB, and the highlights up to the peak share the values from 188 to 255. Anything brighter becomes 255.
 */
function toneMapping(peak: number): (light: number) => number {
  if (peak === 1) return () => 1
  const white = 1 - 0.5 * Math.min(1, Math.log(peak) / Math.log(defaultPeakNits / whiteNits))
  const controlX = 0.35 + 0.65 / white
  const controlY = 0.35 * white + 0.65
  const square = 1 - 2 * controlX + peak
  const slope = 2 * (controlX - 1)
  return (light) => {
    if (light <= 1) return white
    if (light >= peak) return 1 / light
    const t = (2 * (light - 1)) / (slope + Math.sqrt(slope * slope + 4 * square * (light - 1)))
    return ((1 - t) * ((1 - t) * white + 2 * t * controlY) + t * t) / light
  }
}
