// What the private package @backpack/server uses. None of it is published under this name.
export { exportCommand } from './cli/commands/export.js'
export { importCommand } from './cli/commands/import.js'
export {
  checkCommand,
  dumpIndexCommand,
  getCommand,
  infoCommand,
  listCommand,
  volumesCommand,
} from './cli/commands/inspection.js'
export { holdCommand, rebuildCommand } from './cli/commands/maintenance.js'
export { keyMapOptions, serveCommand } from './cli/commands/serve.js'
export { uploadCommand } from './cli/commands/upload.js'
export { examineProcess, type StoreSize } from './cli/doctor/machine-checks.js'
export { listLine } from './cli/list-line.js'
export { examineStore } from './cli/run/doctor.js'
export { searchErased } from './cli/run/erased.js'
export { storeWork } from './cli/store-work.js'
export { ClockHistory } from './engine/clock-history.js'
export { DirectoryLock } from './engine/disk/directory-lock.js'
export { type DiskFile, type DiskFiles, nodeDiskFiles } from './engine/disk/disk-files.js'
export { readAt, readFully, writeFully } from './engine/disk/whole-io.js'
export { readIdentity, volumesDirectory } from './engine/recovery/open-directory.js'
export { rebuildIndex } from './engine/recovery/rebuild-index.js'
export { recordLosses } from './engine/recovery/record-losses.js'
export { readSeal } from './engine/recovery/recover-volume.js'
export { LoggedErasures } from './engine/volume/erasure-log.js'
export { isErased } from './engine/volume/index-format.js'
export { type IndexSurvey, salvageRecords, surveyIndex } from './engine/volume/index-log-reader.js'
export type { LostNeedle } from './engine/volume/loss-markers.js'
export { needleKinds } from './engine/volume/needle-format.js'
export { type ScannedRegion, scanVolume } from './engine/volume/scan-volume.js'
export { decodeSuperblock, encodeSuperblock, superblockBytes } from './engine/volume/superblock.js'
export { indexFileName, sealFileName, VolumeFile, volumeFileName } from './engine/volume/volume-file.js'
export { StoreError } from './errors.js'
export { type Daemon, type DaemonOptions, startDaemon } from './http/start-daemon.js'
export { readDeadline } from './maintenance/erase/deadline-file.js'
export { Tombstones } from './replication/digest/tombstones.js'
export { Lineage } from './replication/epochs/lineage.js'
export { HistoryBounds, type OwnHistory } from './replication/history-bounds.js'
export { Store } from './store.js'
export { yieldingToClients } from './engine/disk/outside-share.js'
export { variantMemoryBytesMax } from './variants/variant-limits.js'
