import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { chooseKept, defaultKeep, keepArgument, periodMsOf } from '../../src/backup/keep-policy.js'
import { nightOf } from '../../src/backup/schedule.js'

const dayMs = 86_400_000
const seeded = { seed: 1, numRuns: 200 }
const noonOf = (day: number) => new Date(2026, 0, 5 + day, 12).getTime()

test.each([
  ['7d,4w', 7, 4],
  [' 14D, 8w ', 14, 8],
  ['3d 2w', 3, 2],
  ['14', 14, 0],
  ['8w', 1, 8],
  ['1', 1, 0],
])('--keep %j means %i days and %i weeks', (text, daily, weekly) => {
  expect(keepArgument.parse(text)).toEqual({ daily, weekly, isChosen: true })
})

test.each(['', '0', '0d,4w', '4w,7d', '7d,', '2m', '-1', '1001', '7.5', '7 4w'])(
  '--keep %j is refused',
  (text) => {
    expect(keepArgument.safeParse(text).success).toBe(false)
  },
)

test('any text is refused, or keeps the latest state', async () => {
  const texts = fc.string({ unit: fc.constantFrom(...'0179dw, ') })
  await fc.assert(
    fc.property(texts, (text) => (keepArgument.safeParse(text).data?.daily ?? 1) >= 1),
    seeded,
  )
})

test('daily runs leave 7 days and 4 earlier weeks, none older than the period', () => {
  let states: { createdAtMs: number }[] = []
  for (let day = 0; day < 100; day++) {
    for (const createdAtMs of [noonOf(day), noonOf(day) + 1_000])
      states = [...chooseKept([{ createdAtMs }, ...states], defaultKeep)]
    expect(states.at(-1)!.createdAtMs).toBeGreaterThan(noonOf(day) - periodMsOf(defaultKeep))
  }
  // Day 99 is a Tuesday, and day 90 a Sunday.
  expect(states.map(({ createdAtMs }) => createdAtMs - 1_000)).toEqual(
    [99, 98, 97, 96, 95, 94, 93, 90, 83, 76, 69].map(noonOf),
  )
})

test('pruning after each run keeps what one pruning at the end would, however irregular the runs are', async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 1, max: 20 * dayMs }), { maxLength: 60 }), (gaps) => {
      let createdAtMs = noonOf(0)
      const all = gaps.map((gapMs) => ({ createdAtMs: (createdAtMs += gapMs) }))
      const stepwise = all.reduce<typeof all>(
        (kept, state) => [...chooseKept([state, ...kept], defaultKeep)],
        [],
      )
      expect(stepwise).toEqual([...chooseKept(all.toReversed(), defaultKeep)])
    }),
    seeded,
  )
})

test('a night begins at the scheduled time', () => {
  const at = (day: number, minute: number) => new Date(2026, 2, day, 3, minute).getTime()
  const schedule = { hour: 3, minute: 15 }
  expect(nightOf(at(29, 14), schedule)).toEqual({ sinceMs: at(28, 15), untilMs: at(29, 15) })
  expect(nightOf(at(29, 15), schedule)).toEqual({ sinceMs: at(29, 15), untilMs: at(30, 15) })
})
