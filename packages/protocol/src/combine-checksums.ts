// The CRC-32 of two pieces together, from the CRC-32 of each and the length of the second one. zlib calls this crc32_combine(); Node
// does not have it.

/** CRC-32 calculates with polynomials over the field of two elements, modulo this one. The highest bit stands for 1. */
const modulus = 0xedb8_8320 | 0
const one = 1 << 31

function multiply(left: number, right: number): number {
  let product = 0
  let shifted = right | 0
  for (let bits = left; bits !== 0; bits <<= 1) {
    if (bits < 0) product ^= shifted
    shifted = (shifted & 1) === 0 ? shifted >>> 1 : (shifted >>> 1) ^ modulus
  }
  return product
}

/** x to the power of 8, 16, 32 and so on: what 1, 2, 4 and so on more bytes do to a checksum. */
const powers = [1 << 23]
while (powers.length < 31) powers.push(multiply(powers.at(-1) as number, powers.at(-1) as number))

let latest = { lengthBytes: 0, power: one }

function powerOf(lengthBytes: number): number {
  if (latest.lengthBytes === lengthBytes) return latest.power
  let power = one
  for (let bit = 0; lengthBytes >>> bit !== 0; bit++) {
    if (((lengthBytes >>> bit) & 1) === 1) power = multiply(powers[bit] as number, power)
  }
  latest = { lengthBytes, power }
  return power
}

/** `secondBytes` is below 2^31. */
export function combineChecksums(first: number, second: number, secondBytes: number): number {
  return first === 0 ? second : (multiply(powerOf(secondBytes), first) ^ second) >>> 0
}
