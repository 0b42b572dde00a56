import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  compareRank,
  formatVersion,
  type NeedleRank,
  nextVersion,
  parseVersion,
  versionMs,
} from '../../../src/engine/volume/blob-version.js'

test('a first version is the time in the upper bits and the store in the lower', () => {
  const version = nextVersion({ nowMs: 1_700_000_000_000, present: undefined, storeId: 0xabcd })
  expect(formatVersion(version)).toBe('018bcfe56800abcd')
  expect(versionMs(version)).toBe(1_700_000_000_000)
})

test('a version is above the current one even when the clock went back', () => {
  const present = nextVersion({ nowMs: 2_000, present: undefined, storeId: 0xffff })
  const next = nextVersion({ nowMs: 1_000, present, storeId: 0 })
  expect(next > present).toBe(true)
  expect(versionMs(next)).toBe(2_001)
})

test('any version reads back from its text, and texts sort like versions', async () => {
  const version = fc.bigInt({ min: 0n, max: 2n ** 64n - 1n })
  await fc.assert(
    fc.property(version, version, (a, b) => {
      expect(parseVersion(formatVersion(a))).toBe(a)
      expect(formatVersion(a) < formatVersion(b)).toBe(a < b)
    }),
  )
})

test.each(['', '018bcfe56800abc', '018BCFE56800ABCD', '0x8bcfe56800abcd', '018bcfe56800abcd0'])(
  'the text %j is not a version',
  (text) => {
    expect(parseVersion(text)).toBeUndefined()
  },
)

test('rank goes by version, then tombstone, then the checksums of the data and of the metadata', () => {
  const rank = (
    version: bigint,
    tombstone: boolean,
    dataChecksum: number,
    detailsChecksum = 0,
  ): NeedleRank => ({ version, tombstone, dataChecksum, detailsChecksum })
  const rising = [
    rank(1n, false, 9),
    rank(1n, true, 0),
    rank(2n, false, 1, 7),
    rank(2n, false, 4_000_000_000),
    rank(2n, false, 4_000_000_000, 1),
    rank(2n, false, 4_000_000_000, 4_000_000_000),
  ]
  for (const [a, left] of rising.entries()) {
    for (const [b, right] of rising.entries())
      expect(Math.sign(compareRank(left, right))).toBe(Math.sign(a - b))
  }
})
