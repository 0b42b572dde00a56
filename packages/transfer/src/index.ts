export { metadataArguments, metadataOf } from './cli/metadata-arguments.js'
export { metadataOptions } from './cli/import-options.js'
export {
  adviceForTwoFolders,
  findSource,
  isStore,
  notAFolder,
  notePrefix,
  refuseStore,
} from './cli/import-advice.js'
export { importWithReport, type ReportStyle } from './cli/copy-with-report.js'
export { nameEncodingArgument } from './cli/metadata-arguments.js'
export { isInside, realPathOf } from './cli/import-advice.js'
export { treeOptions } from './cli/import-options.js'
export { requestWithRetries, errorBodyBytesMax } from './client/daemon.js'
export {
  type BlobAddress,
  blobAddress,
  defaultUrl,
  rawAddress,
  readAddress,
  showAddress,
} from './client/blob-address.js'
export { Daemon, type DaemonOptions, type DaemonRequest, systemErrorOf } from './client/daemon.js'
export {
  droppedText,
  hasDropped,
  headersOf,
  noMetadata,
  type PhotoMetadata,
} from './photo-metadata.js'
export { readSteadyFile } from './sources/read-steady-file.js'
export { errorResponseCode, errorResponseText } from './transfer-error.js'
export { DirectorySink, type DirectorySinkOptions } from './targets/directory-target.js'
export { ExportList, type ListOptions, listPath } from './export-format/export-list.js'
export { escapedSegments } from './export-format/export-path.js'
export type { ExportOutcome, ExportSink } from './targets/export-sink.js'
export { LineIndex } from './export-format/line-index.js'
export { listLine } from './export-format/listed-photo.js'
export { listName, ownFolder } from './export-format/own-folder.js'
export { factsOf, factsSchema, type ReadFacts } from './export-format/listed-photo.js'
export type { TargetFiles } from './export-format/target-disk.js'
export { DirectorySource } from './sources/directory-source.js'
export { connectionErrors, HttpTarget, isUselessTarget, statusError } from './targets/http-target.js'
export {
  type ImportFinding,
  type ImportItem,
  type ImportRefusal,
  type ImportSource,
  smallBytesMax,
} from './sources/source.js'
export {
  goneMeanwhile,
  type ImportedBlob,
  type ImportTarget,
  type ItemTarget,
  type StoredBlob,
  type TargetBlob,
  type TargetPut,
} from './targets/target.js'
export { importConcurrency, type ImportResult, type ImportSummary, runImport } from './copy.js'
export { showBytes } from './sources/name-encoding.js'
export type { PhotoEntry, PhotoInfo } from './photo-metadata.js'
export { hasCode, TransferError } from './transfer-error.js'
