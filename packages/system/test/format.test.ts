import { expect, test } from 'vitest'
import { countOf, formatBytes } from '../src/format.js'

test('sizes and counts are human-readable', () => {
  expect([0, 1023, 1024, 1.5 * 2 ** 30, 3500 * 2 ** 20].map(formatBytes)).toEqual([
    '0 B',
    '1023 B',
    '1 KB',
    '1.5 GB',
    '3.4 GB',
  ])
  expect([countOf(1, 'blob'), countOf(0, 'blob'), countOf(1234567, 'blob')]).toEqual([
    '1 blob',
    '0 blobs',
    '1,234,567 blobs',
  ])
})
