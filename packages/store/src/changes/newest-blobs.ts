// Finds the page for HistorySelection.newest: the current blobs of one bucket that were written last, in the change index or by a scan.
// Of the blobs of one millisecond, the last names count as the newest. So a million blobs with one version cost no more than others.
import { compareCodePoints } from '@backpack/protocol'
import type { HistoryQuery } from '@backpack/store-client'
import { type IndexedNeedles, standsAt } from '../engine/index-scan/current-needles.js'
import { type LogScanContext, scanIndexLogs } from '../engine/index-scan/scan-index-logs.js'
import { hasExpired } from '../engine/volume/blob-metadata.js'
import type { IndexCursor } from '../engine/volume/index-format.js'
import { currentBlobOf, keySpaces } from './change-entry.js'
import type { ChangeReader } from './change-reader.js'
import { nameAfterTime, periodIn } from './find-changes.js'
import { needleAt, timeOf } from './known-needle.js'
import type { ChangedName, Changes } from './name-records.js'
import { nameBytesOf, startsWith } from './scan-changes.js'

/** `prefix` must be a scope. */
type Query = Pick<HistoryQuery, 'prefix' | 'after' | 'sinceMs'> & { readonly newest: number }
type Found = ChangedName & { readonly timeMs: number }

/** Throws the errors of ChangeReader. */
export async function findNewest(reader: ChangeReader, query: Query, nowMs: number): Promise<Changes> {
  const found: Found[] = []
  for await (const keys of reader.keys({ ...periodIn(keySpaces.written, query), reverse: true })) {
    const names = keys.map((key) => nameAfterTime(key, query.prefix))
    for (const [at, entry] of (await reader.entriesOf(names)).entries()) {
      const blob = currentBlobOf(entry)
      if (blob === undefined || (blob.expirySeconds !== 0 && blob.expirySeconds * 1000 <= nowMs)) continue
      const needles = entry.needles.filter(({ version, tombstone }) => version === blob.version && !tombstone)
      found.push({ name: names[at] as string, needles, timeMs: timeOf(blob) })
    }
    if (found.length > query.newest) break
  }
  return pageOf(found, query)
}

/** Throws like scanChanges(). */
export async function scanNewest(
  context: LogScanContext,
  query: Query,
  throwIfStopped: () => void,
): Promise<Changes> {
  const prefix = Buffer.from(query.prefix)
  let found: Found[] = []
  let fromMs = query.sinceMs + 1
  const visit = (cursor: IndexCursor) =>
    !cursor.tombstone && cursor.versionMs >= fromMs && startsWith(cursor, prefix)
  const onLookUp = ({ cursor, places, present }: IndexedNeedles) => {
    for (const [at, place] of places.entries()) {
      cursor.at = place
      const entry = present[at]
      if (entry === undefined || !standsAt(cursor, entry) || hasExpired(cursor.expirySeconds)) continue
      const name = nameBytesOf(cursor).toString()
      found.push({ name, needles: [needleAt(cursor)], timeMs: cursor.versionMs })
    }
    if (found.length <= 2 * query.newest) return
    found = newestOf(found, query.newest + 1)
    fromMs = found[query.newest]?.timeMs ?? fromMs
  }
  await scanIndexLogs(context, { visit, onLookUp, throwIfStopped })
  return pageOf(found, query)
}

/** A scan meets a name twice if it is written or moved meanwhile. */
function newestOf(found: Found[], count: number): Found[] {
  const seen = new Set<string>()
  return found
    .sort((one, other) => other.timeMs - one.timeMs || compareCodePoints(other.name, one.name))
    .filter(({ name }) => !seen.has(name) && seen.add(name))
    .slice(0, count)
}

function pageOf(found: Found[], { newest, after = '', sinceMs }: Query): Changes {
  const kept = newestOf(found, newest + 1)
  const last = kept.length > newest ? kept[newest - 1] : undefined
  const names = kept
    .slice(0, newest)
    .filter(({ name }) => compareCodePoints(name, after) > 0)
    .sort((one, other) => compareCodePoints(one.name, other.name))
    .map(({ name, needles }) => ({ name, needles }))
  return { names, next: undefined, older: undefined, sinceMs: last === undefined ? sinceMs : last.timeMs - 1 }
}
