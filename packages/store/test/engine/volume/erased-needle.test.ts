// An erased needle is valid from its first 8 bytes on, whatever else of it has reached the disk.
import { expect, test } from 'vitest'
import { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { encodeErasedPrefix, erasingBytes, readAnyHeader } from '../../../src/engine/volume/erased-needle.js'
import { needleKinds, readNeedleHeader, volumeSeed } from '../../../src/engine/volume/needle-format.js'
import { hasOldBytes } from '../../../src/engine/volume/old-bytes.js'
import { encodeNeedle, flipEachBit, needleFields } from '../../helpers/needles.js'

const place = { seed: volumeSeed(Buffer.alloc(16, 7)), offsetBytes: 480 }
const sectorBytes = 8
const data = Buffer.from('a photo that had to be forgotten')
const fields = needleFields(data, {
  metadata: Buffer.from('x-amz-meta-of: jane\r\n'),
  expirySeconds: 1_800_000_000,
})
const old = encodeNeedle(fields, data, place)
const needle = { ...fields, lengthBytes: old.length }
const prefix = encodeErasedPrefix(needle, place)
const erased = Buffer.concat([prefix], old.length)
const erasedHeader = { kind: needleKinds.erased, dataLength: 0, tombstone: false, lengthBytes: old.length }

const holdsOld = (bytes: Buffer) =>
  hasOldBytes(needle, place, (position, lengthBytes) => {
    const at = position - place.offsetBytes
    return Promise.resolve(bytes.subarray(at, at + lengthBytes))
  })

test('the first 8 bytes make it an erased one, and any part of the rest may follow', async () => {
  expect(readAnyHeader(old, 0, place)).toEqual(readNeedleHeader(old, 0, place))
  const begun = Buffer.concat([prefix.subarray(0, erasingBytes), old.subarray(erasingBytes)])
  expect(readAnyHeader(begun, 0, place)).toMatchObject(erasedHeader)
  const random = new SeededRandom(5)
  for (let torn = 0; torn < 200; torn++) {
    const bytes = Buffer.from(begun)
    for (let at = erasingBytes; at < old.length; at += sectorBytes)
      if (random.chance(0.5)) erased.copy(bytes, at, at, at + sectorBytes)
    expect(readAnyHeader(bytes, 0, place)).toMatchObject(erasedHeader)
    expect(await holdsOld(bytes)).toBe(!bytes.equals(erased))
  }
  expect(await holdsOld(erased)).toBe(false)
})

test('no flipped bit of the significant bytes is accepted, and no byte of the old needle is overlooked', async () => {
  const counts = [...erased.keys()].filter(
    (at) => at < 16 || [24, 25, 32, 33, 34, 35].includes(at) || (at >= 40 && at < prefix.length),
  )
  flipEachBit(erased, (flipped, bit) => {
    const header = readAnyHeader(flipped, 0, place)
    if (counts.includes(bit >> 3)) expect(header, `bit ${bit}`).toBeTypeOf('string')
    else expect(header, `bit ${bit}`).toMatchObject(erasedHeader)
  })
  for (let at = prefix.length; at < erased.length; at++) {
    const bytes = Buffer.from(erased)
    bytes[at] = 1
    expect(await holdsOld(bytes), `byte ${at}`).toBe(true)
  }
})

test('it is valid at its own offset of its own volume only, and not when it is truncated', () => {
  expect(readAnyHeader(erased, 0, { ...place, offsetBytes: 488 })).toBe('checksum')
  expect(readAnyHeader(erased, 0, { ...place, seed: place.seed + 1 })).toBe('checksum')
  for (let length = 0; length < prefix.length; length++)
    expect(readAnyHeader(erased.subarray(0, length), 0, place), `${length} bytes`).toBe('truncated')
})
