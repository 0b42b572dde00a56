// The batch encoding, checked against golden bytes and against corruption in transit.
import { type BatchRecord, encodeBatch, isIntact, readBatch, type ReceivedRecord } from '@backpack/protocol'
import { SeededRandom } from '@backpack/test-cluster/seeded-random'
import * as fc from 'fast-check'
import { crc32 } from 'node:zlib'
import { expect, test } from 'vitest'

const photo: BatchRecord = {
  name: 'hi.txt',
  version: 0x019b_7ca9_9070_0007n,
  contentType: 'text/plain',
  metadata: Buffer.from('cache-control: max-age=3600\r\n'),
  expirySeconds: 1_769_904_000,
  data: Buffer.from('hello'),
}

/** The worked example in docs/design/formats/batch.md. */
const golden =
  '50424154010001004d000000578f788707007090a97c9b010500000086a6103680977e6906001d000a0000000000000068692e747874746578742f70' +
  '6c61696e63616368652d636f6e74726f6c3a206d61782d6167653d333630300d0a68656c6c6f'

const bytesOf = fc.uint8Array({ maxLength: 60 }).map((bytes) => Buffer.from(bytes))
const records: fc.Arbitrary<BatchRecord[]> = fc.array(
  fc.record({
    status: fc.integer({ min: 0, max: 599 }),
    place: fc.integer({ min: 0, max: 999 }),
    version: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
    expirySeconds: fc.integer({ min: 0, max: 2 ** 32 - 1 }),
    name: fc.string({ unit: 'grapheme', maxLength: 40 }),
    contentType: fc.string({ maxLength: 40 }),
    metadata: bytesOf,
    data: bytesOf,
  }),
  { maxLength: 6 },
)

function sent(record: BatchRecord): ReceivedRecord {
  const { status = 0, place = 0, version = 0n, expirySeconds = 0, name = '', contentType = '' } = record
  const { metadata = Buffer.alloc(0), data = Buffer.alloc(0) } = record
  const texts = { namespace: '', name, contentType, metadata, data, checksum: crc32(data) }
  return { status, place, version, expirySeconds, ...texts }
}

/** The records that a receiver accepts. */
function taken(bytes: Buffer): ReceivedRecord[] {
  const batch = readBatch(bytes)
  return typeof batch === 'string' ? [] : batch.records.filter(isIntact)
}

test('a batch is encoded as in 1.1.0', () => {
  const { bytes, checksum } = encodeBatch([photo])
  expect(bytes.toString('hex')).toBe(golden)
  expect(bytes.readUInt32LE(12)).toBe(checksum)
})

test('everything survives a round trip', async () => {
  await fc.assert(
    fc.property(records, (given) => {
      expect(readBatch(encodeBatch(given).bytes)).toMatchObject({ records: given.map(sent) })
    }),
    { numRuns: 200 },
  )
})

test('only the intact records of a damaged batch are accepted', async () => {
  await fc.assert(
    fc.property(records, fc.nat(), fc.integer({ min: 1, max: 255 }), (given, place, change) => {
      const { bytes } = encodeBatch(given)
      const whole = given.map(sent)
      bytes[place % bytes.length]! ^= change
      for (const record of taken(bytes)) expect(whole).toContainEqual(record)
    }),
    { numRuns: 500 },
  )
})

test('a batch that is truncated or has trailing bytes is invalid', () => {
  const { bytes } = encodeBatch([photo, { ...photo, name: 'b' }])
  for (let end = 0; end < bytes.length; end++) expect(readBatch(bytes.subarray(0, end))).toBeTypeOf('string')
  expect(readBatch(Buffer.concat([bytes, Buffer.alloc(1)]))).toBeTypeOf('string')
})

test('arbitrary bytes are parsed or refused', () => {
  const random = new SeededRandom(1)
  const { bytes } = encodeBatch([photo, photo])
  for (let run = 0; run < 2_000; run++) {
    // The checksum is correct, so that the bytes after it are parsed.
    for (let change = 0; change < 4; change++) bytes[random.between(6, 95)] = random.between(0, 255)
    const headsEnd = Math.min(bytes.length, 16 + bytes.readUInt32LE(8))
    bytes.writeUInt32LE(crc32(bytes.subarray(16, headsEnd), crc32(bytes.subarray(0, 12))), 12)
    const batch = readBatch(bytes)
    if (typeof batch === 'string') continue
    const dataBytes = batch.records.reduce((sum, { data }) => sum + data.length, 0)
    expect(dataBytes).toBeLessThanOrEqual(bytes.length)
  }
})
