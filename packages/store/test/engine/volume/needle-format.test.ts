// The bytes of a needle, against records written down here: a change of the layout shows up as a failing test. Needles of format 1
// are never written, but must stay readable forever.
import { storedNameBytesMax } from '@backpack/protocol'
import { crc32 } from 'node:zlib'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  chunkBytes,
  chunkChecksum,
  chunkCount,
  contentTypeBytesMax,
  detailsChecksum,
  metadataIn,
  encodeNeedlePrefix,
  headerVersion,
  indexedKind,
  isServable,
  type NeedleFields,
  needleHeaderBytes,
  needleKinds,
  needleLength,
  readNeedleHeader,
  volumeSeed,
  wholeChecksumBytesMax,
} from '../../../src/engine/volume/needle-format.js'
import { dataMatches } from '../../../src/engine/volume/needle-reader.js'
import { encodeNeedle, flipEachBit, needleFields } from '../../helpers/needles.js'

const salt = Buffer.from('000102030405060708090a0b0c0d0e0f', 'hex')
const place = { seed: volumeSeed(salt), offsetBytes: 64 }
const none = Buffer.alloc(0)
const meow = Buffer.from('meow!')
const metadata = Buffer.from('cache-control: max-age=60\r\nx-amz-meta-who: me\r\n')
const version = { versionHigh: 0x0001_9012, versionLow: 0x3456_2a34 }

const golden1 = {
  photo:
    '4e45444c1f140b1d342a56341290010005000000a230e4c40a000a0001000000636174732f312e6a7067696d' +
    '6167652f6a7065676d656f772100000000000000',
  tombstone: '4e45444c7cd88aa0342a563412900100000000000000000001000001010000006100000000000000',
}

const short = { name: Buffer.from('a'), contentType: none }
const golden2: Record<string, { fields: Partial<NeedleFields>; data: Buffer; hex: string }> = {
  'a photo': {
    fields: {},
    data: meow,
    hex:
      '4e45444c06252bbd342a56341290010005000000a230e4c40a000a00020000000900000000000000' +
      '636174732f312e6a7067696d6167652f6a7065676d656f772100000000000000',
  },
  'a photo with details and an end': {
    fields: { metadata, expirySeconds: 1_800_000_000 },
    data: meow,
    hex:
      '4e45444c1a6dd04b342a56341290010005000000a230e4c40a000a0002002f000e00000000d2496b' +
      '636174732f312e6a7067696d6167652f6a706567' +
      '63616368652d636f6e74726f6c3a206d61782d6167653d36300d0a782d616d7a2d6d6574612d77686f3a206d650d0a6d656f7721',
  },
  'a tombstone': {
    fields: { ...short, tombstone: true },
    data: none,
    hex: '4e45444cd16f8076342a5634129001000000000000000000010000010200000006000000000000006100000000000000',
  },
  'erased data': {
    fields: { ...short, kind: needleKinds.erased },
    data: meow,
    hex: '4e45444c08972b10342a56341290010005000000a230e4c401000004020000000600000000000000616d656f77210000',
  },
  parts: {
    fields: { ...short, kind: needleKinds.parts },
    data: meow,
    hex: '4e45444c2506de3a342a56341290010005000000a230e4c401000008020000000600000000000000616d656f77210000',
  },
  'a derived photo': {
    fields: { ...short, kind: needleKinds.derived },
    data: meow,
    hex: '4e45444c3e897223342a56341290010005000000a230e4c40100000c020000000600000000000000616d656f77210000',
  },
  'a kind that nobody has defined yet': {
    fields: { ...short, kind: 62 },
    data: meow,
    hex: '4e45444c825ac253342a56341290010005000000a230e4c4010000f8020000000600000000000000616d656f77210000',
  },
}

/** Whether the bytes would be served: a valid header with all of its data. */
function isAccepted(bytes: Buffer): boolean {
  const header = readNeedleHeader(bytes, 0, place)
  return typeof header !== 'string' && dataMatches(bytes, 0, header)
}

test('a photo of format 1 stays readable', () => {
  const bytes = Buffer.from(golden1.photo, 'hex')
  expect(readNeedleHeader(bytes, 0, place)).toEqual({
    ...version,
    dataLength: 5,
    dataChecksum: crc32('meow!'),
    nameLength: 10,
    contentTypeLength: 10,
    tombstone: false,
    kind: needleKinds.blob,
    metadataLength: 0,
    expirySeconds: 0,
    nameAt: 32,
    prefixBytes: 52,
    lengthBytes: 64,
  })
  expect(isAccepted(bytes)).toBe(true)
})

