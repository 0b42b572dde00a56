import { expect, test } from 'vitest'
import type { ObjectHistory, ObjectVersion } from '../../../src/core/history/versions/history.js'
import { LossTally } from '../../../src/core/mass-deletion/loss-tally.js'

const hourMs = 3_600_000
const sinceMs = 1_000 * hourMs
const nowMs = sinceMs + 24 * hourMs

/** A change is its time after the start of the period, and a content: '' for a deletion, and null if it cannot be restored. */
type Change = readonly [afterMs: number, content: string | null]

const old: Change = [-hourMs, 'photo']

function judge(
  unchanged: number,
  ...groups: (readonly [count: number, changesOf: (at: number) => Change[]])[]
) {
  const tally = new LossTally({ sinceMs, nowMs })
  for (const [count, changesOf] of groups)
    for (let at = 0; at < count; at++) tally.add(historyOf(changesOf(at)))
  const { loss, headroom } = tally.judge(unchanged)
  return loss === undefined ? { headroom } : { ...loss, atMs: loss.atMs - sinceMs }
}

function historyOf(changes: Change[]): ObjectHistory {
  const versions = changes.toReversed().map(([afterMs, content]) => {
    const writtenAtMs = sinceMs + afterMs
    return {
      version: `${writtenAtMs.toString(16).padStart(12, '0')}0000`,
      writtenAtMs,
      isDeletion: content === '',
      photo: content ? { checksum: content, sizeBytes: 1 } : undefined,
      copies: [{}],
    } as unknown as ObjectVersion
  })
  const earlier = versions.find(({ writtenAtMs }) => writtenAtMs <= sinceMs)
  return { name: 'cat', versions, earlier, isComplete: true } as unknown as ObjectHistory
}

const deletedAt =
  (afterMs: number) =>
  (at: number): Change[] => [old, [afterMs + at, '']]

test('more than a fifth of at least 500 objects counts', () => {
  expect(judge(800, [200, deletedAt(hourMs)])).toEqual({ headroom: 0 })
  expect(judge(799, [201, deletedAt(hourMs)])).toEqual({ atMs: hourMs - 1, objects: 1_000, lost: 201 })
  expect(judge(850, [150, deletedAt(hourMs)])).toEqual({ headroom: 50 })
  expect(judge(0, [499, deletedAt(hourMs)])).toEqual({ headroom: 0 })
})

test('the time is before the first wave, but after the ordinary deletions of the day', () => {
  const ordinary = (at: number): Change[] => [old, [at * hourMs + 1, '']]
  expect(judge(700, [10, ordinary], [100, deletedAt(15 * hourMs)], [190, deletedAt(20 * hourMs)])).toEqual({
    atMs: 15 * hourMs - 1,
    objects: 990,
    lost: 290,
  })
})

test('objects that were uploaded in the same second as the first deletion count, and precede the time', () => {
  const changesOf = (at: number): Change[] => [
    [hourMs + at, 'photo'],
    [hourMs + 600 + at, 'ransom'],
  ]
  expect(judge(0, [600, changesOf])).toEqual({ atMs: hourMs + 599, objects: 600, lost: 600 })
})

test('the same content, a rewind, lost trash, and one name that is written often do not count', () => {
  const kinds: Change[][] = [
    [old, [hourMs, 'photo']],
    [old, [hourMs, 'ransom'], [2 * hourMs, 'photo']],
    [
      [-hourMs, null],
      [hourMs, ''],
    ],
  ]
  for (const changes of kinds) expect(judge(100, [900, () => changes])).not.toHaveProperty('lost')
  const often = Array.from({ length: 900 }, (_, at): Change => [hourMs + at, `content ${at}`])
  expect(judge(600, [1, () => often])).not.toHaveProperty('lost')
})

test('a move excuses only the content that has moved, and not what took its name later', () => {
  const lostOf = (...later: Change[]) => {
    const tally = new LossTally({ sinceMs, nowMs })
    const history = historyOf([old, [hourMs, ''], ...later])
    for (let at = 0; at < 600; at++) tally.add(history, undefined, history.earlier)
    return tally.judge(0).loss?.lost
  }
  expect(lostOf([2 * hourMs, 'new photo'])).toBeUndefined()
  expect(lostOf([2 * hourMs, 'new photo'], [3 * hourMs, 'ransom'])).toBe(600)
})

test('a sample errs towards the alarm, unless it has few names from the time of the loss', () => {
  const hasLoss = (unchanged: number, sampledLosses: number) => {
    const tally = new LossTally({ sinceMs, nowMs }, 10)
    for (let at = 0; at < sampledLosses; at++) tally.add(historyOf(deletedAt(hourMs)(at)))
    return tally.judge(unchanged).loss !== undefined
  }
  expect([hasLoss(81_000, 1_900), hasLoss(83_000, 1_700)]).toEqual([true, false])
  expect([hasLoss(1_500, 150), hasLoss(2_400, 60)]).toEqual([true, false])
})
