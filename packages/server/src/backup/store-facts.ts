// Reads the small files in which a store describes itself. The store may be running.
import {
  ClockHistory,
  DirectoryLock,
  HistoryBounds,
  Lineage,
  nodeDiskFiles as files,
  Tombstones,
} from '@backpack/store/internal'
import { silentLog as log } from '@backpack/system'

export function readOwnHistory(path: string): ReturnType<typeof HistoryBounds.readOwn> {
  return HistoryBounds.readOwn({ files, path, log })
}

export function readClockHistory(path: string): Pick<ClockHistory, 'lowestWithin'> {
  return new ClockHistory({ files, path, log })
}

/** The store may have dropped the tombstones until this time. */
export function readTombstoneTime(path: string): number {
  return new Tombstones({ files, path, log, standalone: false }).safeBeforeMs
}

export function isStoreRunning(path: string): boolean {
  return DirectoryLock.ownerOf(path) !== undefined
}

/** Whether the store itself has recorded that it was compared with the other copies. */
export function knowsOfComparison(path: string): boolean {
  return Lineage.isRecordedAsVerified({ files, path, log })
}
