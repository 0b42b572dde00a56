import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { expect, test, vi } from 'vitest'
import { compareChanges, compareStates } from '../../../src/backup/names/compare-states.js'
import { encodeIndexFile, type IndexedNeedle } from '../../../src/backup/names/index-file.js'
import { NameIndex } from '../../../src/backup/names/name-index.js'
import { ruleOutLosses } from '../../../src/backup/names/rule-out-losses.js'
import { writeSegmentList } from '../../../src/backup/volumes/segment-list.js'
import { directoryFiles } from '../../../src/backup/volumes/directory-files.js'
import { SegmentFiles } from '../../../src/backup/volumes/segment-files.js'

function needle(name: number, version: number, fields: Partial<IndexedNeedle> = {}): IndexedNeedle {
  const data = {
    segment: 's',
    offsetBytes: 0,
    sizeBytes: 1,
    checksum: version,
    contentType: '',
    metadata: '',
  }
  return {
    name: String(100_000 + name),
    version: String(version),
    kind: 'blob',
    expirySeconds: 0,
    ...data,
    ...fields,
  }
}

/** Both states have 10,240 further objects, in 40 blocks. */
async function setUp(dropped: IndexedNeedle[], added: IndexedNeedle[]) {
  const segments = new SegmentFiles(directoryFiles(temporaryDirectory()), {
    signal: new AbortController().signal,
  })
  const context = { segments, index: new NameIndex(segments) }
  const fileOf = async (needles: IndexedNeedle[]) => {
    const { bytes, headerBytes } = encodeIndexFile(['s'], needles)
    return { ...(await segments.addBytes(bytes)), headerBytes }
  }
  const shared = await fileOf(Array.from({ length: 10_240 }, (_, at) => needle(at, 2)))
  const empty = { createdAt: new Date().toISOString(), model: {}, shards: [], gaps: [], damage: [] }
  const first = { ...empty, indexes: [shared, await fileOf(dropped)] }
  const mayBeDeleted = () => false
  const { after, firstExpirySeconds } = await compareStates(context, {
    earlier: undefined,
    later: first,
    mayBeDeleted,
  })
  const later = { ...empty, indexes: [shared, await fileOf(added)] }
  return {
    context,
    shared,
    fileOf,
    states: { earlier: { ...first, objects: after, firstExpirySeconds }, later, mayBeDeleted },
  }
}

test('comparing the changes gives the result of comparing all names, from a few blocks', async () => {
  const { context, states, shared } = await setUp(
    [needle(0, 1), needle(1, 1), needle(255, 3), needle(20_000, 1), needle(20_001, 1)],
    [
      needle(1, 1, { kind: 'lost' }),
      needle(256, 3),
      needle(10_239, 3, { kind: 'tombstone' }),
      needle(20_001, 1),
      needle(20_002, 1),
    ],
  )
  const reads = vi.spyOn(context.segments, 'readSlice')
  const found = await compareChanges(context, states)
  expect(reads.mock.calls.reduce((sum, [, , lengthBytes]) => sum + lengthBytes, 0)).toBeLessThan(
    shared.sizeBytes / 5,
  )
  expect(found).toMatchObject({ before: 10_242, after: 10_241, lost: 2, vanished: { objects: 2 } })
  expect(found).toEqual(await compareStates(context, states))
})

test('a loss marker stands in for no object, even if tombstones may have been dropped', async () => {
  const marker = { kind: 'lost', isMarker: true } as const
  const { context, states } = await setUp(
    [needle(0, 3), needle(1, 3), needle(2, 3)],
    [needle(0, 3, marker), needle(1, 4, marker), needle(2, 3, marker), needle(2, 4), needle(3, 3, marker)],
  )
  const compared = { ...states, mayBeDeleted: () => true }
  expect(await compareChanges(context, compared)).toMatchObject({ marked: 3, vanished: { objects: 2 } })
  const earlier = { ...states.earlier, split: { runsSinceSurvey: 0, uncounted: 0 } }
  expect(await ruleOutLosses(context, { ...compared, earlier })).toBeUndefined()
})

test('the changes are not enough once an object has expired, or if a part is absent', async () => {
  const expirySeconds = Math.floor(Date.now() / 1000) + 3_600
  const { context, states } = await setUp([needle(0, 3, { expirySeconds })], [])
  expect(states.earlier.firstExpirySeconds).toBe(expirySeconds)
  const earlier = { ...states.earlier, firstExpirySeconds: expirySeconds - 3_601 }
  expect(await compareChanges(context, { ...states, earlier })).toBeUndefined()
  const other = await setUp([needle(0, 1, { name: '-/p/photos/upload/00001.0' })], [])
  expect(await compareChanges(other.context, other.states)).toBeUndefined()
})

test('a split backup skips the names of a volume that was only erased, unless it looks for a successor', async () => {
  const { context, states, fileOf } = await setUp([], [])
  const volumeOf = async (id: number, needlesChecksum: number, needles: IndexedNeedle[]) => {
    const file = await fileOf(needles)
    const segment = { sha256: file.sha256, sizeBytes: 1, needlesChecksum, damagedBytes: 0 }
    return {
      id,
      superblock: String(id),
      segments: [],
      list: await writeSegmentList(context.segments, [segment], [file]),
    }
  }
  const whole = await volumeOf(2, 7, [needle(0, 2), needle(1, 2)])
  const erased = await volumeOf(2, 7, [needle(0, 2), needle(1, 2, { kind: 'lost' })])
  const stateOf = (volumes: (typeof whole)[]) => ({
    ...states.earlier,
    split: { runsSinceSurvey: 0, uncounted: 0 },
    shards: [{ id: '1', nodeUuids: [], stores: [{ uuid: 'a', volumes }] }],
  })
  const estimate = (before: (typeof whole)[], after: typeof whole) =>
    ruleOutLosses(context, { ...states, earlier: stateOf(before), later: stateOf([after]) })
  expect(await estimate([whole], erased)).toMatchObject({ uncounted: 0 })
  expect(await estimate([await volumeOf(1, 5, [needle(0, 1)]), whole], erased)).toBeDefined()
  expect(await estimate([await volumeOf(1, 5, [needle(0, 3)]), whole], erased)).toBeUndefined()
  expect(await estimate([whole], await volumeOf(2, 8, [needle(0, 2)]))).toBeUndefined()
})
