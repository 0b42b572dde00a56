export type {
  CompactedVolume,
  CompactOptions,
  CompactProgress,
  CompactResult,
} from './maintenance/compact/compactor.js'
/** @internal */
export type { LastCompaction } from './maintenance/compact/last-compaction.js'
/** @internal */
export type { BlobHandle } from './engine/blob/blob-handle.js'
export type { BlobInfo, Location } from './engine/blob/blob-info.js'
export type { DeleteResult, PutResult } from './engine/blob/blob-writer.js'
export type { DigestBucket, DigestSum, DigestTotal } from './replication/digest/digest-sums.js'
export type { DigestEntry, DigestListOptions, DigestOptions } from './replication/digest/store-digests.js'
export type { DiskFile, DiskFiles } from './engine/disk/disk-files.js'
export { type Daemon, type DaemonOptions, startDaemon } from './http/start-daemon.js'
export { StoreError, type StoreErrorCode } from './errors.js'
export type { BodySource } from './engine/blob/incoming/receive-body.js'
export type { DaemonLog as StoreLog, JobStatus } from '@backpack/system'
export type { ListedBlob, ListedPrefix, ListEntry, ListOptions } from './names/list-options.js'
/** @internal */
export type { NameIndexStats } from './names/name-index.js'
export type { RedisValue, StoreOptions } from './engine/options.js'
export type { DeleteOptions, Preconditions, PutOptions } from './engine/blob/put-rules.js'
export type { ScanEntry, ScanOptions } from './engine/scan.js'
/** @internal */
export type { DamagedBlobs } from './maintenance/scrub/damage-report.js'
/** @internal */
export type { ScrubStats } from './maintenance/scrub/scrubber.js'
/** @internal */
export type { SizesStats } from './variants/variants.js'
/** @internal */
export type { StoreStats, VolumeStats } from './stats.js'
export { Store } from './store.js'
export type { DeletedVersion, DeletedVersions } from './maintenance/undelete/deleted-versions.js'
export type { UndeleteOptions } from './maintenance/undelete/undeleter.js'
export type { ByteRange } from './engine/volume/needle-reader.js'
