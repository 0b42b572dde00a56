import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { ScanCursors } from '../../../src/core/bucket/scan/scan-cursor.js'

const cursors = new ScanCursors({ storedPrefix: '-/b/photos/', shardId: undefined })
const position = { shardId: '2', on: { nodeId: '4', copy: '0123456789abcdef', untilMs: 5, after: '7:4097' } }
const text = 'WzEsIjc3MTcwOWE2IiwiMiIsIjQiLCIwMTIzNDU2Nzg5YWJjZGVmIiw1LCI3OjQwOTciXQ'

test('a cursor of format 1 keeps its meaning', () => {
  expect([cursors.format(position), cursors.parse(text)]).toEqual([text, position])
})

test('a cursor belongs to one bucket, prefix and shard', () => {
  for (const other of [{ storedPrefix: '-/b/photos/a' }, { storedPrefix: '-/b/photos/', shardId: '2' }])
    expect(() => new ScanCursors({ shardId: undefined, ...other }).parse(text)).toThrow(/another bucket/)
})

test('any other text is refused, or has a position that is safe in a request', async () => {
  const changed = fc
    .tuple(fc.nat(text.length), fc.nat(3), fc.string({ maxLength: 3 }))
    .map(([at, cut, added]) => text.slice(0, at) + added + text.slice(at + cut))
  const json = fc.jsonValue().map((value) => Buffer.from(JSON.stringify(value)).toString('base64url'))
  await fc.assert(
    fc.property(fc.oneof(changed, json), (given) => {
      let outcome: unknown
      try {
        outcome = cursors.parse(given).on?.after
      } catch (error) {
        outcome = (error as { code?: string }).code
      }
      expect(outcome).toMatch(/^(?:\d+:\d+|REQUEST_INVALID)$/)
    }),
    { numRuns: 500 },
  )
})
