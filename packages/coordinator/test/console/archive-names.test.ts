import * as fc from 'fast-check'
import { posix, win32 } from 'node:path'
import { expect, test } from 'vitest'
import { ArchiveNames } from '../../src/console/archive-names.js'

const pieces = [
  '/',
  '/',
  '.',
  '..',
  'a',
  'A',
  ' ',
  ' (2)',
  '\\',
  'c:',
  'nul',
  '\0',
  '\u202e',
  'é',
  'e\u0301',
  '猫'.repeat(60),
  '.jpg',
]
const key = fc.array(fc.constantFrom(...pieces), { maxLength: 6 }).map((parts) => parts.join(''))

test('every key gets a path of its own inside the folder, which any file system accepts', async () => {
  const property = fc.property(fc.uniqueArray(key, { maxLength: 40, size: 'max' }), (keys) => {
    const names = new ArchiveNames()
    const paths = keys.map((each) => names.pathOf(each, false))
    const folded = paths.map((path) => path.toLowerCase().normalize())
    expect(new Set(folded).size).toBe(keys.length)
    expect(folded.filter((path) => folded.some((other) => other.startsWith(`${path}/`)))).toEqual([])
    for (const path of paths) {
      expect([posix.resolve('/to', path), win32.resolve('d:\\to', path)]).toEqual([
        `/to/${path}`,
        `d:\\to\\${path.replaceAll('/', '\\')}`,
      ])
      for (const part of path.split('/')) {
        expect(part).not.toMatch(/^$|[. ]$|^nul *(?:\.|$)|[\0:\u202e]/)
        expect(Buffer.byteLength(part)).toBeLessThanOrEqual(255)
      }
    }
  })
  await fc.assert(property)
})

test('an ordinary key keeps its path', () => {
  const keys = ['2026/may/IMG_1.JPG', '2026/may/.hidden', '2026/ünï 猫.tar.gz']
  const names = new ArchiveNames()
  expect(keys.map((each) => names.pathOf(each, false))).toEqual(keys)
})
