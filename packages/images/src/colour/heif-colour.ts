// Finds the colour space of the primary image in an AVIF or HEIC file. Pure.
import { av1CodePoints, type CodePoints } from './av1-colour.js'
import { type ColourSpace, fromCodePoints, hdrSpaceOfProfile, srgb, unlessSrgb } from './colour-space.js'
import { primaryData, primaryProperties, uintAt } from '../containers/iso-boxes.js'

/** Undefined for sRGB, and if an ICC profile describes the decoded pixels. */
export function heifColourSpace(file: Buffer): ColourSpace | undefined {
  const properties = primaryProperties(file)
  const bodyOf = (type: string, kind = '') =>
    properties
      .find((box) => box.type === type && box.body.toString('latin1', 0, kind.length) === kind)
      ?.body.subarray(kind.length)
  const nclx = bodyOf('colr', 'nclx')
  const av1C = bodyOf('av1C')
  const clli = bodyOf('clli')
  const profile = bodyOf('colr', 'prof') ?? bodyOf('colr', 'rICC')
  const codes = nclx ? nclxCodePoints(nclx) : av1C && av1CodePoints(primaryData(file))
  // libheif expands the range only when it converts from YCbCr.
  const isGrey = av1C !== undefined && (uintAt(av1C, 2, 1) & 0x10) !== 0
  const isLimitedRange = isGrey && codes?.isFullRange === false
  const space = profile === undefined ? codes && fromCodePoints(codes) : hdrSpaceOfProfile(profile)
  return unlessSrgb({ ...(space ?? srgb), isLimitedRange, peakNits: clli && uintAt(clli, 0, 2) })
}

function nclxCodePoints(nclx: Buffer): CodePoints {
  return {
    primaries: uintAt(nclx, 0, 2),
    transfer: uintAt(nclx, 2, 2),
    isFullRange: uintAt(nclx, 6, 1) >= 0x80,
  }
}
