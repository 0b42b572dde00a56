// How much of a store's disk deleted and overwritten blobs still occupy, and why. Pure.
import type { Volume } from '../../engine/volume/volume.js'

/** Volumes that have not been measured since the store was opened do not count. */
export interface DeletedSpace {
  /** What is in the trash. */
  readonly retainedBytes: number
  /** What a compaction could reclaim. */
  readonly garbageBytes: number
  /** Why automatic compaction does not reclaim it: it is off, a backup or a rewind holds the store, or the disk lacks working space. */
  readonly obstacle?: 'disabled' | 'held' | 'rewind' | 'no-room' | undefined
  /** With 'no-room': how much more free space the next volume needs. */
  readonly lackingBytes?: number | undefined
  /** Set if the oldest part of the trash is dropped when the disk stays nearly full. */
  readonly yields?: boolean | undefined
  /** Set for a day after that has happened: the trash may lack what was replaced until this time, in ms since 1970. */
  readonly yieldedUntilMs?: number | undefined
}

export function sumDeletedSpace(
  volumes: readonly Volume[],
  isRetired: (volume: Volume) => boolean,
): Pick<DeletedSpace, 'retainedBytes' | 'garbageBytes'> {
  let retainedBytes = 0
  let garbageBytes = 0
  for (const volume of volumes) {
    if (isRetired(volume)) garbageBytes += volume.usedBytes
    else {
      retainedBytes += volume.retainedBytes
      garbageBytes += volume.garbageBytes ?? 0
    }
  }
  return { retainedBytes, garbageBytes }
}
