import { defaultRetention, emptiedAtMs, mayBeEmptiedAtMs, type Retention } from '@backpack/protocol'
import { expect, test } from 'vitest'
import type { EditPlan } from '../../src/edit/plans/edit-plan.js'
import {
  changeRetention,
  planAdoptRetention,
  planRecordEmptied,
  planSetRetention,
} from '../../src/edit/plans/retention.js'
import { retentionCodec } from '../../src/znode-codec.js'

const dayMs = 86_400_000
const nowMs = 100 * dayMs
const first = changeRetention(undefined, defaultRetention, nowMs)

function written({ writes: [write] }: EditPlan): Retention | undefined {
  return write && retentionCodec.decode(write.path, write.data)
}

test('a period stays unless it is given, an explicit one is strict, and 0 clears it', () => {
  const erasing = changeRetention(first, { eraseAfterMs: dayMs }, nowMs)
  expect(erasing).toMatchObject({ ...defaultRetention, eraseAfterMs: dayMs, origin: first.origin })
  expect(changeRetention(first, { keepDeletedMs: 7 * dayMs }, nowMs).yields).toBe(false)
  const cleared = changeRetention(erasing, { keepDeletedMs: 0 }, nowMs)
  expect(cleared).toMatchObject({ keepDeletedMs: undefined, yields: false, eraseAfterMs: dayMs })
  expect(written(planSetRetention(erasing, { eraseAfterMs: dayMs }, nowMs))).toBeUndefined()
  expect(planSetRetention(erasing, { keepDeletedMs: 2 * dayMs }, nowMs).warnings).toHaveLength(1)
  expect(() => changeRetention(first, { keepDeletedMs: -1 }, nowMs)).toThrow('keepDeletedMs')
})

test('the revision grows even if the clock goes back', () => {
  expect(changeRetention(first, { keepDeletedMs: 1 }, 5).revision).toBe(nowMs + 1)
  expect(changeRetention(first, { keepDeletedMs: 1 }, 2 * nowMs).revision).toBe(2 * nowMs)
})

test("a store's newer setting is adopted, unless it comes from another cluster", () => {
  const newer = changeRetention(first, { keepDeletedMs: 30 * dayMs }, nowMs)
  expect(written(planAdoptRetention(first, newer))).toEqual(newer)
  expect(written(planAdoptRetention(undefined, newer))).toEqual(newer)
  expect(written(planAdoptRetention(newer, first))).toBeUndefined()
  const foreign = changeRetention(undefined, { eraseAfterMs: 1 }, 2 * nowMs)
  expect(written(planAdoptRetention(first, foreign))).toEqual({ ...first, revision: 2 * nowMs + 1 })
})

test('the time at which a trash was emptied only advances, and survives other changes', () => {
  const emptied = written(planRecordEmptied(first, { namespace: 'photos', atMs: 9 }, nowMs))
  expect(written(planRecordEmptied(emptied, { namespace: 'photos', atMs: 8 }, nowMs))).toBeUndefined()
  expect(changeRetention(emptied, { keepDeletedMs: 0 }, nowMs).emptied).toEqual({ photos: 9 })
  expect(() => planRecordEmptied(first, { namespace: '__proto__', atMs: 9 }, nowMs)).toThrow('namespace')
})

test('a threshold leaves an earlier emptying in force, and needs format 2 only while it exists', () => {
  const empty = (present: typeof first | undefined, atMs: number, garbagePercentMin?: number) =>
    written(planRecordEmptied(present, { namespace: 'photos', atMs, garbagePercentMin }, nowMs))
  const limited = empty(empty(empty(first, 5), 7, 20), 9, 10)
  expect(limited).toMatchObject({
    format: 2,
    emptied: { photos: 9 },
    thresholds: { photos: { percent: 10, sinceMs: 5 } },
  })
  expect(empty(limited, 8)).toEqual({ ...first, revision: first.revision + 4, emptied: { photos: 9 } })
})

test('the bytes of format 1 are read, and written as format 2', () => {
  const golden =
    '{"format":1,"origin":"6f1c0a9be2d47358","revision":7,"keepDeletedMs":604800000,"yields":true,"emptied":{"photos":7}}'
  const plan = planRecordEmptied(
    retentionCodec.decode('/retention', Buffer.from(golden)),
    { namespace: 'photos', atMs: 8 },
    8,
  )
  expect(plan.writes[0]?.data.toString()).toBe(
    golden.replaceAll(':7', ':8').replace('"format":1', '"format":2'),
  )
})

test('an entry with a threshold is never pruned', () => {
  const emptied = Object.fromEntries(Array.from({ length: 1_000 }, (_, at) => [`bucket-${at}`, at + 1]))
  const full = { ...first, emptied, thresholds: { 'bucket-0': { percent: 10, sinceMs: 0 } } }
  const pruned = written(planRecordEmptied(full, { namespace: 'photos', atMs: nowMs }, nowMs + 8 * dayMs))
  expect([emptiedAtMs(pruned, 'bucket-0'), emptiedAtMs(pruned, 'bucket-1')]).toEqual([1, 0])
})

test('at the limit, the oldest entry is pruned only when the retention period has passed over it', () => {
  const entries = Array.from({ length: 1_000 }, (_, at) => [`bucket-${at}`, nowMs + at] as const)
  const full = { ...first, emptied: Object.fromEntries(entries) }
  const plan = (atMs: number) => planRecordEmptied(full, { namespace: 'photos', atMs }, atMs)
  expect(() => plan(nowMs + 6 * dayMs)).toThrow('which is the limit')
  const pruned = written(plan(nowMs + 8 * dayMs))
  expect(Object.keys(pruned?.emptied ?? {})).toHaveLength(1_000)
  expect([emptiedAtMs(pruned, 'bucket-0'), mayBeEmptiedAtMs(pruned, 'bucket-0')]).toEqual([0, nowMs])
})
