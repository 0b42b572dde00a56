// The photos of the site. Everything about a photo follows from its number, so that every response can be checked.
import assert from 'node:assert/strict'
import { createHash, hash } from 'node:crypto'

/**
 * `photos` does not count the deleted ones. `large` of the photos have `largeBytes`, and the others have 4 bytes.
 * @typedef {{ photos: number, large: number, shards: number, copies: number }} Shape
 */

export const largeBytes = 200_000
export const pageNames = 1_000
/** A folder has the photos of about one day at full size. */
export const folderPhotos = 2 ** 16
/** For every 20 photos, one more was uploaded and deleted. */
const deletedEvery = 21
const noise = createHash('shake128', { outputLength: largeBytes }).digest()
const hexOfByte = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'))

/** Several times as fast as toString(16). @param {number} number only its lowest 16 bits count */
export const hex16 = (number) => `${hexOfByte[(number >>> 8) & 255]}${hexOfByte[number & 255]}`

/** The uploads are numbered from 0, in the order of their age. @param {Shape} shape */
export const uploadCount = ({ photos }) => photos + Math.floor(photos / (deletedEvery - 1))

/** @param {number} number */
export const isDeleted = (number) => number % deletedEvery === deletedEvery - 1

/** @param {Shape} shape @param {number} number */
export const shardOf = ({ shards }, number) => (Math.imul(number, 0x9e37_79b1) >>> 12) % shards

/** The large photos have multiples of this number, so none of them is deleted. @param {Shape} shape */
export const largeStep = (shape) => deletedEvery * Math.floor(uploadCount(shape) / deletedEvery / shape.large)

/** @param {Shape} shape @param {number} number */
export const isLarge = (shape, number) =>
  number % largeStep(shape) === 0 && number / largeStep(shape) < shape.large

/** The position of a photo in a listing. Within a folder, names arrive in no order. @param {number} number */
const positionOf = (number) => (number & ~0xffff) | (Math.imul(number, 0x9e37) & 0xffff)

/** The inverse of positionOf(). @param {number} position */
const numberAt = (position) => (position & ~0xffff) | (Math.imul(position, 0x7787) & 0xffff)

/** @param {number} number */
export const folderOf = (number) => `${hex16(number >>> 16)}/`

/** Such as `01a3/9f3c.jpg`. @param {number} number */
export const keyOf = (number) => `${folderOf(number)}${hex16(positionOf(number))}.jpg`

/** @param {Shape} shape @param {number} number */
export function bodyOf(shape, number) {
  const body = isLarge(shape, number) ? Buffer.from(noise) : Buffer.allocUnsafe(4)
  body.writeUInt32BE(number)
  return body
}

/** Unlike bodyOf(), it copies nothing. @param {Shape} shape @param {number} number @param {Buffer} body */
export function isBodyOf(shape, number, body) {
  return (
    body.subarray(4).equals(noise.subarray(4, isLarge(shape, number) ? largeBytes : 4)) &&
    body.readUInt32BE() === number
  )
}

/** The steps delete and restore only these photos, and the clients leave them alone. @param {number} number */
export const isForSteps = (number) => number % deletedEvery === 1

/** The keys of photos for the steps, spread evenly over the site from a random one on. @param {Shape} shape @param {number} count */
export function keysForSteps(shape, count) {
  const step = Math.floor(uploadCount(shape) / deletedEvery / count)
  const first = Math.floor(Math.random() * step)
  return Array.from({ length: count }, (_, at) => keyOf((first + at * step) * deletedEvery + 1))
}

/** Throws unless a listing has exactly the photos after a key, with their MD5 sums. @param {Shape} shape @param {number} after @param {string} xml */
export function checkPage(shape, after, xml) {
  const listed = [...xml.matchAll(/<Key>(.*?)<\/Key>.*?<ETag>.*?([0-9a-f]{32})/g)]
  assert.equal(listed.length, pageNames, `The page after ${keyOf(after)} is short`)
  let position = positionOf(after)
  for (const [, key, etag] of listed) {
    do position++
    while (isDeleted(numberAt(position)) || numberAt(position) >= uploadCount(shape))
    const number = numberAt(position)
    assert.equal(`${key} ${etag}`, `${keyOf(number)} ${hash('md5', bodyOf(shape, number))}`)
  }
}
