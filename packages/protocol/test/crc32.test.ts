// Checksums are stored in volumes, so every implementation must match zlib.
import { createRequire } from 'node:module'
import { crc32 as ofNode } from 'node:zlib'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { expect, test } from 'vitest'
import { crc32 } from '../src/checksums.js'

const isLoaded = () =>
  Object.keys(createRequire(import.meta.url).cache).some((path) => /crc32.*\.node$/.test(path))

test('any slice of any buffer has the checksum of zlib, also with the optional package', () => {
  const random = printedRandom('checksums')
  const memory = Uint8Array.from({ length: 100_000 }, () => random.between(0, 255))
  const shared = Buffer.from(new SharedArrayBuffer(memory.length)).fill(memory)
  let before = crc32(memory)
  for (let round = 0; round < 2_000; round++) {
    const start = random.between(0, 100)
    const length = random.between(0, random.pick([4_000, 99_000]))
    const bytes = random.pick([memory, Buffer.from(memory.buffer), shared]).subarray(start, start + length)
    expect(crc32(bytes)).toBe(ofNode(bytes))
    expect(crc32(bytes, before)).toBe(ofNode(bytes, before))
    before = ofNode(bytes, before)
  }
  expect(isLoaded()).toBe(true)
})
