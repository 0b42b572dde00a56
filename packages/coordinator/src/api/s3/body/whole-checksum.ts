// Compares the checksum of an object with those of its parts, without reading a byte. For the algorithms that stores do not record.
import { ApiError } from '../../common/api-error.js'
import { type ChecksumKind, decodeDigest } from './checksums.js'

export interface SaidChecksums {
  readonly header: string
  /** With `-<count of parts>` it can only be the checksum of the checksums. */
  readonly whole: string
  readonly parts: readonly (string | undefined)[]
  readonly sizesBytes: readonly number[]
}

/** Returns the type of checksum that matches, or undefined if that of a part is missing. Throws InvalidRequest and BadDigest. */
export async function checkWholeChecksum(
  { sizeBytes, polynomial, begin }: ChecksumKind,
  { header, whole, parts, sizesBytes }: SaidChecksums,
): Promise<'COMPOSITE' | 'FULL_OBJECT' | undefined> {
  const decode = (text = '') => {
    const digest = decodeDigest(text, sizeBytes)
    if (digest === undefined) throw new ApiError('InvalidRequest', `A value for ${header} is invalid.`)
    return digest
  }
  const [text, count] = whole.split('-')
  const declared = decode(text)
  if (begin === undefined || !parts.every(Boolean)) return undefined
  const digests = parts.map(decode)
  const digester = await begin()
  digester.update(Buffer.concat(digests))
  if (digester.digest().equals(declared) && Number(count ?? parts.length) === parts.length) return 'COMPOSITE'
  if (count === undefined && polynomial !== undefined) {
    const append = appender(polynomial, sizeBytes)
    const sum = digests.reduce(
      (before, digest, at) => append(before, sizesBytes[at] ?? 0) ^ numberOf(digest),
      0n,
    )
    if (sum === numberOf(declared)) return 'FULL_OBJECT'
  }
  throw new ApiError('BadDigest', `The parts do not fit ${header}`)
}

function numberOf(digest: Buffer): bigint {
  return BigInt(`0x${digest.toString('hex')}`)
}

/** The effect of appended bytes on a CRC: each multiplies it by x^8. As in combineChecksums(), but for any width. */
function appender(polynomial: bigint, widthBytes: number): (crc: bigint, lengthBytes: number) => bigint {
  const one = 1n << BigInt(8 * widthBytes - 1)
  const multiply = (left: bigint, right: bigint) => {
    let product = 0n
    for (let bit = one, shifted = right; bit > 0n; bit >>= 1n) {
      if (left & bit) product ^= shifted
      shifted = shifted & 1n ? (shifted >> 1n) ^ polynomial : shifted >> 1n
    }
    return product
  }
  const powers = new Map([
    [0, one],
    [1, one >> 8n],
  ])
  const powerOf = (lengthBytes: number): bigint => {
    const half = Math.floor(lengthBytes / 2)
    const power = powers.get(lengthBytes) ?? multiply(powerOf(half), powerOf(lengthBytes - half))
    powers.set(lengthBytes, power)
    return power
  }
  return (crc, lengthBytes) => multiply(powerOf(lengthBytes), crc)
}
