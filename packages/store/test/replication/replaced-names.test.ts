import { expect, test } from 'vitest'
import { ReplacedNames } from '../../src/replication/replaced-names.js'

function recordOf(names: Iterable<string>) {
  const record = new ReplacedNames()
  record.note(Buffer.from('before the record'))
  record.begin('a')
  for (const name of names) record.note(Buffer.from(name))
  return record
}

test('a record has each name once, and only its owner ends it', () => {
  const record = recordOf(['x', 'föto', 'x'])
  expect(record.end('b')).toBeUndefined()
  expect(record.end('a')).toEqual(['x', 'föto'])
  expect(record.end('a')).toBeUndefined()
})

test('a record of too many names is lost, but not one of a name that is replaced all the time', () => {
  const names = Array.from({ length: 9_000 }, (_, at) => String(at).padEnd(1_000))
  expect(recordOf(names).end('a')).toBeUndefined()
  expect(recordOf(names.map(() => names[0]!)).end('a')).toEqual([names[0]])
})
