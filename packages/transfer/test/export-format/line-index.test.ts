import { hash } from 'node:crypto'
import { expect, test } from 'vitest'
import { LineIndex } from '../../src/export-format/line-index.js'

test('the index keeps the last offset of each path while it grows, also beyond 4 GiB', () => {
  const index = new LineIndex((path) => hash('sha256', path, 'buffer'))
  const places = Array.from({ length: 20_000 }, (_, number) => number * 1_000_003)
  for (const place of places) index.set(`${place}.jpg`, 7)
  for (const place of places) index.set(`${place}.jpg`, place)
  expect(places.map((place) => index.get(`${place}.jpg`))).toEqual(places)
  expect(index.get('other')).toBeUndefined()
})
