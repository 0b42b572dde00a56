import { expect, test } from 'vitest'
import { durationArgument, keepingArgument } from '../src/arguments.js'

test.each([
  ['90s', 90_000],
  ['30m', 1_800_000],
  ['6h', 21_600_000],
  ['1.5d', 129_600_000],
  ['0', 0],
  ['never', 0],
])('%s is %i ms', (text, milliseconds) => {
  expect(durationArgument.parse(text)).toBe(milliseconds)
})

test.each(['', '6', 'h', '-1h', '6 h', '0h', '1w', 'x6h'])('%j is not a duration', (text) => {
  expect(durationArgument.safeParse(text).success).toBe(false)
})

test('`never` is no period for keeping things, because it would keep nothing', () => {
  expect(() => keepingArgument.parse('never')).toThrow('is ambiguous')
  expect(['0', '1d'].map((text) => keepingArgument.parse(text))).toEqual([0, 86_400_000])
})
