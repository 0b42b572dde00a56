import { expect, test } from 'vitest'
import { monthBefore, periodsAt, timesOf } from '../../src/usage/periods.js'

test.each([
  ['2027-01-01T00:00Z', '2026-12-01', '2026-12-31', 31],
  ['2028-03-31T23:59Z', '2028-02-01', '2028-02-29', 29],
])('at %s, last month runs from %s to %s', (now, from, to, days) => {
  const month = monthBefore(Date.parse(now), 1)
  expect(month).toMatchObject({ from, to })
  expect(timesOf(month)).toHaveLength(days)
})

test('a month is offered only while all of its days are kept', () => {
  const offered = (now: string) =>
    periodsAt(Date.parse(now)).map((period) => `${period.id}: ${timesOf(period).length}`)
  expect(offered('2027-01-29T23:59Z').at(-1)).toBe('2026-11: 30')
  expect(offered('2027-01-30T00:00Z')).toEqual(['7: 7', '30: 30', '90: 90', '2027-01: 30', '2026-12: 31'])
})
