// Chooses among the needles of a name those that can be restored. Pure, except for the clock that expires blobs.
import { hasEnded } from '../../engine/volume/blob-metadata.js'
import { versionMs } from '../../engine/volume/blob-version.js'
import { isErased, needsNewerRelease } from '../../engine/volume/index-format.js'
import type { FoundRecord } from './version-search.js'

export interface EarlierVersion {
  readonly record: FoundRecord
  /** When something newer took its place, in ms since 1970. Undefined: nothing newer was found. */
  readonly replacedAtMs: number | undefined
  /** Whether it was deleted then. Otherwise it was overwritten. */
  readonly deleted: boolean
}

/**
 * `records` are those of one name, the newest first. Of equal needles all are returned, because only one may be intact. Leaves out
 * tombstones, expired blobs, and what this release cannot serve.
 */
export function earlierVersions(records: readonly FoundRecord[]): EarlierVersion[] {
  const earlier: EarlierVersion[] = []
  let newer: FoundRecord | undefined
  for (const [at, record] of records.entries()) {
    const before = records[at - 1]
    if (before !== undefined && before.version !== record.version) newer = before
    if (record.tombstone || isErased(record) || hasEnded(record.endSeconds) || needsNewerRelease(record))
      continue
    earlier.push({
      record,
      replacedAtMs: newer === undefined ? undefined : versionMs(newer.version),
      deleted: newer?.tombstone === true,
    })
  }
  return earlier
}
