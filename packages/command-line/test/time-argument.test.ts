import { formatLocalTime, type ZoneOffset } from '@backpack/system'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { parsePastTime, untilTimeArgument } from '../src/time-argument.js'

const nowMs = Date.parse('2026-12-01T12:00:00Z')
const [summerMs, winterMs] = [Date.parse('2026-03-29T01:00:00Z'), Date.parse('2026-10-25T01:00:00Z')]
const berlin: ZoneOffset = (timeMs) => (timeMs >= summerMs && timeMs < winterMs ? 120 : 60)
const runs = { seed: Number(process.env.BACKPACK_TEST_SEED ?? 1), numRuns: 300 }

test.each([
  ['2026-07-01T10:00:00Z', '2026-07-01T10:00:00Z'],
  ['2026-07-01t10:00z', '2026-07-01T10:00:00Z'],
  ['2026-07-01 10:00 UTC', '2026-07-01T10:00:00Z'],
  ['20260701T100000Z', '2026-07-01T10:00:00Z'],
  ['2026-07-01T10:00:00,123456789-03:30', '2026-07-01T13:30:00.123Z'],
  ['2026-07-01 10:00:00.5 +0545', '2026-07-01T04:15:00.500Z'],
  ['2026-07-01T10:00+02', '2026-07-01T08:00:00Z'],
  ['2026-07-01 10:00', '2026-07-01T08:00:00Z'],
  [' 2026-01-31 10:00:07\n', '2026-01-31T09:00:07Z'],
  ['2024-02-29', '2024-02-28T23:00:00Z'],
  ['2026-03-29 03:00', '2026-03-29T01:00:00Z'],
  ['2026-10-25 03:00', '2026-10-25T02:00:00Z'],
  ['2h', '2026-12-01T10:00:00Z'],
  ['1.5d ago', '2026-11-30T00:00:00Z'],
])('%j is %s', (text, expected) => {
  expect(parsePastTime(text, nowMs, berlin)).toEqual({ timeMs: Date.parse(expected) })
})

test.each([
  ['2026-02-30', 'no such date or time as 2026-02-30'],
  ['2026-02-29T10:00Z', 'no such date'],
  ['2026-13-01', 'no such date'],
  ['2026-07-01 24:00', 'no such date'],
  ['2026-07-01 10:60', 'no such date'],
  ['2026-07-01T10:00+25:00', 'no such time zone as +25:00'],
  ['2026-03-29 02:30', 'does not exist in the local time zone'],
  ['2026-10-25 02:30', 'use 2026-10-25T02:30:00+02:00 or 2026-10-25T02:30:00+01:00'],
  ['2026-12-01T12:00:00.001Z', 'is in the future; it is now 2026-12-01T13:00:00+01:00'],
  ['0026-07-01', 'before 1970'],
  ['99999d', 'before 1970'],
  ...['', '2', '+2h', '2H', 'yesterday', '01/07/2026', '14:30', '1782900000', '2026-07-01 10:00 CET'].map(
    (text) => [text, 'must be a time such as'],
  ),
])('%j is rejected: %s', (text, problem) => {
  expect(parsePastTime(text, nowMs, berlin)).toEqual({ problem: expect.stringContaining(problem) as unknown })
})

test('a printed time is read back exactly, in any other zone', async () => {
  const offset = fc.integer({ min: -12 * 60, max: 14 * 60 })
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: nowMs }), offset, offset, (timeMs, printedIn, readIn) => {
      const text = formatLocalTime(timeMs, () => printedIn)
      expect(Date.parse(text)).toBe(timeMs)
      expect(parsePastTime(text, nowMs, () => readIn)).toEqual({ timeMs })
    }),
    runs,
  )
})

test('near a change of the clocks, a local time is read back unless it occurs twice', async () => {
  const hourMs = 3_600_000
  const minutes = fc.integer({ min: -180, max: 180 })
  await fc.assert(
    fc.property(fc.constantFrom(summerMs, winterMs), minutes, (changeMs, after) => {
      const timeMs = changeMs + after * 60_000
      const isRepeated = timeMs >= winterMs - hourMs && timeMs < winterMs + hourMs
      expect(parsePastTime(formatLocalTime(timeMs, berlin).slice(0, -6), nowMs, berlin)).toEqual(
        isRepeated ? { problem: expect.stringContaining('occurs twice') as unknown } : { timeMs },
      )
    }),
    runs,
  )
})

test('a mistyped time is rejected or lies in the past, and no problem repeats control characters', async () => {
  const valid = '2026-07-01T10:00:00.5+02:00'
  const typo = fc.oneof(fc.constantFrom(...'0139-:T Z\u001b'), fc.string({ unit: 'binary', maxLength: 2 }))
  await fc.assert(
    fc.property(fc.nat(valid.length), typo, (at, text) => {
      const parsed = parsePastTime(valid.slice(0, at) + text + valid.slice(at + 1), nowMs, berlin)
      const isPast = 'timeMs' in parsed && parsed.timeMs >= 0 && parsed.timeMs <= nowMs
      expect(isPast || ('problem' in parsed && /^[ -~]+$/.test(parsed.problem))).toBe(true)
    }),
    runs,
  )
})

test('a period with a minus sign means the same as one without', () => {
  expect(parsePastTime('-2h', nowMs, berlin)).toEqual({ timeMs: nowMs - 7_200_000 })
})

test.each([
  ['2026-01-31T11:01+01:00', '2026-01-31T10:01:59.999Z'],
  ['2026-01-31T11:01:56+01:00', '2026-01-31T10:01:56.999Z'],
  ['2026-01-31T11:01:56.495+01:00', '2026-01-31T10:01:56.495Z'],
])('until %s includes %s', (text, last) => {
  expect(untilTimeArgument.parse(text)).toBe(Date.parse(last))
})
