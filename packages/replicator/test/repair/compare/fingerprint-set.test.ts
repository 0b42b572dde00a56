import { expect, test } from 'vitest'
import { fingerprintOf, FingerprintSet } from '../../../src/repair/compare/fingerprint-set.js'

const needle = { name: 'a', version: '0196f0a1b2c30001', checksum: '00000000', tombstone: false }

test('a set that outgrows its expected size keeps every needle and its mark', () => {
  const all = Array.from({ length: 10_000 }, (_, at) => fingerprintOf({ ...needle, name: `n${at}` }))
  const [added, others] = [all.slice(0, 7_000), all.slice(7_000)]
  const set = new FingerprintSet(10)
  expect(added.every((each) => set.add(each) && !set.add(each))).toBe(true)
  expect(others.every((each) => set.handle(each) === 'absent')).toBe(true)
  for (const state of ['pending', 'handled'])
    expect(added.every((each) => set.handle(each) === state)).toBe(true)
  expect(set).toMatchObject({ size: 7_000, pending: 0 })
})

test.each([
  { version: '0196f0a1b2c30002' },
  { checksum: '00000001' },
  { tombstone: true },
  { details: '00000001' },
])('%j makes another needle', (change) =>
  expect(fingerprintOf({ ...needle, ...change })).not.toEqual(fingerprintOf(needle)),
)
