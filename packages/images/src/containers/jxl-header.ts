// Reads the image header of JPEG XL (ISO/IEC 18181-1), since the decoder does not say whether there is transparency. Pure.
import { boxesIn } from './iso-boxes.js'

/** The four forms of an integer, each as its smallest value and its number of bits. */
type Forms = readonly [number, number, number, number, number, number, number, number]

const side: Forms = [1, 9, 1, 13, 1, 18, 1, 30]
const ratios = [
  [1, 1],
  [12, 10],
  [4, 3],
  [3, 2],
  [16, 9],
  [5, 4],
  [2, 1],
] as const
const headerBytesMax = 256

/** Throws a RangeError if the header is incomplete. */
export function jxlHeaderOf(file: Buffer): {
  width: number
  height: number
  hasAlpha: boolean
  isAnimated?: true
} {
  const reader = new BitReader(codestreamStartOf(file))
  if (reader.bits(16) !== 0x0a_ff) throw new RangeError('no JPEG XL codestream')
  const [across, down] = readSize(reader)
  const { orientation, ...rest } = reader.flag() ? { orientation: 1, hasAlpha: false } : readMetadata(reader)
  const [width, height] = orientation > 4 ? [down, across] : [across, down]
  return { width, height, ...rest }
}

/** A container has the codestream in one box, or in several that each begin with their number. */
function codestreamStartOf(file: Buffer): Buffer {
  if (file[0] === 0xff) return file
  const parts = boxesIn(file).filter(({ type }) => type === 'jxlc' || type === 'jxlp')
  return Buffer.concat(parts.map(({ type, body }) => body.subarray(type === 'jxlp' ? 4 : 0, headerBytesMax)))
}

function readSize(reader: BitReader): [width: number, height: number] {
  const isSmall = reader.flag()
  const readSide = () => (isSmall ? 8 * (1 + reader.bits(5)) : reader.integer(side))
  const height = readSide()
  const ratio = ratios[reader.bits(3) - 1]
  return [ratio === undefined ? readSide() : Math.floor((height * ratio[0]) / ratio[1]), height]
}

function readMetadata(reader: BitReader): { orientation: number; hasAlpha: boolean; isAnimated?: true } {
  let orientation = 1
  let isAnimated = false
  if (reader.flag()) {
    orientation += reader.bits(3)
    // The recommended display size.
    if (reader.flag()) readSize(reader)
    if (reader.flag()) skipPreview(reader)
    isAnimated = reader.flag()
    if (isAnimated) skipAnimation(reader)
  }
  const isFloat = reader.flag()
  reader.integer([0, 0, 0, 0, 0, 0, 1, 6])
  // The bits of the exponent, and whether 16-bit buffers suffice.
  reader.bits(isFloat ? 5 : 1)
  // Other extra channels are rare, and counting one as transparency only makes the variant a PNG.
  return { orientation, hasAlpha: reader.bits(2) > 0, ...(isAnimated && { isAnimated }) }
}

function skipPreview(reader: BitReader): void {
  const forms: Forms = reader.flag() ? [16, 0, 32, 0, 1, 5, 33, 9] : [1, 6, 65, 8, 321, 10, 1_345, 12]
  reader.integer(forms)
  if (reader.bits(3) === 0) reader.integer(forms)
}

/** The two parts of the tick rate, the number of loops, and whether there are timecodes. */
function skipAnimation(reader: BitReader): void {
  reader.integer([100, 0, 1_000, 0, 1, 10, 1, 30])
  reader.integer([1, 0, 1_001, 0, 1, 8, 1, 10])
  reader.integer([0, 0, 0, 3, 0, 16, 0, 32])
  reader.flag()
}

/** The least significant bit comes first. */
class BitReader {
  readonly #bytes: Buffer
  #at = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  bits(count: number): number {
    let value = 0
    for (let bit = 0; bit < count; bit++, this.#at++)
      value += ((this.#bytes.readUInt8(this.#at >> 3) >> (this.#at % 8)) & 1) * 2 ** bit
    return value
  }

  flag(): boolean {
    return this.bits(1) === 1
  }

  integer(forms: Forms): number {
    const [smallest = 0, count = 0] = forms.slice(2 * this.bits(2))
    return smallest + this.bits(count)
  }
}
