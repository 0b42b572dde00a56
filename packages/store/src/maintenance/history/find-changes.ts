// Finds the needles for one page of a store's history, in two scans of the index logs. The first finds the names that may have
// changed, and the second collects their needles. A single scan would pass the old needle of a name before it knew that it matters.
import type { HistoryQuery } from '@backpack/store-client'
import { hasExpired } from '../../engine/volume/blob-metadata.js'
import type { IndexCursor } from '../../engine/volume/index-format.js'
import { type IndexedNeedles, standsAt } from '../../engine/index-scan/current-needles.js'
import { type LogScanContext, scanIndexLogs } from '../../engine/index-scan/scan-index-logs.js'
import { FirstNames } from './first-names.js'
import { NameRecords, timeOf } from './name-records.js'

/** Estimates of the memory of a name, without its characters, and of a needle. */
const nameBytes = 240
const recordBytes = 120
const namesAtOnce = 2_000

export interface ChangedName {
  readonly name: Buffer
  readonly needles: NameRecords
}

export interface Changes {
  /** In order. The needles are pruned. */
  readonly names: readonly ChangedName[]
  /** The `after` of the next page. Undefined if this is the last one. */
  readonly next: string | undefined
  /** See HistoryEnd. */
  readonly older: number | undefined
}

/** Throws what `throwIfStopped` throws, and the errors of the disk and the key map. */
export async function findChanges(
  context: LogScanContext,
  { prefix, after = '', sinceMs, bytesMax, countsOlder = false }: HistoryQuery,
  throwIfStopped: () => void,
): Promise<Changes> {
  const prefixBytes = Buffer.from(prefix)
  const afterName = Buffer.from(after).toString('latin1')
  const page = new FirstNames<NameRecords>(bytesMax)
  const isInPage = (name: string) => name > afterName && page.admits(name)
  const note = (name: string) => {
    if (isInPage(name) && page.get(name) === undefined)
      page.add(name, new NameRecords(), nameBytes + name.length)
  }
  let older = 0

  const findLater = (cursor: IndexCursor) => {
    if (!startsWith(cursor, prefixBytes)) return false
    if (timeOf(cursor) <= sinceMs) return countsOlder || isInPage(nameOf(cursor))
    note(nameOf(cursor))
    return false
  }
  // New tags keep the time of the version, so any needle that was replaced may have been replaced recently.
  const findReplaced = ({ cursor, places, present }: IndexedNeedles) => {
    for (const [at, place] of places.entries()) {
      cursor.at = place
      const entry = present[at]
      if (entry === undefined || !standsAt(cursor, entry)) note(nameOf(cursor))
      else if (!cursor.tombstone && !hasExpired(cursor.expirySeconds)) older++
    }
  }
  await scanIndexLogs(context, { visit: findLater, onLookUp: findReplaced, throwIfStopped })

  const collect = (cursor: IndexCursor) => {
    if (!startsWith(cursor, prefixBytes)) return false
    const name = nameOf(cursor)
    const needles = page.get(name)
    if (needles === undefined) return false
    const { length } = needles.records
    needles.add(cursor, sinceMs)
    page.grow(name, (needles.records.length - length) * recordBytes)
    return false
  }
  if (page.size > 0) await scanIndexLogs(context, { visit: collect, throwIfStopped })
  return { ...(await takeChanged(page, sinceMs)), older: countsOlder ? older : undefined }
}

async function takeChanged(page: FirstNames<NameRecords>, sinceMs: number): Promise<Omit<Changes, 'older'>> {
  const names: ChangedName[] = []
  let next: string | undefined
  while (page.size > 0) {
    if (page.size % namesAtOnce === 0) await new Promise(setImmediate)
    const { name: text, value: needles } = page.pop()
    const name = Buffer.from(text, 'latin1')
    if (page.isTruncated) next ??= name.toString('utf8')
    needles.prune(sinceMs)
    const newest = needles.records[0]
    const oldest = needles.records.at(-1)
    if (newest !== undefined && (newest.timeMs > sinceMs || newest.version !== oldest?.version))
      names.push({ name, needles })
  }
  return { names: names.reverse(), next }
}

/** Compares from the end, because the names of a bucket have a long beginning in common. */
function startsWith({ bytes, nameStart, nameEnd }: IndexCursor, prefix: Buffer): boolean {
  if (nameEnd - nameStart < prefix.length) return false
  for (let at = prefix.length - 1; at >= 0; at--) if (bytes[nameStart + at] !== prefix[at]) return false
  return true
}

function nameOf({ bytes, nameStart, nameEnd }: IndexCursor): string {
  return bytes.toString('latin1', nameStart, nameEnd)
}
