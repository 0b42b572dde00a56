import * as fc from 'fast-check'
import { posix, win32 } from 'node:path'
import { expect, test } from 'vitest'
import { archivePathOf, encodeEntryHead, parseHeader, parseRecords } from '../src/index.js'

const pieces = [
  '.',
  '..',
  '/',
  '\\',
  'C:',
  ' ',
  '\0',
  '\n',
  '=',
  '7',
  '%',
  'a',
  'é',
  '😀',
  '.backpack-scan',
  'x'.repeat(90),
]
const keys = fc
  .array(fc.constantFrom(...pieces), { minLength: 1, maxLength: 12 })
  .map((each) => each.join(''))

test('no key becomes a path that leaves its folder, or that of another entry', async () => {
  await fc.assert(
    fc.property(keys, (key) => {
      const path = archivePathOf(key)
      expect(posix.resolve('/out', path)).toBe(`/out/${path}`)
      expect(win32.resolve('D:\\out', path)).toBe(`D:\\out\\${path.replaceAll('/', '\\')}`)
      expect(path).toMatch(path === key ? /^(?!\.backpack-scan)/ : /^\.backpack-scan\/escaped\/[0-9a-f]{64}$/)
    }),
  )
  expect(archivePathOf('2027/10:30 é.jpg')).toBe('2027/10:30 é.jpg')
})

test('the head of an entry has its key and its size, also above 8 GiB', async () => {
  await fc.assert(
    fc.property(keys, fc.integer({ min: 0, max: 2 ** 34 }), (key, sizeBytes) => {
      const head = encodeEntryHead({ type: 'object', key }, { sizeBytes })
      const extended = parseHeader(head.subarray(0, 512))!
      const records = parseRecords(head.subarray(512, 512 + extended.sizeBytes))!
      expect([head.length % 512, extended.isExtended, records.get('key')]).toEqual([0, true, key])
      expect(Number(records.get('size') ?? parseHeader(head.subarray(-512))!.sizeBytes)).toBe(sizeBytes)
    }),
  )
})

test('a key cannot add a record for a reader that splits at line feeds, as node-tar does', () => {
  const key = 'a\n18 path=other.jpg\n'
  const head = encodeEntryHead({ type: 'lost', key, message: `Cannot read ${key}` })
  const text = head.subarray(512, 512 + parseHeader(head.subarray(0, 512))!.sizeBytes)
  expect(text.toString().match(/^\d+ path=.*/gm)).toEqual([expect.stringContaining('.backpack-scan/lost/')])
  expect(parseRecords(text)!.get('key')).toBe(key)
})

test('a changed header is refused, and no bytes make the parser of records throw or hang', async () => {
  const header = encodeEntryHead({ type: 'end' }).subarray(0, 512)
  for (const at of [0, 124, 150, 156, 511])
    expect(parseHeader(Buffer.from(header.map((byte, i) => byte ^ Number(i === at))))).toBeUndefined()
  await fc.assert(
    fc.property(fc.stringMatching(/^[0-9 =a\n]{0,30}$/), (text) => {
      const records = parseRecords(Buffer.from(text))
      expect(records === undefined || text === '' || text.endsWith('\n')).toBe(true)
    }),
  )
})
