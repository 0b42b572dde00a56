import { expect, test } from 'vitest'
import { shareRoom } from '../../src/core/index.js'
import { parsePlace } from '../../../server/src/disks/check-places.js'
import { findWeakenings, findWeaknesses } from '../../src/disks/layout.js'

const places = (text: string) => text.split(' ').map(parsePlace)
const layoutWith = (...shards: string[]) => new Map(shards.map((text, at) => [`${at + 1}`, places(text)]))

test.each([
  ['/a /b', '2', '/c /d', []],
  ['/a /b', '2', '/c', ['1 copy, and the others have 2']],
  ['/a /b', '2', 'http://two:1 http://three:1', ['backups would fail']],
  ['/a http://two:1', '2', '/c http://two:2', []],
  ['/a http://two:1', '2', '/c /d', ['no copy on two']],
  ['/a http://two:1', '2', '/c http://three:1', ['no copy on two']],
  ['/a http://two:1', '1', '/a http://three:1', []],
  ['/a /b /c', '1', '/a /b', []],
  ['/a /b', '1', '/a', ['would have 1 copy']],
])('beside %s, shard %s in %s weakens the server by %j', (first, id, copies, parts) => {
  expect(findWeakenings(layoutWith(first), id, places(copies)).map(({ planned }) => planned)).toEqual(
    parts.map((part) => expect.stringContaining(part) as string),
  )
})

test('each weak shard is named with its remedy', () => {
  expect(findWeaknesses(layoutWith('/a http://two:1', '/b http://two:2'))).toEqual([])
  const found = findWeaknesses(layoutWith('/a http://two:1', '/b /c', 'http://two:2'))
  expect(found.map(({ command }) => command)).toEqual([
    'disk add http://two:<port> --shard 2',
    'disk add <directory> --shard 3',
  ])
})

test('a shard whose other disk is full leaves its share to the others', () => {
  const large = { fileSystem: 'large', availableBytes: 10_000 }
  const small = { fileSystem: 'small', availableBytes: 1_000 }
  const rooms = (...shards: (typeof large)[][]) => [
    ...shareRoom(new Map(shards.map((copies, at) => [`${at}`, copies]))).values(),
  ]
  expect(rooms([large, small], [large])).toEqual([1_000, 9_000])
  expect(rooms([large], [large], [small])).toEqual([5_000, 5_000, 1_000])
  expect(rooms([large, large], [])).toEqual([5_000])
  // A quota limits only its own shard.
  expect(rooms([{ ...large, availableBytes: 0 }], [large])).toEqual([0, 10_000])
  expect(rooms([{ ...large, availableBytes: 2_000 }], [large], [large])).toEqual([2_000, 4_000, 4_000])
})
