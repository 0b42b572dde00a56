// Compares two states of a backup by their name indexes.
import { photoNamespacesPrefix } from '@backpack/protocol'
import { type BackupContents, segmentsOf } from '../manifest.js'
import type { IndexedNeedle } from './index-file.js'
import type { NameIndex } from './name-index.js'

export interface ObjectCounts {
  readonly before: number
  readonly after: number
  /** Objects of the earlier state that were deleted, or replaced by other bytes. Those that have expired by their own time do not count. */
  readonly lost: number
}

/** Both states have their `indexes`. Throws DamagedIndex. */
export async function countObjects(
  index: NameIndex,
  earlier: BackupContents | undefined,
  later: BackupContents,
): Promise<ObjectCounts> {
  const [ofEarlier, ofLater] = [earlier, later].map(
    (state) => new Set(segmentsOf(state).map(({ sha256 }) => sha256)),
  )
  const nowSeconds = Date.now() / 1000
  const objectIn = (needles: readonly IndexedNeedle[], segments: ReadonlySet<string> | undefined) => {
    const newest = needles.find(({ segment }) => segments?.has(segment))
    const isLive =
      newest?.kind === 'blob' && (newest.expirySeconds === 0 || newest.expirySeconds > nowSeconds)
    return isLive ? newest : undefined
  }
  const counts = { before: 0, after: 0, lost: 0 }
  for await (const { name, needles } of index.names(
    [...(earlier?.indexes ?? []), ...(later.indexes ?? [])],
    '',
  )) {
    // The other reserved names are parts and markers.
    if (name.startsWith('-/') && !name.startsWith(photoNamespacesPrefix)) continue
    const [before, after] = [objectIn(needles, ofEarlier), objectIn(needles, ofLater)]
    if (after !== undefined) counts.after++
    if (before === undefined) continue
    counts.before++
    if (after === undefined || (after !== before && contentOf(after) !== contentOf(before))) counts.lost++
  }
  return counts
}

/** The needle of a multipart object is empty, and has the size and the checksum in a header. */
function contentOf({ sizeBytes, checksum, metadata }: IndexedNeedle): string {
  return /backpack-parts: \S+ \S+ (.*)/.exec(metadata)?.[1] ?? `${sizeBytes} ${checksum}`
}
