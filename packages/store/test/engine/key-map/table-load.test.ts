// Fills the table in several passes, as for a store with millions of overwrites.
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { expect, test } from 'vitest'
import type { LocationSource } from '../../../src/engine/key-map/key-map.js'
import { NameHash } from '../../../src/engine/key-map/name-hash.js'
import { type PlacedNeedle, replacesNeedle } from '../../../src/engine/key-map/newest-needle.js'
import { TableLoad } from '../../../src/engine/key-map/table-load.js'
import {
  flagContested,
  type Segment,
  segmentShift,
  slotOf,
  TableSegments,
  toEntry,
} from '../../../src/engine/key-map/table-segments.js'
import { IndexLog } from '../../../src/engine/volume/index-log.js'
import { indexRecord } from '../../helpers/needles.js'

/** Uses all segments, but few fingerprints in each, so that many names share one. */
class CollidingHash extends NameHash {
  override hash(bytes: Uint8Array, start: number, end: number): void {
    super.hash(bytes, start, end)
    this.low = (this.low & 0xf000_0000) >>> 0
  }
}

const key = Buffer.from('8 bytes!')
/** They differ in either half, and in the sign bit of each. */
const versions = [1n, 0x8000_0000n, 0x1_0000_0000n, 0x8000_0000_0000_0000n]

test.each([
  ['distinct', new NameHash(key)],
  ['shared', new CollidingHash(key)],
])('several passes find the newest needle of every name, with %s fingerprints', async (kind, hash) => {
  const random = printedRandom('table load')
  const below = (count: number) => random.bytes(4).readUInt32LE() % count
  const isDamaged: LocationSource['isDamaged'] = ({ offsetBytes }) => offsetBytes % 7 === 0
  const newest = new Map<string, PlacedNeedle>()
  const recordsPerLog = 3_000
  const logs = [1, 2, 3].map((volumeId) => {
    const log = new IndexLog(undefined, { format: 2, volumeId }, { sizeBytes: 0, recordCount: 0 })
    for (let at = 0; at < recordsPerLog; at++) {
      const name = `photos/${below(3_000)}.jpg`
      const record = indexRecord({
        name: Buffer.from(name),
        offsetBytes: 64 + at * 72,
        version: versions[below(versions.length)]!,
        tombstone: below(4) === 0,
        dataChecksum: below(2) * 0x8000_0000,
        detailsChecksum: below(2),
      })
      log.append(record)
      const [needle, present] = [{ ...record, volumeId }, newest.get(name)]
      if (present === undefined || replacesNeedle({ isDamaged }, needle, present)) newest.set(name, needle)
    }
    return log
  })
  let passes = 0
  const forEach: LocationSource['forEach'] = async (visit) => {
    passes++
    for (const [at, log] of logs.entries()) await log.forEach(visit, at + 1)
  }
  const source = { isDamaged, forEach, recordCount: logs.length * recordsPerLog } as LocationSource
  const segments = new TableSegments()
  let replaced = 0
  const plan = { recordsMax: 1_000, expectedRecords: () => 1_000, onReplaced: () => void replaced++ }
  const load = new TableLoad(hash, segments, plan)
  await forEach((cursor) => load.gather(cursor))
  await load.finish(source, 1)

  expect(replaced).toBe(source.recordCount - newest.size)
  expect(passes).toBeGreaterThan(3)
  expect(passes).toBeLessThanOrEqual(10)
  expect(load.overflow.size > 0).toBe(kind === 'shared')
  const tombstones = [...newest.values()].filter(({ tombstone }) => tombstone).length
  expect([load.names, load.tombstones]).toEqual([newest.size, tombstones])
  const wrong = [...newest].filter(([name, { volumeId, offsetBytes, tombstone }]) => {
    hash.hash(Buffer.from(name), 0, name.length)
    const segment = segments.get(hash.high >>> segmentShift) as Segment
    const at = slotOf(segment, hash.low)
    const slot = { place: segment.words[at + 1]!, where: segment.words[at + 2]! }
    const { place, where } = (slot.place & flagContested) === 0 ? slot : (load.overflow.get(name) ?? slot)
    const found = toEntry(place, where, false)
    return found.volumeId !== volumeId || found.offsetBytes !== offsetBytes || found.tombstone !== tombstone
  })
  expect(wrong.map(([name]) => name)).toEqual([])
})
