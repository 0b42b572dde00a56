import { expect, it } from 'vitest'
import { parseHttpDate } from '../../src/headers/header-values.js'

const nowMs = Date.UTC(2026, 0, 1)
const example = Date.UTC(1994, 10, 6, 8, 49, 37)

it.each([
  ['Sun, 06 Nov 1994 08:49:37 GMT', example],
  [' Sun, 06 Nov 1994 08:49:37 GMT ', example],
  ['Sunday, 06-Nov-94 08:49:37 GMT', example],
  ['Sun Nov  6 08:49:37 1994', example],
  ['Thursday, 01-Jan-76 00:00:00 GMT', Date.UTC(2076, 0, 1)],
  ['Friday, 01-Jan-77 00:00:00 GMT', Date.UTC(1977, 0, 1)],
  ['2030', undefined],
  ['', undefined],
  ['1994-11-06T08:49:37Z', undefined],
  ['Sun, 06 Nov 1994 08:49:37 +0100', undefined],
  ['Sun, 31 Apr 1994 08:49:37 GMT', undefined],
  ['Sun, 06 Nov 1994 25:49:37 GMT', undefined],
])('%j is %s', (text, timeMs) => {
  expect(parseHttpDate(text, nowMs)).toBe(timeMs)
})

it('reads back every date that servers send', () => {
  for (let day = 0; day < 2_000; day++) {
    const timeMs = day * 86_399_000 * 7
    expect(parseHttpDate(new Date(timeMs).toUTCString())).toBe(timeMs)
  }
})
