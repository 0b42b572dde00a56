import { expect, test } from 'vitest'
import { markDashes, unmarkDashes } from '../src/dash-arguments.js'
import { formatTable, showName, toJson } from '../src/output.js'

test('a name that would control the terminal is shown escaped', () => {
  expect(showName('a\u009b31mb\u202egpj.exe')).toBe('a\\u009b31mb\\u202egpj.exe')
  expect(showName('ünï 😀.png')).toBe('ünï 😀.png')
})

test('JSON output supports versions, which are bigints', () => {
  expect(toJson({ version: 2n ** 63n })).toBe('{"version":"9223372036854775808"}')
})

test('tables are aligned', () => {
  expect(
    formatTable(
      ['>id', 'state'],
      [
        ['1', 'full'],
        ['200', 'has room'],
      ],
    ),
  ).toEqual([' id  state', '  1  full', '200  has room'])
})

test('dashes that are not options survive parsing by yargs', () => {
  const marked = markDashes(['get', '--output', '-', '--', '-x', 'y', '--'])
  expect(marked.filter((each) => each.startsWith('-'))).toEqual(['--output'])
  expect(unmarkDashes({ all: marked, n: 1 })).toEqual({
    all: ['get', '--output', '-', '-x', 'y', '--'],
    n: 1,
  })
})
