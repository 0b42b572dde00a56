// Chooses among the needles of a name those that the store can restore, and describes them.
import { type BlobInfo, infoOfNeedle } from '../../engine/blob/blob-info.js'
import { formatVersion, versionMs } from '../../engine/volume/blob-version.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import { openReplaced } from '../../engine/blob/open-replaced.js'
import { hasExpired } from '../../engine/volume/blob-metadata.js'
import type { KnownNeedle } from '../../changes/known-needle.js'

export interface DeletedVersion extends BlobInfo {
  /** When it was deleted or overwritten, in ms since 1970. Undefined: it is the present blob. */
  readonly replacedAtMs: number | undefined
  /** Whether it was deleted. Otherwise it was overwritten, or is the present blob. */
  readonly deleted: boolean
}

export interface DeletedVersions {
  /** The newest version of the name, also if that was deleted. Undefined if the store does not know the name. */
  readonly present: bigint | undefined
  /**
   * What undelete() can restore, the newest first, with the present blob. Of a name that was written more than 1,000 times, only the
   * latest are listed.
   */
  readonly versions: readonly DeletedVersion[]
  /** For how long the store keeps them. Undefined: only until their space is needed. */
  readonly keepDeletedMs: number | undefined
  /** @internal Older versions are erased, or were in the trash when that was emptied. Another store that has missed this version cannot know that. */
  readonly emptiedBefore?: bigint | undefined
}

export interface EarlierVersion {
  readonly record: KnownNeedle
  /** When something newer took its place, in ms since 1970. Undefined: nothing newer was found. */
  readonly replacedAtMs: number | undefined
  /** Whether it was deleted then. Otherwise it was overwritten. */
  readonly deleted: boolean
}

/** Its JSON formats versions as everywhere else: sixteen hex digits. */
export class ListedVersions implements DeletedVersions {
  readonly present: bigint | undefined
  readonly versions: readonly DeletedVersion[]
  readonly keepDeletedMs: number | undefined
  declare readonly emptiedBefore?: bigint

  constructor({ present, versions, keepDeletedMs, emptiedBefore }: DeletedVersions) {
    this.present = present
    this.versions = versions
    this.keepDeletedMs = keepDeletedMs
    if (emptiedBefore !== undefined) this.emptiedBefore = emptiedBefore
  }

  toJSON(): object {
    const format = (version: bigint | undefined) =>
      version === undefined ? undefined : formatVersion(version)
    return { ...this, present: format(this.present), emptiedBefore: format(this.emptiedBefore) }
  }
}

/** Reads the headers of the needles. Leaves out those that are damaged or erased. 'moved': a volume is gone since they were found. */
export async function describeEarlier(
  volumes: VolumeSet,
  name: string,
  earlier: readonly EarlierVersion[],
): Promise<DeletedVersion[] | 'moved'> {
  const versions: DeletedVersion[] = []
  for (const { record, replacedAtMs, deleted } of earlier) {
    // Equal needles may be in several locations.
    if (versions.at(-1)?.version === record.version) continue
    const opened = await openReplaced(volumes, { ...record, name: Buffer.from(name) }, { withData: false })
    if (opened === 'moved') return 'moved'
    if (opened === 'unsound') continue
    opened.release()
    const { needle, entry } = opened.found
    versions.push(Object.assign(infoOfNeedle(name, needle, entry), { replacedAtMs, deleted }))
  }
  return versions
}

/**
 * `records` are those of one name, the newest first. Of equal needles all are returned, because only one may be intact. Leaves out
 * tombstones and expired blobs.
 */
export function earlierVersions(records: readonly KnownNeedle[]): EarlierVersion[] {
  const earlier: EarlierVersion[] = []
  let newer: KnownNeedle | undefined
  for (const [at, record] of records.entries()) {
    const before = records[at - 1]
    if (before !== undefined && before.version !== record.version) newer = before
    if (record.tombstone || hasExpired(record.expirySeconds)) continue
    earlier.push({
      record,
      replacedAtMs: newer === undefined ? undefined : versionMs(newer.version),
      deleted: newer?.tombstone === true,
    })
  }
  return earlier
}
