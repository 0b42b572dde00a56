import { posix, win32 } from 'node:path'
import { expect, test } from 'vitest'
import { escapedSegments, exportPathOf } from '../../src/export-format/export-path.js'
import { ownFolder } from '../../src/export-format/own-folder.js'

test('names that are plain relative paths are their own paths', () => {
  for (const name of [
    'a',
    'a/b/c.jpg',
    '...',
    '..a/.b',
    'a b',
    '~',
    'C:\\x',
    `${'é'.repeat(127)}`,
    'a?x=1',
  ]) {
    expect(exportPathOf(name).segments).toEqual(name.split('/'))
  }
})

test('names that would escape the target, or are not paths, get a path inside it', () => {
  const names = [
    '..',
    '.',
    '../a',
    'a/..',
    'a/../../b',
    '/etc/passwd',
    '/',
    'a//b',
    'a/',
    './a',
    `${ownFolder}/x`,
  ]
  names.push('x'.repeat(256), `a/${'é'.repeat(128)}`)
  for (const name of names) {
    const { segments, problem } = exportPathOf(name)
    expect([name, segments]).toEqual([name, undefined])
    expect(problem).toEqual(expect.any(String))
    const escaped = escapedSegments(name).join('/')
    expect(posix.normalize(escaped)).toBe(escaped)
    expect(escaped.startsWith(`${ownFolder}/escaped/`)).toBe(true)
  }
  expect(new Set(names.map((name) => escapedSegments(name).join('/'))).size).toBe(names.length)
})

test('on Windows, names that it would read as something else are not paths', () => {
  const pathOf = (name: string) => exportPathOf(name, { isWindows: true }).segments?.join('/')
  const special = [
    '..\\..\\x',
    'C:x',
    'a.jpg:b',
    'a?',
    'a\tb',
    'NUL',
    'a/com1.tar.gz',
    'aux .jpg',
    'a./b',
    '.. ',
  ]
  expect(special.filter((name) => pathOf(name) !== undefined)).toEqual([])
  const ordinary = ['null.jpg', 'console/com10', 'a.con', "it's 100% é#1.jpg"]
  expect(ordinary.map(pathOf)).toEqual(ordinary)
})

test('on Windows, no short name resolves to another place than its own path below the target', () => {
  const pieces = ['', '.', '..', '/', '\\', ':', 'C', ' ']
  let names = ['']
  for (let length = 0; length < 4; length++)
    names = names.flatMap((name) => pieces.map((piece) => name + piece))
  const paths = names
    .map((name) => exportPathOf(name, { isWindows: true }).segments)
    .filter((path) => path !== undefined)
  expect(paths.length).toBeGreaterThan(50)
  expect(
    paths.filter((path) => win32.resolve('D:\\out', ...path) !== ['D:\\out', ...path].join('\\')),
  ).toEqual([])
})
