// Reads the sequence parameter set of a HEIC (ITU-T H.265, 7.3.2.2), to find what libde265 1.0.15 decodes wrongly. Pure, and never throws.
import { bitReader, primaryProperties, uintAt } from './iso-boxes.js'

const sequenceType = 33

/** Whether the primary image has 4:4:4 chroma and scaling lists. The decoder then takes the wrong list for blocks of 32 x 32. */
export function hasScaledFullChroma(file: Buffer): boolean {
  const hvcC = primaryProperties(file).find(({ type }) => type === 'hvcC')?.body
  if (hvcC === undefined) return false
  const bits = bitReader(sequenceSetIn(hvcC))
  const golomb = () => {
    let zeros = 0
    while (zeros < 32 && bits(1) === 0) zeros++
    return 2 ** zeros - 1 + bits(zeros)
  }
  const skipGolombs = (count: number) => Array.from({ length: count }, golomb)
  bits(20)
  const layers = bits(3)
  bits(97) // The profile and the level, which the layers may repeat.
  const present = Array.from({ length: layers && 8 }, () => 88 * bits(1) + 8 * bits(1))
  bits(present.reduce((sum, count) => sum + count, 0))
  golomb()
  if (golomb() !== 3) return false
  bits(1)
  skipGolombs(2) // The size, and then the window.
  if (bits(1)) skipGolombs(4)
  skipGolombs(3) // The bit depths and the picture order. Then the buffers of each layer, and the sizes of blocks.
  skipGolombs(3 * (bits(1) ? layers + 1 : 1) + 6)
  return bits(1) === 1
}

/** Without the bytes that prevent start codes. Empty if there is none. */
function sequenceSetIn(hvcC: Buffer): Buffer {
  for (let at = 23; at < hvcC.length;) {
    const [type, count] = [uintAt(hvcC, at, 1) & 63, uintAt(hvcC, at + 1, 2)]
    at += 3
    if (type === sequenceType)
      return Buffer.from(hvcC.toString('latin1', at + 2, at + 256).replaceAll('\0\0\x03', '\0\0'), 'latin1')
    for (let unit = 0; unit < count && at < hvcC.length; unit++) at += 2 + uintAt(hvcC, at, 2)
  }
  return Buffer.alloc(0)
}
