// Keeps deleted and overwritten blobs for as long as undelete() should bring them back. Compaction copies them to volumes of their own.
// Such a volume is not compacted: when the time of its last blob is over, it goes as a whole.
import { openReplaced } from '../../engine/blob/open-replaced.js'
import type { DeletionTimes } from '../../engine/volume/deletion-times.js'
import { compareRank } from '../../engine/volume/blob-version.js'
import type { IndexRecord } from '../../engine/volume/index-format.js'
import { isReadWhole } from '../../engine/volume/needle-reader.js'
import type { Volume } from '../../engine/volume/volume.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import { draftOf, type NeedleMover } from './move-needle.js'

/** A volume takes blobs for this part of the time that they are kept. */
const fillingPart = 1 / 8

/** The writer must not publish what it writes. */
export interface TrashContext extends Omit<NeedleMover, 'keyMap'> {
  readonly volumes: VolumeSet
  readonly deaths: Pick<DeletionTimes, 'copy'>
  /** Undefined: there is no bin any more. */
  readonly keepDeletedMs: number | undefined
}

export class Bin {
  readonly #parts: TrashContext

  constructor(parts: TrashContext) {
    this.#parts = parts
  }

  /** Whether the volume belongs to the bin, and its time is not over. */
  keeps({ file }: Volume): boolean {
    const { keepDeletedMs } = this.#parts
    const { writer, createdAtMs } = file.superblock
    if (writer !== 'bin' || keepDeletedMs === undefined) return false
    return Date.now() < createdAtMs + keepDeletedMs * (1 + fillingPart)
  }

  /** From now on, no blob goes to a volume whose others end much earlier. */
  closeOldVolumes(): void {
    const { volumes, keepDeletedMs = 0 } = this.#parts
    for (const { file } of volumes.all()) {
      const { writer, createdAtMs } = file.superblock
      if (writer === 'bin' && Date.now() > createdAtMs + keepDeletedMs * fillingPart) file.retired = true
    }
  }

  /**
   * Returns the bytes that were written: none if the needle is damaged or erased, or if its name still has the same one in another place.
   * Throws the errors of the disk and the key map.
   */
  async add(volumeId: number, record: IndexRecord): Promise<number> {
    const { finder, holding } = this.#parts
    const present = await finder.present(record.name)
    if (present !== undefined && compareRank(present.rank, record) === 0) return 0
    const copy = () => this.#copy(volumeId, record)
    // A large one is read while it is written. Nobody may erase it meanwhile.
    return isReadWhole(record.lengthBytes) ? copy() : holding(record.name.toString('utf8'), copy)
  }

  async #copy(volumeId: number, record: IndexRecord): Promise<number> {
    const { volumes, writer, deaths } = this.#parts
    const opened = await openReplaced(volumes, { volumeId, ...record }, { withData: true })
    if (typeof opened === 'string') return 0
    try {
      const entry = await writer.append({ ...draftOf(opened.found), replaces: undefined })
      deaths.copy({ volumeId, offsetBytes: record.offsetBytes }, entry)
      return entry.lengthBytes
    } finally {
      opened.release()
    }
  }
}
