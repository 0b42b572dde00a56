// The photos of the benchmark, as S3 uploads to a new bucket leave them in a store. Everything about a photo follows from its number.
import { hash } from 'node:crypto'
import { crc32 } from 'node:zlib'

const namespace = '-/b/photos..3f9a1c0b7e2d/'
export const contentType = 'image/jpeg'
/** One photo arrives each second from then on, so the digests have as many hours as those of a store that grew for years. */
const firstAtMs = Date.UTC(2018, 0, 1)
/** Later photos would have versions in the future. */
export const photosMax = 250_000_000
/** The lengths of a photo's needle and of its record in the index log. */
export const storedBytes = { needle: 160, record: 73 }
/** The compacted volume has as many photos as one of 3,500 MiB with photos of 20 KB. */
export const compactedPhotos = 175_000

/** Scatters the 32-bit numbers, so that names do not arrive in order. @param {number} number */
function keyOf(number) {
  const product = Math.imul(number, 0x9e3779b1)
  return Math.imul(product ^ (product >>> 16), 0x85ebca6b) >>> 0
}

/** The inverse of keyOf(). @param {number} key */
export function numberOf(key) {
  const folded = Math.imul(key, 0xa5cb9243)
  return Math.imul(folded ^ (folded >>> 16), 0x0e8b2f51) >>> 0
}

/** Names sort like their keys. @param {number} key */
export function nameOfKey(key) {
  return `${namespace}${hex(key)}.jpg`
}

/** @param {number} number */
export function photo(number) {
  const key = keyOf(number)
  const body = Buffer.allocUnsafe(4)
  body.writeUInt32BE(number)
  return {
    name: nameOfKey(key),
    body,
    version: (BigInt(firstAtMs + number * 1000) << 16n) | BigInt(key & 0xfffe),
    etagAttribute: `${hex(crc32(body))} ${hash('md5', body)}`,
  }
}

const hexOfByte = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'))

/** Several times as fast as toString(16), which treats numbers from 2^31 on as fractions. @param {number} word */
function hex(word) {
  return `${hexOfByte[word >>> 24]}${hexOfByte[(word >>> 16) & 255]}${hexOfByte[(word >>> 8) & 255]}${hexOfByte[word & 255]}`
}
