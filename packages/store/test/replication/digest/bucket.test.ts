// Stores of different releases compare their digests, so what is pinned here must never change.
import { crc32 } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import {
  formatBucket,
  parseBucket,
  partOf,
  slotOf,
  toBucket,
} from '../../../src/replication/digest/bucket.js'
import { digestOf } from '../../helpers/digest-of.js'
import { indexRecord } from '../../helpers/needles.js'

const record = indexRecord({
  version: 0x0196_f0a1_b2c3_0001n,
  dataChecksum: 0x89ab_cdef,
  name: Buffer.from('pets/cat.jpg'),
})
const deleted = { ...record, tombstone: true, dataChecksum: 0 }

describe('bucket', () => {
  test('slots are the low bits of the CRC-32 of the name', () => {
    const names = ['a', 'pets/cat.jpg', '\u{1f408}', 'x'.repeat(1024)]
    expect(names.map((name) => slotOf(crc32(Buffer.from(name))))).toEqual([3, 7, 14, 3])
  })

  test('parts of a bucket are of about equal size', () => {
    const counts = new Array<number>(10).fill(0)
    for (let number = 0; number < 160_000; number++) {
      const hash = crc32(Buffer.from(`photo-${number}.jpg`))
      if (slotOf(hash) === 7) (counts[partOf(hash, 10)] as number)++
    }
    expect(Math.min(...counts)).toBeGreaterThan(850)
    expect(Math.max(...counts)).toBeLessThan(1150)
  })

  test('a bucket is written as hour and slot, and parsed back', () => {
    expect(formatBucket(toBucket(485_000, 15))).toBe('485000-15')
    expect(parseBucket('485000-15')).toBe(toBucket(485_000, 15))
  })

  test.each(['', '1', '1-', '-1', '1-16', 'a-1', '1-1-1', '1.5-1', ' 1-1', '123456789-1'])(
    '%j is not a bucket',
    (text) => {
      expect(parseBucket(text)).toBeUndefined()
    },
  )
})

describe('digest sums', () => {
  test.each([1, 2] as const)('of a live needle and a tombstone have these values, in format %i', (format) => {
    expect(digestOf([record, deleted], format)).toEqual([
      {
        bucket: '485498-7',
        live: { count: 1, sum: 'c4eb7090eecfef3b' },
        tombstones: { count: 1, sum: '703ed081a051db50' },
      },
    ])
  })

  test('do not depend on the order, and are sorted by hour and slot', () => {
    const records = Array.from({ length: 200 }, (_, number) => ({
      ...record,
      name: Buffer.from(`name ${number}`),
      version: record.version + (BigInt(number % 30) << 16n) * 1_800_000n,
      tombstone: number % 3 === 0,
    }))
    const digest = digestOf(records)
    expect(digestOf(records.toReversed())).toEqual(digest)
    const order = digest.map(({ bucket }) => parseBucket(bucket) ?? -1)
    expect(order).toEqual(order.toSorted((a, b) => a - b))
    expect(digest.reduce((sum, { live, tombstones }) => sum + live.count + tombstones.count, 0)).toBe(200)
  })

  test.each([
    { what: 'name', other: { ...record, name: Buffer.from('pets/cat.jpf') } },
    { what: 'version', other: { ...record, version: record.version + 1n } },
    { what: 'checksum', other: { ...record, dataChecksum: 0 } },
    { what: 'kind', other: deleted },
    { what: 'details checksum', other: { ...record, detailsChecksum: 1 } },
  ])('a different $what gives a different digest', ({ other }) => {
    expect(digestOf([other])).not.toEqual(digestOf([record]))
  })
})