test('a tombstone of format 1 stays readable', () => {
  const bytes = Buffer.from(golden1.tombstone, 'hex')
  expect(readNeedleHeader(bytes, 0, place)).toMatchObject({
    ...version,
    ...{ tombstone: true, kind: needleKinds.blob, dataLength: 0, nameLength: 1, lengthBytes: 40 },
  })
  expect(isAccepted(bytes)).toBe(true)
})

test.each(Object.entries(golden2))(
  '%s has exactly these bytes, and reads back',
  (_, { fields, data, hex }) => {
    const given = needleFields(data, fields)
    const bytes = encodeNeedle(given, data, place)
    expect(bytes.toString('hex')).toBe(hex)
    const header = readNeedleHeader(bytes, 0, place)
    if (typeof header === 'string') throw new Error(`not accepted: ${header}`)
    expect(header).toEqual({
      ...version,
      dataLength: data.length,
      dataChecksum: crc32(data),
      nameLength: given.name.length,
      contentTypeLength: given.contentType.length,
      tombstone: given.tombstone,
      kind: given.kind,
      metadataLength: given.metadata.length,
      expirySeconds: given.expirySeconds,
      nameAt: 40,
      prefixBytes: 40 + given.name.length + given.contentType.length + given.metadata.length,
      lengthBytes: bytes.length,
    })
    expect(metadataIn(bytes, 0, header).equals(given.metadata)).toBe(true)
    expect(isServable(bytes, 0, header)).toBe(given.kind === needleKinds.blob)
    expect(isAccepted(bytes)).toBe(true)
  },
)

test.each([
  ['cache-control: max-age=60\r\n', needleKinds.blob],
  ['!encrypted: yes\r\ncache-control: max-age=60\r\n', needleKinds.marked],
])('with the metadata %j the index names the kind %i', (text, kind) => {
  const bytes = encodeNeedle(needleFields(meow, { metadata: Buffer.from(text) }), meow, place)
  const header = readNeedleHeader(bytes, 0, place)
  if (typeof header === 'string') throw new Error(header)
  expect(indexedKind(bytes, 0, header)).toBe(kind)
  expect(isServable(bytes, 0, header)).toBe(kind === needleKinds.blob)
})

test('any needle reads back as it was written, at any offset of any volume', async () => {
  await fc.assert(
    fc.property(
      fc.record({
        name: fc.uint8Array({ minLength: 1, maxLength: storedNameBytesMax }),
        contentType: fc.uint8Array({ maxLength: contentTypeBytesMax }),
        metadata: fc.uint8Array({ maxLength: 400 }),
        expirySeconds: fc.integer({ min: 0, max: 2 ** 32 - 1 }),
        version: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
        tombstone: fc.boolean(),
        kind: fc.integer({ min: 0, max: 62 }),
      }),
      fc.uint8Array({ maxLength: 300 }),
      fc.integer({ min: 8, max: 2 ** 29 - 1 }),
      fc.uint8Array({ minLength: 16, maxLength: 16 }),
      (given, data, slot, otherSalt) => {
        const at = { seed: volumeSeed(otherSalt), offsetBytes: slot * 8 }
        const bytes = Buffer.from(data)
        const fields = needleFields(bytes, given)
        const needle = encodeNeedle(fields, bytes, at)
        const header = readNeedleHeader(needle, 0, at)
        if (typeof header === 'string') throw new Error(`not accepted: ${header}`)
        expect(needle.length).toBe(needleLength(fields))
        expect(header.lengthBytes).toBe(needle.length)
        expect(needle.length % 8).toBe(0)
        expect(headerVersion(header)).toBe(given.version)
        const { tombstone, kind, expirySeconds } = given
        expect(header).toMatchObject({ tombstone, kind, expirySeconds })
        const nameEnd = needleHeaderBytes + given.name.length
        expect(needle.subarray(needleHeaderBytes, nameEnd).equals(given.name)).toBe(true)
        expect(metadataIn(needle, 0, header).equals(given.metadata)).toBe(true)
        expect(dataMatches(needle, 0, header)).toBe(true)
      },
    ),
  )
})

test('data above 1 MiB carries a checksum per 256 KiB, after the metadata', () => {
  const data = Buffer.alloc(wholeChecksumBytesMax + 1, 'kitten')
  const prefix = encodeNeedlePrefix(needleFields(data, { metadata }), place)
  const header = readNeedleHeader(prefix, 0, place)
  if (typeof header === 'string') throw new Error(header)
  expect(header.prefixBytes).toBe(needleHeaderBytes + 10 + 10 + metadata.length + 5 * 4)
  for (let chunk = 0; chunk < 5; chunk++) {
    const expected = crc32(data.subarray(chunk * chunkBytes, (chunk + 1) * chunkBytes))
    expect(chunkChecksum(prefix, 0, header, chunk)).toBe(expected)
  }
  expect(chunkCount(wholeChecksumBytesMax)).toBe(0)
})

