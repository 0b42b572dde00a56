// Finds the names for one page of a store's history in the change index. scan-changes.ts finds the same page without it.
import { compareCodePoints, isInSample } from '@backpack/protocol'
import type { HistoryQuery } from '@backpack/store-client'
import {
  type ChangeEntry,
  currentBlobOf,
  entryIn,
  formatTime,
  indexedSample,
  keySpaces,
  mayBeDeleted,
  nameInKey,
  replacementTimesOf,
  scopeOf,
  timeDigits,
} from './change-entry.js'
import { type ChangeReader, type KeyRange, keysFrom } from './change-reader.js'
import { timeOf, undatedMs } from './known-needle.js'
import { type ChangedName, type Changes, memoryOf, NameRecords } from './name-records.js'

const namesAtOnce = 2_000

/** A search that pauses after each batch of reads. Its last value is its result. */
type Search<Result> = AsyncGenerator<Result | undefined, void, undefined>

/** Throws the errors of ChangeReader. */
export async function findChanges(
  reader: ChangeReader,
  given: HistoryQuery,
  nowMs: number,
): Promise<Changes> {
  const { prefix, latest, bytesMax, limit = Number.POSITIVE_INFINITY } = given
  const sinceMs =
    latest === undefined
      ? given.sinceMs
      : await quicker(prefix, latestByName(reader, given, latest), latestByTime(reader, given, latest))
  const query = { ...given, sinceMs }
  const older = given.countsOlder === true ? await countOlder(reader, given, nowMs) : undefined
  // One more name shows that there is a next page.
  const count = Math.min(limit, Math.ceil(bytesMax / memoryOf('', 1))) + 1
  const found = await quicker(
    prefix,
    changedByName(reader, query, count),
    changedByTime(reader, query, count),
  )
  const names: ChangedName[] = []
  let entries: ChangeEntry[] = []
  let bytes = 0
  for (const [at, name] of found.entries()) {
    if (at === count - 1 || bytes >= bytesMax) return { names, next: found[at - 1], older, sinceMs }
    if (at % namesAtOnce === 0) entries = await reader.entriesOf(found.slice(at, at + namesAtOnce))
    const records = new NameRecords(sinceMs)
    for (const needle of await reader.allNeedles(name, entries[at % namesAtOnce] as ChangeEntry))
      records.add(needle)
    const changed = records.changeOf(name)
    if (changed !== undefined) names.push(changed)
    bytes += memoryOf(name, records.length)
  }
  return { names, next: undefined, older, sinceMs }
}

/** Runs both searches in turns, until one has its result. Only the names of buckets can be searched by time. */
async function quicker<Result>(
  prefix: string,
  byName: Search<Result>,
  byTime: Search<Result>,
): Promise<Result> {
  const searches = scopeOf(prefix) === '' ? [byName] : [byTime, byName]
  try {
    while (true) {
      for (const search of searches) {
        const { value } = await search.next()
        if (value !== undefined) return value
      }
    }
  } finally {
    for (const search of searches) await search.return()
  }
}

/** Finds the first `count` names of the page. */
async function* changedByName(reader: ChangeReader, query: HistoryQuery, count: number): Search<string[]> {
  const { prefix, after = '', sinceMs, untilMs = undatedMs, isTrashOnly = false, sample } = query
  const space = isTrashOnly ? keySpaces.history : keySpaces.name
  const first = compareCodePoints(after, prefix) < 0 ? prefix : `${after}\0`
  const isInPeriod = (timeMs: number) => timeMs > sinceMs && timeMs <= untilMs
  const names: string[] = []
  for await (const pairs of reader.pairs(keysFrom(space + first, space + prefix))) {
    for (const [key, value] of pairs) {
      const name = nameInKey(key)
      if (!isInSample(name, sample)) continue
      const entry = entryIn(key, value)
      if (query.latest !== undefined && !mayBeDeleted(entry)) continue
      const current = isTrashOnly ? undefined : currentBlobOf(entry)
      if (
        (current !== undefined && isInPeriod(timeOf(current))) ||
        replacementTimesOf(entry).some(isInPeriod) ||
        (entry.hasOverflow && query.untilMs !== undefined)
      )
        names.push(name)
    }
    if (names.length >= count) break
    yield
  }
  yield names.slice(0, count)
}

