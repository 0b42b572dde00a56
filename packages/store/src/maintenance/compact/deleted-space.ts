// How much of a store's disk deleted and overwritten blobs still occupy, and why. Pure.
import type { Volume } from '../../engine/volume/volume.js'

/** Volumes that have not been measured since the store was opened do not count. */
export interface DeletedSpace {
  /** What `keepDeletedMs` retains. */
  readonly retainedBytes: number
  /** What a compaction could reclaim. */
  readonly garbageBytes: number
  /** Why automatic compaction does not reclaim it: it is off, a backup holds the store, or the disk lacks working space. */
  readonly obstacle?: 'disabled' | 'held' | 'no-room' | undefined
  /** With 'no-room': how much more free space the next volume needs. */
  readonly lackingBytes?: number | undefined
}

export function sumDeletedSpace(
  volumes: readonly Volume[],
  isInTrash: (volume: Volume) => boolean,
): Pick<DeletedSpace, 'retainedBytes' | 'garbageBytes'> {
  let retainedBytes = 0
  let garbageBytes = 0
  for (const volume of volumes) {
    if (isInTrash(volume)) retainedBytes += volume.usedBytes
    else {
      retainedBytes += volume.retainedBytes
      garbageBytes += volume.garbageBytes ?? 0
    }
  }
  return { retainedBytes, garbageBytes }
}
