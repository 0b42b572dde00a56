// The CRC-32 of photos. On x86, that of Node does not use the processor's instructions for it, and takes three times as long as
// that of the optional package.
import { createRequire } from 'node:module'
import { crc32 as ofNode } from 'node:zlib'
import { createReadStream } from 'node:fs'

type Checksum = (bytes: Uint8Array, before: number) => number

/** For fewer bytes the package saves little, so short commands need not load it. */
const quickBytesMin = 2_048
let quick: Checksum | undefined

/** Like that of node:zlib. `before` is the checksum of what came before these bytes. */
export function crc32(bytes: Uint8Array, before = 0): number {
  return (bytes.length < quickBytesMin ? ofNode : preloadCrc32())(bytes, before)
}

/** A daemon loads the package at its start, because the package aborts the process if memory is short while it loads. */
export function preloadCrc32(): Checksum {
  try {
    return (quick ??= (createRequire(import.meta.url)('@node-rs/crc32') as { crc32: Checksum }).crc32)
  } catch {
    // It was left out, or has no binary for this platform.
    return (quick = ofNode)
  }
}

/** Eight hex digits, the form of a CRC-32 in every text and header. */
export function formatChecksum(checksum: number): string {
  return checksum.toString(16).padStart(8, '0')
}

/** CRC-32 of a file, eight hex digits. A signature needs it before the first byte is sent. */
export function checksumOfFile(path: string): Promise<string> {
  return checksumOfBytes(createReadStream(path) as AsyncIterable<Buffer>)
}

/** CRC-32 of all the bytes, eight hex digits. */
export async function checksumOfBytes(bytes: AsyncIterable<Buffer> | Buffer): Promise<string> {
  let checksum = 0
  for await (const chunk of Buffer.isBuffer(bytes) ? [bytes] : bytes) checksum = crc32(chunk, checksum)
  return formatChecksum(checksum)
}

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

/**
 * The CRC-32 of two pieces together, from the CRC-32 of each and the length of the second one, which is below 2^31. zlib calls this
 * crc32_combine(); Node does not have it.
 */
export function combineChecksums(first: number, second: number, secondBytes: number): number {
  return first === 0 ? second : (multiply(powerOf(secondBytes), first) ^ second) >>> 0
}
