import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { defaultRetention, describeRetention, effectiveRetention, emptiedAtMs } from '../src/index.js'

const hourMs = 3_600_000
const dayMs = 24 * hourMs

test.each([
  [undefined, 'only until compaction'],
  [defaultRetention, 'for 7 days (at least 24 hours on a nearly full disk)'],
  [{ keepDeletedMs: 90 * 60_000 }, 'for 90 minutes'],
  [{ eraseAfterMs: 1_000 }, 'only until compaction, and erased within 1 second'],
  [{ ...defaultRetention, eraseAfterMs: dayMs }, 'for 18 hours, and erased within 24 hours'],
  [{ keepDeletedMs: 7 * dayMs, eraseAfterMs: 8 * dayMs }, 'for 7 days, and erased within 8 days'],
  [{ keepDeletedMs: 30 * dayMs, eraseAfterMs: 8 * dayMs }, 'for 6 days, and erased within 8 days'],
])('with %j, objects are kept %s', (periods, text) => {
  expect(describeRetention(periods)).toBe(`Deleted and overwritten objects are kept ${text}`)
})

test("a store's own period never yields, although the default trash does", () => {
  expect(effectiveRetention({ keepDeletedMs: 3 * dayMs }, defaultRetention)).toEqual({
    keepDeletedMs: 7 * dayMs,
    guaranteedMs: 3 * dayMs,
    yields: true,
  })
  expect(effectiveRetention({ keepDeletedMs: 9 * dayMs }, defaultRetention).yields).toBe(false)
})

test('erasure always caps retention, and only erasure shortens a strict period', async () => {
  const period = fc.option(fc.integer({ min: 1, max: 20 * dayMs }), { nil: undefined })
  const source = fc.record({ keepDeletedMs: period, eraseAfterMs: period, yields: fc.boolean() })
  const property = fc.property(fc.array(source, { maxLength: 2 }), (sources) => {
    const { keepDeletedMs = 0, eraseAfterMs = Infinity, guaranteedMs } = effectiveRetention(...sources)
    expect(keepDeletedMs).toBeLessThan(eraseAfterMs)
    expect(guaranteedMs).toBeLessThanOrEqual(keepDeletedMs)
    for (const { keepDeletedMs: wantedMs = 0, eraseAfterMs: promisedMs = Infinity, yields } of sources) {
      expect(eraseAfterMs).toBeLessThanOrEqual(promisedMs)
      if (!yields && wantedMs < eraseAfterMs) expect(guaranteedMs).toBeGreaterThanOrEqual(wantedMs)
    }
  })
  await fc.assert(property, { seed: Number(process.env['BACKPACK_TEST_SEED'] ?? 1) })
})

test('a bucket may be called constructor', () => {
  const setting = { format: 1, origin: '', revision: 1, yields: false, emptied: { photos: 5 } } as const
  expect([emptiedAtMs(setting, 'photos'), emptiedAtMs(setting, 'constructor')]).toEqual([5, 0])
})
