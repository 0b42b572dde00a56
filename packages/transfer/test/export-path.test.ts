import { posix } from 'node:path'
import { expect, test } from 'vitest'
import { escapedSegments, exportPathOf } from '../src/export-format/export-path.js'
import { ownFolder } from '../src/export-format/own-folder.js'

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
