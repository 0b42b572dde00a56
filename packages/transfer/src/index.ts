export { copyWithReport, type ReportStyle } from './cli/copy-with-report.js'
export {
  adviceForTwoFolders,
  findSource,
  isInside,
  isStore,
  notAFolder,
  notePrefix,
  realPathOf,
  refuseStore,
} from './cli/import-advice.js'
export { metadataOptions, sourceOptions, treeOptions } from './cli/import-options.js'
export { metadataArguments, metadataOf } from './cli/metadata-arguments.js'
export { sourceArguments, sourceOptionsOf } from './cli/source-arguments.js'
export {
  addressOf,
  asFolder,
  checkLocalPath,
  explainRemote,
  s3Arguments,
  type S3Folder,
  s3FolderOf,
} from './cli/remote-arguments.js'
export {
  compactAndReport,
  compactArguments,
  type CompactionReport,
  type CompactionSettings,
  printCompaction,
} from './cli/report-compaction.js'
export {
  blobAddress,
  type BlobAddress,
  defaultUrl,
  rawAddress,
  readAddress,
  showAddress,
} from './client/blob-address.js'
export { Daemon, errorBodyBytesMax, systemErrorOf } from './client/daemon.js'
export { type CompactionOptions, requestCompaction } from './client/request-compaction.js'
export { copy, copyConcurrency, type CopyResult, type CopySummary } from './copy.js'
export { inDiskOrder, type ScannedPhoto } from './disk-order.js'
export { ExportList, type ListOptions, listPath } from './export-format/export-list.js'
export { escapedSegments } from './export-format/export-path.js'
export { LineIndex } from './export-format/line-index.js'
export { listLine } from './export-format/listed-photo.js'
export { listName, ownFolder } from './export-format/own-folder.js'
export type { TargetFiles } from './export-format/target-disk.js'
export {
  expiresAtMsOf,
  headersOf,
  noMetadata,
  type ObjectMetadata,
  type PhotoInfo,
  type PhotoMetadata,
} from './photo-metadata.js'
export { findNameClash } from './sources/name-clash.js'
export { S3Photos } from './s3/s3-photos.js'
export { S3Target } from './s3/s3-target.js'
export type { S3Address } from './s3/s3-address.js'
export { DirectorySource } from './sources/directory-source.js'
export { ListedSource } from './sources/listed-source.js'
export {
  type FoundPhoto,
  type GetOptions,
  type ListingEntry,
  type PhotoProperties,
  type PhotoService,
  type Retries,
  readFrom,
} from './sources/photo-service.js'
export { showBytes } from './sources/name-encoding.js'
export { NdjsonSource } from './sources/ndjson-source.js'
export { readSteadyFile } from './sources/read-steady-file.js'
export {
  type RejectionCause,
  rejectionOf,
  type Source,
  type SourceEntry,
  type SourceItem,
  type SourceRejection,
} from './sources/source.js'
export type { SourceOptions } from './sources/source-options.js'
export { StorePhotos } from './sources/store-photos.js'
export { DirectoryTarget, type DirectoryTargetOptions } from './targets/directory-target.js'
export { HttpTarget } from './targets/http-target.js'
export { FileOutput, NdjsonTarget, StreamOutput } from './targets/ndjson-target.js'
export type {
  AdaptedMetadata,
  BlobTarget,
  CopiedBlob,
  ItemTarget,
  StoredBlob,
  TargetBlob,
  TargetPut,
} from './targets/target.js'
export {
  connectionErrors,
  errorResponseCode,
  errorResponseText,
  hasCode,
  isUselessTarget,
  TransferError,
} from './transfer-error.js'
export { findWitness } from './origin/directory-origin.js'
export { type OriginAddress, openOrigin } from './origin/open-origin.js'
export type { Origin } from './origin/origin.js'