/** Finds the same names as changedByName(). */
async function* changedByTime(reader: ChangeReader, query: HistoryQuery, count: number): Search<string[]> {
  const { prefix, after = '', sample = 1, isTrashOnly = false } = query
  const { deleted, overflow, overwritten, sampled, written } = keySpaces
  const replaced = query.latest === undefined ? [deleted, overwritten] : [deleted]
  const spaces = isTrashOnly ? replaced : sample >= indexedSample ? [sampled] : [...replaced, written]
  const scope = scopeOf(prefix)
  const firstOf = (some: string[]) => [...new Set(some)].sort(compareCodePoints).slice(0, count)
  let names: string[] = []
  let last: string | undefined
  const ranges = spaces.map((space) => periodIn(space, query))
  // Only the latest changes of a name have keys by time.
  if (query.untilMs !== undefined) ranges.push(keysFrom(overflow))
  for (const range of ranges) {
    for await (const keys of reader.keys(range)) {
      for (const key of keys) {
        const name = key.startsWith(overflow) ? nameInKey(key) : nameAfterTime(key, scope)
        if (!name.startsWith(prefix) || !isInSample(name, sample) || compareCodePoints(name, after) <= 0)
          continue
        if (last === undefined || compareCodePoints(name, last) < 0) names.push(name)
      }
      if (names.length > 2 * count) {
        names = firstOf(names)
        last = names[count - 1]
      }
      yield
    }
  }
  yield firstOf(names)
}

/** Finds the start of a period that has the latest `count` changes of deleted names up to `beforeMs`. It is `sinceMs` if there are fewer. */
async function* latestByName(reader: ChangeReader, query: HistoryQuery, count: number): Search<number> {
  const { prefix, sinceMs, beforeMs = undatedMs - 1 } = query
  const latestOf = (some: number[]) => some.sort((one, other) => other - one).slice(0, count)
  let timesMs: number[] = []
  for await (const pairs of reader.pairs(keysFrom(keySpaces.history + prefix))) {
    for (const entry of pairs.map(([key, value]) => entryIn(key, value)).filter(mayBeDeleted))
      timesMs.push(...replacementTimesOf(entry).filter((timeMs) => timeMs <= beforeMs))
    if (timesMs.length > 2 * count) timesMs = latestOf(timesMs)
    yield
  }
  yield Math.max(sinceMs, (latestOf(timesMs)[count - 1] ?? 0) - 1)
}

/** Finds the same time as latestByName(). */
async function* latestByTime(reader: ChangeReader, query: HistoryQuery, count: number): Search<number> {
  const { prefix, sinceMs, beforeMs: untilMs = undatedMs - 1 } = query
  const scope = scopeOf(prefix)
  let left = count
  for await (const keys of reader.keys({
    ...periodIn(keySpaces.deleted, { prefix, sinceMs, untilMs }),
    reverse: true,
  })) {
    const matching = keys.filter((key) => nameAfterTime(key, scope).startsWith(prefix))
    const last = matching[left - 1]
    left -= matching.length
    yield last === undefined
      ? undefined
      : Number(`0x${last.slice(1 + scope.length).slice(0, timeDigits)}`) - 1
  }
  yield sinceMs
}

/** See HistoryEnd.older. */
async function countOlder(
  reader: ChangeReader,
  { prefix, sinceMs }: HistoryQuery,
  nowMs: number,
): Promise<number> {
  const hasExpired = (expirySeconds: number) => expirySeconds !== 0 && expirySeconds * 1000 <= nowMs
  const countIn = async (range: KeyRange, { expired }: { expired: boolean }) => {
    let count = 0
    for await (const pairs of reader.pairs(range)) {
      for (const [key, value] of pairs) {
        const blob = nameInKey(key).startsWith(prefix) ? currentBlobOf(entryIn(key, value)) : undefined
        if (blob !== undefined && timeOf(blob) <= sinceMs && hasExpired(blob.expirySeconds) === expired)
          count++
      }
    }
    return count
  }
  if (prefix === '' || prefix !== scopeOf(prefix))
    return countIn(keysFrom(keySpaces.name + prefix), { expired: false })
  let older = await reader.countOf(prefix)
  for await (const keys of reader.keys(periodIn(keySpaces.written, { prefix, sinceMs }))) older -= keys.length
  return older - (await countIn(expiredKeys(nowMs), { expired: true }))
}

export function expiredKeys(nowMs: number): KeyRange {
  return keysFrom(keySpaces.expiring, keySpaces.expiring + formatTime(nowMs))
}

export function periodIn(
  space: string,
  { prefix, sinceMs, untilMs = undatedMs }: Pick<HistoryQuery, 'prefix' | 'sinceMs' | 'untilMs'>,
): KeyRange {
  const start = space + scopeOf(prefix)
  return keysFrom(start + formatTime(sinceMs + 1), start + formatTime(untilMs))
}

export function nameAfterTime(key: string, scope: string): string {
  return scope + key.slice(1 + scope.length + timeDigits)
}
