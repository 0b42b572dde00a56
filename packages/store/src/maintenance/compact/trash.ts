// Retains the history of a volume that compaction is about to remove: its deleted and overwritten blobs, and the tombstones between
// them. They are copied to dedicated volumes, which the key map never points to, and which are compacted like any other.
import { openReplaced } from '../../engine/blob/open-replaced.js'
import type { Draft } from '../../engine/blob/write-needles.js'
import type { DeletionTimes } from '../../engine/volume/deletion-times.js'
import { hasExpired } from '../../engine/volume/blob-metadata.js'
import type { IndexRecord } from '../../engine/volume/index-format.js'
import { isLossMarker, substituteFor } from '../../engine/volume/loss-markers.js'
import { isReadWhole } from '../../engine/volume/needle-reader.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import { draftOf, type NeedleMover, tombstoneOf } from './move-needle.js'

/** The writer must not publish what it writes. */
export interface TrashContext extends Omit<NeedleMover, 'keyMap' | 'clock'> {
  readonly volumes: VolumeSet
  readonly deletionTimes: Pick<DeletionTimes, 'copy'>
}

export class Trash {
  readonly #context: TrashContext

  constructor(context: TrashContext) {
    this.#context = context
  }

  /**
   * Returns the bytes that were written, or 'lost' if the needle is damaged or erased. Throws the errors of the disk and the key map.
   *
   * An expired blob leaves a tombstone. Suppose `cat` is written on Monday, on Tuesday with an expiry, and on Friday. Without
   * Tuesday's needle, the history would say that Monday's lasted until Friday.
   */
  async add(volumeId: number, record: IndexRecord): Promise<number | 'lost'> {
    const { finder, holding } = this.#context
    const present = await finder.present(record.name)
    // The key map is rebuilt from all volumes, so only a higher version keeps the copy from becoming the newest needle of its name.
    if (present === undefined || present.rank.version <= record.version) return 0
    if (record.tombstone || hasExpired(record.expirySeconds))
      return this.#append(volumeId, record, tombstoneOf(record.name, record.version))
    // Dropping it would shorten the history of every name.
    if (isLossMarker(record)) return this.#append(volumeId, record, substituteFor(record))
    const copy = () => this.#copy(volumeId, record)
    // A large one is read while it is written. Nobody may erase it meanwhile.
    return isReadWhole(record.lengthBytes) ? copy() : holding(record.name.toString('utf8'), copy)
  }

  async #copy(volumeId: number, record: IndexRecord): Promise<number | 'lost'> {
    const opened = await openReplaced(this.#context.volumes, { volumeId, ...record }, { withData: true })
    if (typeof opened === 'string') return 'lost'
    try {
      return await this.#append(volumeId, record, draftOf(opened.found))
    } finally {
      opened.release()
    }
  }

  async #append(
    volumeId: number,
    { offsetBytes }: IndexRecord,
    draft: Omit<Draft, 'replaces'>,
  ): Promise<number> {
    const { writer, deletionTimes } = this.#context
    const entry = await writer.append({ ...draft, replaces: undefined })
    deletionTimes.copy({ volumeId, offsetBytes }, entry)
    return entry.lengthBytes
  }
}
