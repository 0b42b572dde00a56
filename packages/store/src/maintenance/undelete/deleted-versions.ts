// Describes the blobs that the store can restore.
import { type BlobInfo, infoOfNeedle } from '../../engine/blob/blob-info.js'
import { formatVersion } from '../../engine/volume/blob-version.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import type { EarlierVersion } from './earlier-versions.js'
import { openReplaced } from '../../engine/blob/open-replaced.js'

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
}

/** Its JSON formats versions as everywhere else: sixteen hex digits. */
export class ListedVersions implements DeletedVersions {
  readonly present: bigint | undefined
  readonly versions: readonly DeletedVersion[]
  readonly keepDeletedMs: number | undefined

  constructor({ present, versions, keepDeletedMs }: DeletedVersions) {
    this.present = present
    this.versions = versions
    this.keepDeletedMs = keepDeletedMs
  }

  toJSON(): object {
    return { ...this, present: this.present === undefined ? undefined : formatVersion(this.present) }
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
    const opened = await openReplaced(volumes, record, { withData: false })
    if (opened === 'moved') return 'moved'
    if (opened === 'unsound') continue
    opened.release()
    const { needle, entry } = opened.found
    versions.push(Object.assign(infoOfNeedle(name, needle, entry), { replacedAtMs, deleted }))
  }
  return versions
}
