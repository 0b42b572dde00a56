import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseDuration, parseSize } from '../src/units.js'

const seeded = { seed: 20, numRuns: 500 }

test.each([
  ['0', 0],
  ['500', 500],
  ['500B', 500],
  ['64MiB', 67_108_864],
  [' 64 mb ', 67_108_864],
  ['1.5tb', 1_649_267_441_664],
  ['0.3kb', 307],
])('%j is %i bytes', (text, sizeBytes) => {
  expect(parseSize(text)).toBe(sizeBytes)
})

test.each(['', 'MiB', '64M', '64ib', '-1kb', '1e3', '1,5gb', '8pb', '20s'])('%j is not a size', (text) => {
  expect(parseSize(text)).toBeUndefined()
})

test.each(['', '20', '20 s', '20S', '-1s', '1w', '0.1ms', '1000001d', '64MiB'])(
  '%j is not a duration',
  (text) => {
    expect(parseDuration(text)).toBeUndefined()
  },
)

test('each size unit is 1,024 of the previous one, in every spelling', async () => {
  const spelling = fc.constantFrom('b', 'B', 'ib', 'iB')
  const prefix = fc.mixedCase(fc.constantFrom(...'kmgt'))
  await fc.assert(
    fc.property(fc.nat(32_000), prefix, spelling, (quarters, letter, ending) => {
      const shift = 10n * BigInt('kmgt'.indexOf(letter.toLowerCase()) + 1)
      expect(parseSize(`${quarters / 4}${letter}${ending}`)).toBe(Number((BigInt(quarters) << shift) / 4n))
    }),
    seeded,
  )
})

test('a duration is the same in every unit', async () => {
  const perDay = { d: 1, h: 24, m: 1_440, s: 86_400, ms: 86_400_000 }
  await fc.assert(
    fc.property(fc.nat(100_000), (tenths) => {
      for (const [unit, count] of Object.entries(perDay))
        expect(parseDuration(`${(tenths * count) / 10}${unit}`)).toBe(tenths * 8_640_000)
    }),
    seeded,
  )
})

test('any text is rejected, or gives a safe integer that is not negative', async () => {
  const piece = fc.constantFrom(...'019.-e smhdb', '99999999', 'MiB', 'pb')
  await fc.assert(
    fc.property(fc.string({ unit: piece, maxLength: 5 }), (text) => {
      for (const value of [parseSize(text), parseDuration(text)])
        expect(value === undefined || (Number.isSafeInteger(value) && value >= 0)).toBe(true)
    }),
    seeded,
  )
})
