// Finds the needles for one page of a store's history without the change index, in two scans of the index logs. The first finds the
// names that may have changed, and the second collects their needles. A single scan would pass the old needle of a name before it knew
// that it matters.
import { ThreadSlices } from '@backpack/system'
import { isInSample } from '@backpack/protocol'
import type { HistoryQuery } from '@backpack/store-client'
import { crc32 } from 'node:zlib'
import { hasExpired } from '../engine/volume/blob-metadata.js'
import type { IndexCursor } from '../engine/volume/index-format.js'
import { type IndexedNeedles, standsAt } from '../engine/index-scan/current-needles.js'
import { type LogScanContext, scanIndexLogs } from '../engine/index-scan/scan-index-logs.js'
import { FirstNames } from './first-names.js'
import { needleAt, timeOf } from './known-needle.js'
import { type ChangedName, type Changes, memoryOf, NameRecords } from './name-records.js'

/** It ignores `limit` and `latest`, because a smaller page costs the same. Throws what `throwIfStopped` throws, and the errors of the disk and the key map. */
export async function scanChanges(
  context: LogScanContext,
  query: HistoryQuery,
  throwIfStopped: () => void,
): Promise<Changes> {
  const { prefix, after = '', sinceMs, bytesMax, sample, countsOlder = false, isTrashOnly = false } = query
  const { untilMs = Number.POSITIVE_INFINITY } = query
  const prefixBytes = Buffer.from(prefix)
  const afterName = Buffer.from(after).toString('latin1')
  const page = new FirstNames<NameRecords>(bytesMax)
  const isInPage = (name: string) => name > afterName && page.admits(name)
  const note = (cursor: IndexCursor) => {
    const name = nameOf(cursor)
    if (isInPage(name) && page.get(name) === undefined && isInSample(nameBytesOf(cursor), sample))
      page.add(name, new NameRecords(sinceMs), memoryOf(name, 0))
  }
  const sharesMillisecond = millisecondFilter(context)
  let older = 0

  const isWanted = (cursor: IndexCursor) =>
    startsWith(cursor, prefixBytes) && (countsOlder || isInPage(nameOf(cursor)))
  const findChanged = ({ cursor, places, present }: IndexedNeedles) => {
    for (const [at, place] of places.entries()) {
      cursor.at = place
      const entry = present[at]
      const timeMs = cursor.tombstone ? timeOf(needleAt(cursor)) : cursor.versionMs
      const isCurrentBlob = entry !== undefined && standsAt(cursor, entry) && !cursor.tombstone
      if (timeMs > sinceMs) {
        if (timeMs <= untilMs && !(isTrashOnly && isCurrentBlob)) note(cursor)
      } else if (isCurrentBlob) older += Number(!hasExpired(cursor.expirySeconds))
      // New tags keep the time of the version, so an overwritten needle may have been replaced recently. The same is true of a deleted
      // one only if its tombstone has its millisecond, because the tagged object has moved to another shard.
      else if (entry?.tombstone !== true || sharesMillisecond(cursor, timeMs)) note(cursor)
    }
  }
  await scanIndexLogs(context, { visit: isWanted, onLookUp: findChanged, throwIfStopped })

  const collect = (cursor: IndexCursor) => {
    if (!startsWith(cursor, prefixBytes)) return false
    const name = nameOf(cursor)
    const records = page.get(name)
    if (records === undefined) return false
    const bytesBefore = memoryOf(name, records.length)
    records.add(needleAt(cursor))
    page.grow(name, memoryOf(name, records.length) - bytesBefore)
    return false
  }
  if (page.size > 0) await scanIndexLogs(context, { visit: collect, throwIfStopped })
  return { ...(await takeChanged(page)), older: countsOlder ? older : undefined, sinceMs }
}

async function takeChanged(page: FirstNames<NameRecords>): Promise<Pick<Changes, 'names' | 'next'>> {
  const names: ChangedName[] = []
  let next: string | undefined
  const slices = new ThreadSlices()
  while (page.size > 0) {
    if (slices.isOver) await slices.next()
    const { name: text, value: records } = page.pop()
    const name = Buffer.from(text, 'latin1').toString('utf8')
    if (page.isTruncated) next ??= name
    const changed = records.changeOf(name)
    if (changed !== undefined) names.push(changed)
  }
  return { names: names.reverse(), next }
}

/** Returns a function that tells whether it was called before with the same name and time. It is a Bloom filter, so it may err towards yes. */
function millisecondFilter({ volumes }: LogScanContext): (cursor: IndexCursor, timeMs: number) => boolean {
  const bits = new Uint8Array(volumes.all().reduce((sum, { index }) => sum + index.recordCount, 1))
  return (cursor, timeMs) => {
    const hash = crc32(nameBytesOf(cursor), timeMs >>> 0)
    const at = (hash >>> 3) % bits.length
    const before = bits[at] as number
    bits[at] = before | (1 << (hash & 7))
    return bits[at] === before
  }
}

/** Compares from the end, because the names of a bucket have a long beginning in common. */
export function startsWith({ bytes, nameStart, nameEnd }: IndexCursor, prefix: Buffer): boolean {
  if (nameEnd - nameStart < prefix.length) return false
  for (let at = prefix.length - 1; at >= 0; at--) if (bytes[nameStart + at] !== prefix[at]) return false
  return true
}

function nameOf({ bytes, nameStart, nameEnd }: IndexCursor): string {
  return bytes.toString('latin1', nameStart, nameEnd)
}

export function nameBytesOf({ bytes, nameStart, nameEnd }: IndexCursor): Buffer {
  return bytes.subarray(nameStart, nameEnd)
}
