// Checks whether the original of a variant still exists. The key map has no versions, so that takes the change index, or a read. Therefore
// each variant has a mark, which records the location of its original: as long as the key map points there, nothing has to be read.
import { noteProgress } from '@backpack/system'
import type { StoreChanges } from '../changes/store-changes.js'
import type { BlobFinder, FoundNeedle } from '../engine/blob/blob-finder.js'
import type { DiskShare } from '../engine/disk/disk-share.js'
import { StoreError } from '../errors.js'
import type { KeyMap } from '../engine/key-map/key-map.js'
import { TableKeyMap } from '../engine/key-map/table-key-map.js'
import { hasExpired } from '../engine/volume/blob-metadata.js'
import type { IndexCursor, IndexRecord } from '../engine/volume/index-format.js'
import { headerVersion, needleKinds } from '../engine/volume/needle-format.js'
import { isSamePlace, type Place } from '../engine/volume/needle-location.js'

export interface Originals {
  readonly keyMap: KeyMap
  readonly finder: BlobFinder
  readonly changes: Pick<StoreChanges, 'indexedNeedlesOf'>
}

/** Marks that are not locations. Negative ones never become a location again. */
export const marks = { unknown: 0, dead: -1, erased: -2 } as const

export function packedLocationOf({ volumeId, offsetBytes }: Place): number {
  return volumeId * 2 ** 32 + offsetBytes
}

/** Whether a needle could not be read, as opposed to a store that cannot respond now. */
export function isUnreadable(error: unknown): boolean {
  return error instanceof StoreError && (error.code === 'BLOB_DAMAGED' || error.code === 'READ_FAILED')
}

export function isLiveIn({ needle: { header } }: Pick<FoundNeedle, 'needle'>, version: bigint): boolean {
  return !header.tombstone && !hasExpired(header.expirySeconds) && headerVersion(header) === version
}

/** The mark that a variant has if the version of its original is unchanged. It is unknown unless the key map is in memory. */
export function presumedMark(keyMap: KeyMap, cursor: IndexCursor): number {
  if (hasExpired(cursor.expirySeconds)) return marks.dead
  if (!(keyMap instanceof TableKeyMap)) return marks.unknown
  const entry = keyMap.findBytes(cursor.bytes, cursor.nameStart, cursor.nameEnd)
  return entry === undefined || entry.tombstone ? marks.dead : packedLocationOf(entry)
}

/** Returns the current marks of variants that had the marks `before`. Throws KEY_MAP_AWAY, STORE_CLOSED and the reason of the signal. */
export async function markAnew(
  { keyMap, finder, changes }: Originals,
  { records, before }: { records: readonly IndexRecord[]; before: readonly number[] },
  { signal, share }: { signal: AbortSignal; share?: DiskShare | undefined },
): Promise<number[]> {
  // All at once for Redis, but then one read at a time, so that the disk stays free for others.
  const entries = await Promise.all(
    records.map(async ({ kind, expirySeconds, name }, at) => {
      const mayLive =
        (before[at] as number) >= 0 && kind === needleKinds.derived && !hasExpired(expirySeconds)
      return mayLive ? keyMap.find(name) : undefined
    }),
  )
  const after = entries.map((entry): number =>
    entry === undefined || entry.tombstone ? marks.dead : packedLocationOf(entry),
  )
  const changed = [...records.entries()].filter(
    ([at]) => after[at] !== marks.dead && after[at] !== before[at],
  )
  noteProgress(signal)
  signal.throwIfAborted()
  const indexed = await changes.indexedNeedlesOf(changed.map(([, { name }]) => name.toString('utf8')))
  for (const [position, [at, record]] of changed.entries()) {
    signal.throwIfAborted()
    noteProgress(signal)
    const original = indexed?.[position]?.find((needle) => isSamePlace(needle, entries[at]))
    const read = () => readMark(finder, record)
    if (original === undefined) after[at] = await (share?.run(read, signal) ?? read())
    else if (original.version !== record.version || hasExpired(original.expirySeconds)) after[at] = marks.dead
  }
  return after
}

async function readMark(finder: BlobFinder, { name, version }: IndexRecord): Promise<number> {
  try {
    const found = await finder.find(name, { withData: false })
    return found !== undefined && isLiveIn(found, version) ? packedLocationOf(found.entry) : marks.dead
  } catch (error) {
    if (isUnreadable(error)) return marks.dead
    throw error
  }
}
