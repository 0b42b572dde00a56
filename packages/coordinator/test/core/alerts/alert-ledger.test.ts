import { expect, test } from 'vitest'
import { raise } from '../../../src/core/alarms/alarm.js'
import { alertBodyOf } from '../../../src/core/alerts/alert-body.js'
import { AlertLedger } from '../../../src/core/alerts/alert-ledger.js'

const alarmOf = (...args: Parameters<typeof raise>) => ({ ...raise(...args), remedy: 'Start the store.' })
const down = (node = '1') => alarmOf('NODE_DOWN', `Node ${node} is unreachable`, { node })
const nothing = { begun: [], ended: [] }

test('an alarm that comes and goes every 10 seconds for a day causes few alerts, and delays no other', () => {
  const ledger = new AlertLedger(30_000)
  let alerts = 0
  for (let nowMs = 0; nowMs < 86_400_000; nowMs += 10_000) {
    ledger.note({ ...nothing, [nowMs % 20_000 === 0 ? 'begun' : 'ended']: [down()] }, nowMs)
    const news = ledger.due(nowMs)
    if (news.begun.length + news.ended.length > 0) alerts++
    ledger.noteSent(news)
  }
  expect(alerts).toBe(3)
  ledger.note({ begun: [down('2'), alarmOf('NODE_NEW', 'New')], ended: [] }, 86_400_000)
  expect(ledger.due(86_400_000)).toEqual({ begun: [down('2')], ended: [] })
  expect(ledger.due(90_000_000).ended).toEqual([down()])
})

test('an alarm that returns while its end is being sent is sent again', () => {
  const ledger = new AlertLedger(30_000)
  ledger.note({ begun: [down()], ended: [] }, 0)
  ledger.note({ begun: [], ended: [down()] }, 1)
  const news = ledger.due(1)
  expect(news).toEqual({ begun: [down()], ended: [down()] })
  ledger.note({ begun: [down()], ended: [] }, 2)
  ledger.noteSent(news)
  expect(ledger.due(3)).toEqual({ begun: [down()], ended: [] })
})

test('what an earlier sender has sent is not repeated, and ends only after a while', () => {
  const ledger = new AlertLedger(30_000)
  ledger.adopt([down('1'), down('2')], 0)
  expect(ledger.due(1)).toEqual(nothing)
  ledger.note({ begun: [down('1')], ended: [] }, 6_000)
  expect(ledger.due(30_000)).toEqual({ begun: [], ended: [down('2')] })
})

test('an alert fits into a message of ntfy and of Discord, and has the worst alarm first', () => {
  const begun = [
    ...Array.from({ length: 200 }, (_, at) => down(String(at))),
    alarmOf('SHARD_AWAY', `A line\nand ${'€'.repeat(5_000)}`),
  ]
  const body = alertBodyOf({ begun, ended: [] }, 'one')
  expect(Buffer.byteLength(body.text)).toBeLessThan(4_096)
  expect(body.text.length).toBeLessThanOrEqual(2_000)
  expect(body.text).toMatch(/^Backpack on one: CRITICAL/)
  expect(body.text).toContain(`\n${202 - body.text.split('\n').length} more alarms`)
  expect(body.begun[0]?.code).toBe('SHARD_AWAY')
  expect(body.begun.length + body.omitted).toBe(201)
})

test('a process that is no longer the sender still sends the end of what it has sent', () => {
  const ledger = new AlertLedger(30_000)
  ledger.note({ begun: [down('1'), down('2'), down('3')], ended: [] }, 0)
  ledger.noteSent({ begun: [down('1')], ended: [] })
  ledger.note({ begun: [], ended: [down('1'), down('2')] }, 1)
  expect(ledger.leaveToOthers([], 1)).toEqual({ begun: [], ended: [down('1')] })
})

test('the sender ends a recorded alarm, and a process that is cut off again repeats it while it lasts', () => {
  const ledger = new AlertLedger(30_000)
  const both = [down('1'), down('2')]
  ledger.note({ begun: both, ended: [down('1')] }, 0)
  ledger.noteSent({ begun: both, ended: [] })
  expect(ledger.leaveToOthers(both, 1)).toEqual(nothing)
  expect(ledger.due(2)).toEqual({ begun: [down('2')], ended: [] })
})
