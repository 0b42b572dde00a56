// Retains deleted and overwritten blobs for as long as undelete() should be able to restore them. Compaction copies them to dedicated
// volumes. Such a volume is not compacted: when the retention of its last blob is over, it is removed as a whole.
import { openReplaced } from '../../engine/blob/open-replaced.js'
import type { DeletionTimes } from '../../engine/volume/deletion-times.js'
import { compareRank } from '../../engine/volume/blob-version.js'
import type { IndexRecord } from '../../engine/volume/index-format.js'
import { isReadWhole } from '../../engine/volume/needle-reader.js'
import type { Volume } from '../../engine/volume/volume.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import { draftOf, type NeedleMover } from './move-needle.js'

/** A volume accepts blobs for this fraction of the retention period. */
const fillingRatio = 1 / 8

/** The writer must not publish what it writes. */
export interface TrashContext extends Omit<NeedleMover, 'keyMap'> {
  readonly volumes: VolumeSet
  readonly deletionTimes: Pick<DeletionTimes, 'copy'>
  /** Undefined: there is no trash any more. */
  readonly keepDeletedMs: number | undefined
}

export class Trash {
  readonly #context: TrashContext

  constructor(context: TrashContext) {
    this.#context = context
  }

  /** Whether the volume belongs to the trash, and its retention is not over. */
  keeps({ file }: Volume): boolean {
    const { keepDeletedMs, clock } = this.#context
    const { writer, createdAtMs } = file.superblock
    if (writer !== 'bin' || keepDeletedMs === undefined) return false
    return clock.passedMs < createdAtMs + keepDeletedMs * (1 + fillingRatio)
  }

  /** From now on, no blob goes to a volume whose other blobs leave the trash much earlier. */
  closeOldVolumes(): void {
    const { volumes, keepDeletedMs = 0 } = this.#context
    for (const { file } of volumes.all()) {
      const { writer, createdAtMs } = file.superblock
      if (writer === 'bin' && Date.now() > createdAtMs + keepDeletedMs * fillingRatio) file.retired = true
    }
  }

  /**
   * Returns the bytes that were written: none if the needle is damaged or erased, or if its name still has the same needle in another
   * location. Throws the errors of the disk and the key map.
   */
  async add(volumeId: number, record: IndexRecord): Promise<number> {
    const { finder, holding } = this.#context
    const present = await finder.present(record.name)
    if (present !== undefined && compareRank(present.rank, record) === 0) return 0
    const copy = () => this.#copy(volumeId, record)
    // A large one is read while it is written. Nobody may erase it meanwhile.
    return isReadWhole(record.lengthBytes) ? copy() : holding(record.name.toString('utf8'), copy)
  }

  async #copy(volumeId: number, record: IndexRecord): Promise<number> {
    const { volumes, writer, deletionTimes } = this.#context
    const opened = await openReplaced(volumes, { volumeId, ...record }, { withData: true })
    if (typeof opened === 'string') return 0
    try {
      const entry = await writer.append({ ...draftOf(opened.found), replaces: undefined })
      deletionTimes.copy({ volumeId, offsetBytes: record.offsetBytes }, entry)
      return entry.lengthBytes
    } finally {
      opened.release()
    }
  }
}
