import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  blockHeaderBytes,
  decodeIndexHeader,
  encodeBlock,
  encodeIndexHeader,
  encodeRecord,
  indexHeaderBytes,
  type IndexRecord,
  readBlock,
  recordsOf,
} from '../../../src/engine/volume/index-format.js'
import { needleLength1 } from '../../../src/engine/volume/needle-format.js'
import type { VolumeFormat } from '../../../src/engine/volume/superblock.js'
import { flipEachBit, indexRecord } from '../../helpers/needles.js'

const salt = Buffer.from('000102030405060708090a0b0c0d0e0f', 'hex')
const superblock = { volumeId: 7, salt, createdAtMs: 0, storeId: 513 }
const formats: VolumeFormat[] = [1, 2]
const damage = indexRecord({
  offsetBytes: 136,
  lengthBytes: 3_000_000_000,
  version: 0n,
  damage: true,
  dataLength: 0,
  dataChecksum: 0,
  contentTypeLength: 0,
  name: Buffer.alloc(0),
})
/** A photo and a damaged region. */
const records = {
  1: [indexRecord({ lengthBytes: 64 }), { ...damage, offsetBytes: 128 }],
  2: [indexRecord({ expirySeconds: 1_800_000_000, detailsChecksum: 0x1234_5678 }), damage],
}
const goldenHeader = {
  1: '4250494e444558310700000001020000000102030405060708090a0b0c0d0e0f00000000005260f5',
  2: '4250494e444558320700000001020000000102030405060708090a0b0c0d0e0f000000006c396850',
}
const goldenBlock = {
  1:
    '4950424b0a8f1e073a00000002000000805ed0b200000000342a5634129001000800000005000000a230e4c4' +
    '0a000a00636174732f312e6a7067000000000000000010000000c00b5a160000000000000002',
  2:
    '4950424bb7c99e945200000002000000885ed0b200000000342a5634129001000800000005000000a230e4c4' +
    '0a000a000900000000d2496b78563412636174732f312e6a7067' +
    '000000000000000011000000000000000000000000000002c00b5a160000000000000000',
}

function recordsIn(bytes: Buffer, format: VolumeFormat): IndexRecord[] | undefined {
  const block = readBlock(bytes, 0)
  if (block === undefined || block === 'incomplete') return undefined
  return recordsOf({ format, bytes, start: block.start, count: block.records })
}

test.each(formats)('an index header of format %i has exactly these bytes and reads back', (format) => {
  expect(encodeIndexHeader({ ...superblock, format }).toString('hex')).toBe(goldenHeader[format])
  expect(decodeIndexHeader(Buffer.from(goldenHeader[format], 'hex'))).toEqual({ ...superblock, format })
})

test.each(formats)('a block of format %i has exactly these bytes and reads back', (format) => {
  const coversToBytes = format === 1 ? 3_000_000_128 : 3_000_000_136
  const bytes = encodeBlock(
    records[format].map((record) => encodeRecord(record, format)),
    coversToBytes,
  )
  expect(bytes.toString('hex')).toBe(goldenBlock[format])
  expect(recordsIn(Buffer.from(goldenBlock[format], 'hex'), format)).toEqual(records[format])
  expect(readBlock(bytes, 0)).toEqual({
    start: blockHeaderBytes,
    end: bytes.length,
    records: 2,
    coversToBytes,
  })
})

test('version 1.0.0 does not mistake a log of format 2 for one of its own', () => {
  expect(Buffer.from(goldenHeader[2], 'hex').toString('latin1', 0, 8)).not.toBe('BPINDEX1')
})

test.each(formats)(
  'no truncation and no flipped bit of an index header of format %i is accepted',
  (format) => {
    const bytes = Buffer.from(goldenHeader[format], 'hex')
    for (let length = 0; length < indexHeaderBytes; length++) {
      expect(decodeIndexHeader(bytes.subarray(0, length))).toBeUndefined()
    }
    flipEachBit(bytes, (flipped, bit) => expect(decodeIndexHeader(flipped), `bit ${bit}`).toBeUndefined())
  },
)

test.each(formats)('no truncation and no flipped bit of a block of format %i is accepted', (format) => {
  const bytes = Buffer.from(goldenBlock[format], 'hex')
  for (let length = 0; length < bytes.length; length++) {
    expect(readBlock(bytes.subarray(0, length), 0), `${length} bytes`).toBe('incomplete')
  }
  flipEachBit(bytes, (flipped, bit) => expect(recordsIn(flipped, format), `bit ${bit}`).toBeUndefined())
})

test.each(formats)('any records of format %i read back as they were written, in order', async (format) => {
  const anyRecord = fc
    .record({
      slot: fc.integer({ min: 8, max: 2 ** 29 - 1 }),
      units: fc.integer({ min: 6, max: 2 ** 28 }),
      version: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
      tombstone: fc.boolean(),
      kind: fc.integer({ min: 0, max: 63 }),
      dataLength: fc.integer({ min: 0, max: 2 ** 30 }),
      dataChecksum: fc.integer({ min: 0, max: 2 ** 32 - 1 }),
      contentTypeLength: fc.integer({ min: 0, max: 255 }),
      expirySeconds: fc.integer({ min: 0, max: 2 ** 32 - 1 }),
      detailsChecksum: fc.integer({ min: 0, max: 2 ** 32 - 1 }),
      name: fc.uint8Array({ minLength: 1, maxLength: 1024 }),
    })
    .map(({ slot, units, name, ...rest }) => {
      const offsetBytes = slot * 8
      const record = indexRecord({ ...rest, offsetBytes, lengthBytes: units * 8, name: Buffer.from(name) })
      if (format === 2) return record
      const lengthBytes = needleLength1({ ...record, nameLength: name.length })
      return { ...record, lengthBytes, kind: 0, expirySeconds: 0, detailsChecksum: 0 }
    })
  await fc.assert(
    fc.property(fc.array(anyRecord, { maxLength: 20 }), fc.integer({ min: 64 }), (given, coversToBytes) => {
      const bytes = encodeBlock(
        given.map((record) => encodeRecord(record, format)),
        coversToBytes,
      )
      expect(recordsIn(bytes, format)).toEqual(given)
      expect(readBlock(bytes, 0)).toMatchObject({ coversToBytes })
    }),
  )
})
