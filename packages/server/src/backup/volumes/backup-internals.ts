import { silentLog } from '@backpack/system'
import { ClockHistory } from '../../../../store/src/engine/clock-history.js'
import { nodeDiskFiles as files } from '../../../../store/src/engine/disk/disk-files.js'
import { Tombstones } from '../../../../store/src/replication/digest/tombstones.js'
import { HistoryBounds } from '../../../../store/src/replication/history-bounds.js'
import { DirectoryLock } from '../../../../store/src/engine/disk/directory-lock.js'
import { readDeadline } from '../../../../store/src/maintenance/erase/deadline-file.js'
import { directoryFiles } from './directory-files.js'
import { needlesInSegment } from './needles-in-segment.js'
import { restoreStore } from './restore-store.js'
import { SegmentFiles } from './segment-files.js'
import { snapshotVolumes } from './snapshot-volumes.js'
import { StoreCopier } from './store-copier.js'

/** @internal For `backpack backup` and `backpack restore`, whose code is in @backpack/coordinator. It may change in any release. */
export const backupInternals = {
  directoryFiles,
  needlesInSegment,
  readErasureDeadline: readDeadline,
  SegmentFiles,
  StoreCopier,
  snapshotVolumes,
  restoreStore,
  readOwnHistory: (path: string) => HistoryBounds.readOwn({ files, path, log: silentLog }),
  readClockHistory: (path: string): Pick<ClockHistory, 'lowestWithin'> =>
    new ClockHistory({ files, path, log: silentLog }),
  readTombstoneTime: (path: string): number =>
    new Tombstones({ files, path, log: silentLog, standalone: false }).safeBeforeMs,
  isStoreRunning: (directory: string): boolean => DirectoryLock.ownerOf(directory) !== undefined,
}
