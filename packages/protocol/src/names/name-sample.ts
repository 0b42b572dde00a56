import { crc32 } from 'node:zlib'

/**
 * Whether a stored name is among one name in `sample`. Stores and coordinators must select the same names. CRC-32 is linear, so it is
 * mixed, or names that count upwards would be selected in patterns.
 */
export function isInSample(name: string | Buffer, sample = 1): boolean {
  return sample === 1 || Math.imul(crc32(name), 0x9e37_79b1) >>> 0 < 2 ** 32 / sample
}