const wholeNeedles = [
  ...Object.entries(golden1).map(([what, hex]) => ({ what: `${what} of format 1`, hex })),
  ...Object.entries(golden2).map(([what, { hex }]) => ({ what: `${what} of format 2`, hex })),
]

test.each(wholeNeedles)('no truncation of $what is accepted', ({ hex }) => {
  const bytes = Buffer.from(hex, 'hex')
  const dataEnd = dataEndOf(bytes)
  for (let length = 0; length < dataEnd; length++) {
    expect(isAccepted(bytes.subarray(0, length)), `${length} bytes`).toBe(false)
  }
  expect(isAccepted(bytes.subarray(0, dataEnd))).toBe(true)
})

test.each(wholeNeedles)('no flipped bit of $what is accepted; only padding may differ', ({ hex }) => {
  const bytes = Buffer.from(hex, 'hex')
  const visit = (flipped: Buffer, bit: number) => expect(isAccepted(flipped), `bit ${bit}`).toBe(false)
  flipEachBit(bytes, visit, dataEndOf(bytes))
})

function dataEndOf(bytes: Buffer): number {
  const header = readNeedleHeader(bytes, 0, place)
  if (typeof header === 'string') throw new Error(header)
  return header.prefixBytes + header.dataLength
}

test('no flipped bit of a chunk table is accepted', () => {
  const prefix = encodeNeedlePrefix(needleFields(Buffer.alloc(wholeChecksumBytesMax + 1)), place)
  flipEachBit(prefix, (flipped, bit) =>
    expect(readNeedleHeader(flipped, 0, place), `bit ${bit}`).toBeTypeOf('string'),
  )
})

test.each([golden1.photo, golden2['a photo']?.hex ?? ''])(
  'a needle is valid at its own offset of its own volume only (%s)',
  (hex) => {
    const bytes = Buffer.from(hex, 'hex')
    expect(readNeedleHeader(bytes, 0, { ...place, offsetBytes: 72 })).toBe('checksum')
    expect(readNeedleHeader(bytes, 0, { ...place, seed: volumeSeed(Buffer.alloc(16)) })).toBe('checksum')
    const other = Buffer.from(salt)
    other[15] = 0x0e
    expect(readNeedleHeader(bytes, 0, { ...place, seed: volumeSeed(other) })).toBe('checksum')
  },
)

/** The fault reported for a needle in which one u32 was changed. */
function faultAfter(hex: string, at: number, value: number) {
  const bytes = Buffer.from(hex, 'hex')
  bytes.writeUInt32LE(value, at)
  return readNeedleHeader(bytes, 0, place)
}

test('faults of format 1 are reported in the order in which they are validated', () => {
  const { photo } = golden1
  expect(readNeedleHeader(Buffer.from(photo, 'hex').subarray(0, 31), 0, place)).toBe('truncated')
  expect(faultAfter(photo, 0, 0)).toBe('magic')
  expect(faultAfter(photo, 28, 3)).toBe('format')
  expect(faultAfter(photo, 28, 0x0001_0001)).toBe('format')
  expect(faultAfter(photo, 16, 2 ** 30 + 1)).toBe('length')
  expect(faultAfter(photo, 24, 0x000a_0000)).toBe('length')
  expect(faultAfter(photo, 24, 0x000a_0481)).toBe('length')
  expect(faultAfter(photo, 24, 0xff0a_000a)).toBe('format')
  expect(faultAfter(photo, 8, 1)).toBe('checksum')
})

test('faults of format 2 are reported in the order in which they are validated', () => {
  const photo = golden2['a photo']?.hex ?? ''
  expect(readNeedleHeader(Buffer.from(photo, 'hex').subarray(0, 39), 0, place)).toBe('truncated')
  expect(faultAfter(photo, 28, 3)).toBe('format')
  expect(faultAfter(photo, 24, 0x000a_0000)).toBe('length')
  expect(faultAfter(photo, 24, 0x020a_000a)).toBe('length')
  expect(faultAfter(photo, 28, 0xffff_0002)).toBe('truncated')
  for (const units of [0, 8]) expect(faultAfter(photo, 32, units), `${units} units`).toBe('length')
  expect(faultAfter(photo, 32, 10)).toBe('checksum')
})

test('the metadata checksum is 0 only without metadata, and covers the expiry', () => {
  expect(detailsChecksum(none, 0)).toBe(0)
  const checksums = [
    detailsChecksum(metadata, 0),
    detailsChecksum(none, 1_800_000_000),
    detailsChecksum(metadata, 1_800_000_000),
  ]
  expect(checksums.map((checksum) => checksum.toString(16).padStart(8, '0'))).toEqual([
    '51c57cf6',
    '549272de',
    '58d84be7',
  ])
})
