import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { expect, test } from 'vitest'
import { cursorIn, entryLineSchema, readPlainEntry } from '../../../src/repair/compare/digest-lines.js'

const needle = { name: 'a/b', version: '0196f0a1b2c30001', checksum: '0a1b2c3d', tombstone: false }

test.each([
  ['a photo', needle, true],
  ['a tombstone', { ...needle, tombstone: true }, true],
  ['a name in Unicode', { ...needle, name: 'ü/日本 😀' }, true],
  ['a name with quotes', { ...needle, name: 'a "b" \\ c' }, false],
  ['a name with a line feed', { ...needle, name: 'a\nb' }, false],
  ['headers', { ...needle, details: '01234567' }, true],
  ['an uneven version', { ...needle, version: '0196F0A1B2C30001' }, false],
])('%s', (_, given, isPlain) => {
  const line = JSON.stringify(given)
  const read = readPlainEntry(line)
  expect(read !== undefined).toBe(isPlain)
  if (isPlain) expect(read).toEqual(entryLineSchema.parse(JSON.parse(line)))
})

test('invalid JSON is rejected', () => {
  for (const line of [
    '',
    '{}',
    JSON.stringify(needle).slice(1),
    JSON.stringify(needle).replace('a/b', 'a\tb'),
  ])
    expect(readPlainEntry(line)).toBeUndefined()
})

test('whatever is read from a changed line is what JSON gives', () => {
  const random = printedRandom('lines of listings')
  for (let run = 0; run < 2_000; run++) {
    const valid = JSON.stringify(random.pick([{ ...needle, details: '01234567' }, { after: '0a.1.4096' }]))
    const at = random.between(0, valid.length)
    const line =
      valid.slice(0, at) +
      random.pick(['', '"', '\\', '&', '0', '}']) +
      valid.slice(at + random.between(0, 1))
    const [entry, after] = [readPlainEntry(line), cursorIn(line)]
    if (entry !== undefined) expect(entry).toEqual(entryLineSchema.parse(JSON.parse(line)))
    if (after !== undefined) expect({ after: encodeURIComponent(after) }).toEqual(JSON.parse(line))
  }
})
