// Decides whether a version before 2.0.0 may have made a variant wrongly. Pure, and never throws.
import { isPremultiplied, withTurnedAlpha } from './containers/avif-alpha.js'
import { declaredFrames } from './containers/declared-frames.js'
import { hasScaledFullChroma } from './containers/hevc-parameters.js'
import { jxlHeaderOf } from './containers/jxl-header.js'
import { directoriesOf, tagOf } from './containers/tiff-structure.js'
import type { Picture } from './job.js'
import { sniff } from './sniff.js'
import type { Variant } from './variant.js'

/** The first bytes of an original that have its EXIF block, or its boxes. */
export const judgedBytes = 131_072

/** `start` has the first `judgedBytes` of the original. In doubt, the variant is outdated. */
export async function isOutdated({ data }: Picture, variant: Variant, start: Buffer): Promise<boolean> {
  const type = (await sniff(start)) ?? ''
  if (declaredFrames(start, type) > 1) return true
  switch (type) {
    case 'image/jpeg':
      return start.includes('R03\0')
    case 'image/tiff':
      return ![1, 2, 4, 8, 16].includes(tagOf(directoriesOf(start)[0], 'bitsPerSample'))
    case 'image/avif':
      return isPremultiplied(start) || withTurnedAlpha(start) !== undefined
    case 'image/heic':
      return hasScaledFullChroma(start)
    case 'image/jxl':
      return Promise.try(() => jxlHeaderOf(start).isAnimated === true).catch(() => true)
    case 'image/gif': {
      // Each frame of an animation has such a block.
      const isStill =
        start.length < judgedBytes && start.indexOf('21f904', 'hex') === start.lastIndexOf('21f904', 'hex')
      return !isStill && !data.includes('ANMF') && !data.includes('NETSCAPE2.0')
    }
    default:
      return type === 'image/webp' && variant.isFacts !== true && mayReduceWebp(variant, start)
  }
}

/** An animation counts too, because it may have the wrong speed. */
function mayReduceWebp({ width = Infinity, height = Infinity, edits }: Variant, start: Buffer): boolean {
  return edits !== undefined || Math.min(width, height) < longSideOfWebp(start) || start.includes('ANIM')
}

/** See RFC 9649. */
function longSideOfWebp(start: Buffer): number {
  if (start.length < 30) return Infinity
  const kind = start.toString('latin1', 12, 16)
  if (kind === 'VP8X') return 1 + Math.max(start.readUIntLE(24, 3), start.readUIntLE(27, 3))
  if (kind === 'VP8 ') return Math.max(start.readUInt16LE(26) & 0x3fff, start.readUInt16LE(28) & 0x3fff)
  const sides = start.readUInt32LE(21)
  return 1 + Math.max(sides & 0x3fff, (sides >> 14) & 0x3fff)
}
