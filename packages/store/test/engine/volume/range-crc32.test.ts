import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { crc32 } from 'node:zlib'
import { expect, test } from 'vitest'
import { viewOf } from '../../../src/engine/volume/index-format.js'
import { rangeCrc32 } from '../../../src/engine/volume/range-crc32.js'

test('a range of any length and alignment has the checksum that zlib computes', () => {
  const bytes = printedRandom('range crc32').bytes(700).subarray(3)
  for (let end = 0; end <= bytes.length; end++)
    for (const start of [0, end % 11])
      expect(rangeCrc32(viewOf(bytes), start, end)).toBe(crc32(bytes.subarray(start, end)))
})
