import type { HistoryReport } from '@backpack/protocol'
import { expect, test } from 'vitest'
import { completeSince, type NodeHistory } from '../../../../src/core/history/versions/complete-since.js'

const never = Number.POSITIVE_INFINITY

function node(id: string, report: Partial<HistoryReport> = {}, lagsFromMs?: number): NodeHistory {
  return { id, report: { keptSinceMs: 0, missed: {}, restored: [], ...report }, lagsFromMs }
}

function silent(id: string): NodeHistory {
  return { id, report: undefined }
}

/** Each has missed some versions that the other has. */
const a = node('a', { keptSinceMs: 10, missed: { b: { fromMs: 40, untilMs: 45 } } })
const b = node('b', { keptSinceMs: 12, missed: { a: { fromMs: 30, untilMs: 35 } } })

// biome-ignore format: a table
const shards: [string, NodeHistory[], number][] = [
  ['a new store is complete from the start', [node('a')], 0],
  ['a shard without a report is never complete', [silent('a'), silent('b')], never],
  ['the node that has kept the most counts', [node('a', { keptSinceMs: 20 }), node('b', { keptSinceMs: 10 })], 10],
  ['a node without gaps needs no sibling', [node('a', { keptSinceMs: 10 }), silent('b')], 10],
  ['two nodes fill the gaps of each other', [a, b], 10],
  ['an unreachable sibling fills no gap', [a, silent('b')], 45],
  ['a sibling that has left fills no gap', [b], 35],
  ['a sibling that was refilled since fills no gap', [a, node('b', { keptSinceMs: 50 })], 45],
  ['a sibling fills the part of a gap that it has kept', [a, node('b', { keptSinceMs: 42 })], 42],
  ['a sibling fills a gap that began after its refill', [a, node('b', { keptSinceMs: 38 })], 10],
  ['two nodes that have missed what a third took away are both incomplete', [
    node('a', { missed: { c: { fromMs: 20, untilMs: 25 } } }),
    node('b', { missed: { c: { fromMs: 20, untilMs: 27 } } }),
  ], 25],
  ['an added node inherits the gaps of its source', [
    node('d', { missed: { c: { fromMs: 0, untilMs: 60 } } }),
    node('c', { missed: { b: { fromMs: 0, untilMs: 50 } } }),
    b,
  ], 35],
  ['a lagging node does not stand in for an unreachable sibling', [node('a', {}, 70), silent('b')], never],
  ['a lagging node does not make up for what its sibling has dropped', [node('a', {}, 70), node('b', { keptSinceMs: 80 })], 80],
  ['a node that lags only since the refill of its sibling keeps its history', [node('a', {}, 70), node('b', { keptSinceMs: 60 })], 0],
  ['new nodes that were never compared are complete together', [node('a', {}, 0), node('b', {}, 0)], 0],
]

test.each(shards)('%s', (_, nodes, expected) => {
  for (const ordered of [nodes, nodes.toReversed()])
    expect(completeSince({ shards: [ordered], emptiedAtMs: 0 }, 15)).toBe(expected)
})

test('the latest of all shards and of the emptying of the trash counts', () => {
  const two = [[node('a', { keptSinceMs: 10 })], [node('b', { keptSinceMs: 20 })]]
  expect(completeSince({ shards: two, emptiedAtMs: 15 }, 0)).toBe(20)
  expect(completeSince({ shards: two, emptiedAtMs: 25 }, 0)).toBe(25)
})

test('after a restore, the history is incomplete only between the backup and the restore', () => {
  const restored = node('a', { keptSinceMs: 10, restored: [{ fromMs: 30, untilMs: 40 }] })
  const at = (atMs: number) =>
    completeSince({ shards: [[restored, node('b', { keptSinceMs: 50 })]], emptiedAtMs: 0 }, atMs)
  expect([29, 30, 39, 40].map(at)).toEqual([10, 40, 40, 10])
})
