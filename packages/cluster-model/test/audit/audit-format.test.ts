import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { expect, test } from 'vitest'
import { decodeRecords, encodeEvent, encodeOutcome } from '../../src/audit/audit-format.js'

const head = { time: '2026-01-31T14:30:00.000Z', id: '9f2c4e1ab07d3c55' }
const actor = { via: 's3', key: 'app', address: '192.0.2.7' } as const

test('an event and its outcome have the specified lines, and a token is left out', () => {
  const event = { action: 'setting-changed', bucket: 'photos', setting: 'new', after: [{ token: 'x', a: 1 }] }
  expect(encodeEvent(head, actor, event) + encodeOutcome(head, 'done', undefined)).toBe(
    '{"format":1,"time":"2026-01-31T14:30:00.000Z","id":"9f2c4e1ab07d3c55","actor":{"via":"s3","key":"app","address":"192.0.2.7"},"action":"setting-changed","bucket":"photos","setting":"new","after":[{"a":1}]}\n' +
      '{"format":1,"time":"2026-01-31T14:30:00.000Z","id":"9f2c4e1ab07d3c55","outcome":"done"}\n',
  )
})

test('any text survives, and a line that is cut anywhere is counted instead of being read', () => {
  const random = printedRandom('audit lines')
  for (let round = 0; round < 200; round++) {
    const codes = Array.from({ length: 12 }, () => Math.floor(random.next() ** 4 * 0x10000))
    const event = { action: 'key-created', key: String.fromCharCode(...codes) }
    const line = Buffer.from(encodeEvent(head, actor, event)).toString()
    expect(line).toMatch(/^[^\p{Cc}\u2028\u2029]+\n$/u)
    const cut = line.slice(0, 1 + Math.floor(random.next() * (line.length - 2)))
    expect(decodeRecords([cut, line])).toEqual({
      records: [{ ...head, actor, ...event, outcome: 'unknown' }],
      unreadableLines: 1,
    })
  }
})
