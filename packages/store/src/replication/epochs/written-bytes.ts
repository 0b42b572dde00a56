// Measures how much a store has durably written, without reading a clock. See docs/design/formats/disk-records.md.
import type { RemovedBytes } from '../../engine/volume/removed-bytes.js'
import { superblockBytes } from '../../engine/volume/superblock.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'

/** As many as a store fills at once with large blobs. */
const endsPerWriter = 3

/** By volume id: the offset up to which the volume is synced. */
type VolumeEnds = Readonly<Record<string, number>>

export interface WrittenFigures {
  /** Undefined if the store could not begin a count. */
  readonly countId?: string | undefined
  /** The needles in the volumes, and those that have left them since the count began. */
  readonly writtenBytes: number
  /** See RemovedBytes. */
  readonly lostBytes: number
  /** The ends of the newest volumes that clients have written to. */
  readonly ends: VolumeEnds
}

export class WrittenBytes {
  readonly #volumes: VolumeSet
  readonly #removed: RemovedBytes | undefined

  /** `removed` must be read after recovery, and before a volume can be removed. */
  constructor(volumes: VolumeSet, removed: RemovedBytes | undefined) {
    this.#volumes = volumes
    this.#removed = removed
  }

  /** It also works after the store has closed. */
  figures(): WrittenFigures {
    let writtenBytes = (this.#removed?.bytes ?? 0) + this.#volumes.removedBytes
    const ends: Record<string, number> = {}
    const counts = new Map<string | undefined, number>()
    for (const { id, file } of this.#volumes.all().reverse()) {
      const { writer } = file.superblock
      writtenBytes += file.syncedBytes - superblockBytes
      if (file.syncedBytes === superblockBytes || writer === 'moved' || writer === 'bin') continue
      const count = counts.get(writer) ?? 0
      counts.set(writer, count + 1)
      if (count < endsPerWriter) ends[id] = file.syncedBytes
    }
    return { countId: this.#removed?.countId, writtenBytes, lostBytes: this.#removed?.lostBytes ?? 0, ends }
  }

  /**
   * Whether the store provably lacks writes that it had when figures() returned `earlier`. A loss that recovery has reported does not count.
   *
   * The total is not enough. The count may have begun again, and the compaction of an older copy raises its total. But volumes never
   * shrink, and compaction removes one only if a higher one exists.
   */
  lacks(earlier: WrittenFigures): boolean {
    const { countId, writtenBytes, lostBytes } = this.figures()
    const isSameCount = countId !== undefined && countId === earlier.countId
    if (isSameCount && writtenBytes < earlier.writtenBytes) return true
    // Recovery may have shortened one of these volumes.
    if (lostBytes > (isSameCount ? earlier.lostBytes : 0)) return false
    const highestId = this.#volumes.all().at(-1)?.id ?? 0
    return Object.entries(earlier.ends).some(([id, endBytes]) => {
      const volume = this.#volumes.get(Number(id))
      return volume === undefined ? highestId < Number(id) : volume.file.syncedBytes < endBytes
    })
  }
}
