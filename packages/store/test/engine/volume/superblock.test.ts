import { crc32 } from 'node:zlib'
import { expect, test } from 'vitest'
import { StoreError } from '../../../src/index.js'
import {
  decodeSuperblock,
  encodeSuperblock,
  superblockBytes,
  type VolumeFormat,
} from '../../../src/engine/volume/superblock.js'
import { flipEachBit } from '../../helpers/needles.js'

const salt = Buffer.from('000102030405060708090a0b0c0d0e0f', 'hex')
const common = { volumeId: 7, salt, createdAtMs: 1_700_000_000_000, storeId: 513 }
const golden = {
  1:
    '4250564f4c554d310100000007000000000102030405060708090a0b0c0d0e0f0068e5cf8b01000001020000' +
    '00000000000000000000000000000000f8022919',
  2:
    '4250564f4c554d310200000007000000000102030405060708090a0b0c0d0e0f0068e5cf8b01000001020000' +
    '020000000000000000000000000000008c23dc24',
}
const formats: VolumeFormat[] = [1, 2]

test('a superblock of format 1 stays readable', () => {
  expect(decodeSuperblock(Buffer.from(golden[1], 'hex'))).toEqual({ ...common, format: 1 })
})

test('a superblock of format 2 has exactly these bytes and reads back', () => {
  const superblock = { ...common, format: 2, writer: 'large' } as const
  expect(encodeSuperblock(superblock).toString('hex')).toBe(golden[2])
  expect(decodeSuperblock(Buffer.from(golden[2], 'hex'))).toEqual(superblock)
})

test.each(formats)('no truncation and no flipped bit of a superblock of format %i is accepted', (format) => {
  const bytes = Buffer.from(golden[format], 'hex')
  for (let length = 0; length < superblockBytes; length++) {
    expect(decodeSuperblock(bytes.subarray(0, length))).toBeUndefined()
  }
  flipEachBit(bytes, (flipped, bit) => expect(decodeSuperblock(flipped), `bit ${bit}`).toBeUndefined())
})

test('an intact superblock of a later format is FORMAT_UNKNOWN, not damage', () => {
  const bytes = Buffer.from(golden[2], 'hex')
  bytes.writeUInt32LE(3, 8)
  bytes.writeUInt32LE(crc32(bytes.subarray(0, 60)), 60)
  expect(() => decodeSuperblock(bytes)).toThrow(StoreError)
  expect(() => decodeSuperblock(bytes)).toThrow(/format version 3.*newer release/)
})

test('version 1.0.0 sees the superblock as a later format, and rejects it', () => {
  const bytes = encodeSuperblock({ ...common, format: 2 })
  // What 1.0.0 checked, in this order: the magic, the checksum, and the format, of which it knew only 1.
  expect(bytes.toString('latin1', 0, 8)).toBe('BPVOLUM1')
  expect(bytes.readUInt32LE(60)).toBe(crc32(bytes.subarray(0, 60)))
  expect(bytes.readUInt32LE(8)).toBe(2)
})
