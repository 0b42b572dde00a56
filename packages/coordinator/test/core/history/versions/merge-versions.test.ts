import type { ServerNode } from '@backpack/cluster-model'
import { formatVersion, taggedHeader, writtenAtMs } from '@backpack/protocol'
import type { StoredVersion } from '@backpack/store-client'
import { expect, test } from 'vitest'
import { trashOf } from '../../../../src/core/history/trash/list-trash.js'
import { mergeVersions } from '../../../../src/core/history/versions/merge-versions.js'

const versionAt = (ms: number, tail = 0) => formatVersion((BigInt(ms) << 16n) + BigInt(tail))

function put(ms: number, tail = 0, atMs = ms): StoredVersion {
  const version = versionAt(ms, tail)
  return { version, writtenAtMs: atMs, blob: { etag: `"${version}-0000000a"`, sizeBytes: 3, hint: 'here' } }
}

function tombstone(ms: number, tail = 0): StoredVersion {
  return { version: versionAt(ms, tail), writtenAtMs: ms, deleted: true }
}

function merge(sinceMs: number, nodes: StoredVersion[][], { emptiedAtMs = 0, gaps = [] as string[] } = {}) {
  const sources = nodes.map((versions, at) => {
    const node = { id: `${at}` } as ServerNode
    return { name: '-/b/photos/cat', versions, gapBefore: gaps[at], node, shardId: '1', keepDeletedMs: 100 }
  })
  return mergeVersions(sources, { name: 'cat', sinceMs, emptiedAtMs, isComplete: true })
}

const timesOf = (object: ReturnType<typeof merge>) =>
  object?.versions.map(({ writtenAtMs, isDeletion }) => (isDeletion ? -writtenAtMs : writtenAtMs))

test('nodes make up for each other, and only the newest version up to the time is kept', () => {
  const object = merge(25, [
    [tombstone(40), put(20)],
    [tombstone(40), put(30), put(10)],
  ])
  expect(timesOf(object)).toEqual([-40, 30, 20])
  expect(object).toMatchObject({ isComplete: true, earlier: { copies: [{ node: { id: '0' } }] } })
  expect(merge(5, [[put(10)]])).toMatchObject({ isComplete: true, earlier: undefined })
})

test.each([0, 8])('a move to another shard is no deletion, with a version that ends in %i', (tail) => {
  const object = merge(29, [[tombstone(30, tail - 1), put(10)], [put(30, tail)]])
  expect(timesOf(object)).toEqual([30, 10])
  expect(trashOf(object!, 50)).toMatchObject([{ replacedAtMs: 30, deleted: false, restorableUntilMs: 130 }])
})

test('the removal of an orphan copy is no deletion', () => {
  const orphaned = [tombstone(30, -1), tombstone(20), put(20), put(10)]
  expect(timesOf(merge(15, [orphaned, [tombstone(20)], [put(30)]]))).toEqual([30, 20, 10])
  expect(timesOf(merge(15, [orphaned.slice(1)]))).toEqual([-20, 10])
})

test('new tags are a change at their own time, also in another shard, but leave nothing in the trash', () => {
  const nodes = [[tombstone(10, 1), put(10)], [put(10, 2, 30)]]
  expect(timesOf(merge(20, nodes))).toEqual([30, 10])
  expect(trashOf(merge(20, nodes)!, 50)).toEqual([])
  expect(merge(30, nodes)).toBeUndefined()
})

test('an object whose first tags are gone has existed, but its state is uncertain', () => {
  expect(merge(20, [[put(10, 2, 30)], [put(5)]])).toMatchObject({
    isComplete: false,
    earlier: { writtenAtMs: 30 },
  })
})

test('the trash has nothing that was emptied, is past its retention, or is unreadable', () => {
  const erased = { version: versionAt(40), writtenAtMs: 40 }
  const nodes = [[tombstone(60), put(50), erased, put(30), put(20), put(10)]]
  const listed = (nowMs: number, emptiedAtMs: number) =>
    trashOf(merge(0, nodes, { emptiedAtMs })!, nowMs).map(({ modifiedAtMs }) => modifiedAtMs)
  expect([listed(70, 0), listed(70, 20), listed(130, 0)]).toEqual([
    [50, 30, 20, 10],
    [50, 30, 20],
    [50, 30],
  ])
})

test('where a node has left out versions, those of other nodes make no false entries', () => {
  const nodes = [
    [put(90), put(80), put(20), put(10)],
    [tombstone(50, 3), put(40)],
  ]
  const object = merge(15, nodes, { gaps: [versionAt(80)] })
  expect(timesOf(object)).toEqual([90, 80, 20, 10])
  expect(trashOf(object!, 95).map(({ replacedAtMs }) => replacedAtMs)).toEqual([90, 20])
})

test('the time of tagging is void in a copy with another version, and if it is malformed', () => {
  const [name = ''] = Object.keys(taggedHeader(10, 30))
  const times = [
    taggedHeader(10, 30),
    taggedHeader(9, 30),
    { [name]: '10 soon' },
    taggedHeader(10, 5),
    undefined,
  ]
  expect(times.map((headers) => writtenAtMs(10, headers))).toEqual([30, 10, 10, 10, 10])
})
