export { metadataArguments, metadataOf } from './cli/metadata-arguments.js'
export { metadataOptions } from './cli/metadata-options.js'
export {
  adviceForTwoFolders,
  findSource,
  isStore,
  notAFolder,
  notePrefix,
  refuseStore,
} from './cli/import-advice.js'
export { importWithReport, type ReportStyle } from './cli/import-with-report.js'
export { nameEncodingArgument } from './cli/name-encoding-argument.js'
export { isInside, realPathOf } from './cli/path-inside.js'
export { treeOptions } from './cli/tree-options.js'
export { requestWithRetries, errorBodyBytesMax } from './client/request-with-retries.js'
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
} from './client/photo-metadata.js'
export { readSteadyFile } from './client/read-steady-file.js'
export { errorResponseCode, errorResponseText } from './client/error-response-text.js'
export { DirectorySink, type DirectorySinkOptions } from './export/directory-sink.js'
export { ExportList, type ListOptions, listPath } from './export/export-list.js'
export { escapedSegments } from './export/export-path.js'
export type { ExportOutcome, ExportSink } from './export/export-sink.js'
export { LineIndex } from './export/line-index.js'
export { listLine } from './export/listed-photo.js'
export { listName, ownFolder } from './export/own-folder.js'
export { factsOf, factsSchema, type ReadFacts } from './export/photo-facts.js'
export type { TargetFiles } from './export/target-disk.js'
export { DirectorySource } from './import/directory-source.js'
export { connectionErrors, HttpTarget, isUselessTarget, statusError } from './import/http-target.js'
export {
  type ImportFinding,
  type ImportItem,
  type ImportRefusal,
  type ImportSource,
  smallBytesMax,
} from './import/import-source.js'
export {
  goneMeanwhile,
  type ImportedBlob,
  type ImportTarget,
  type ItemTarget,
  type StoredBlob,
  type TargetBlob,
  type TargetPut,
} from './import/import-target.js'
export { importConcurrency, type ImportResult, type ImportSummary, runImport } from './import/run-import.js'
export { showBytes } from './import/show-bytes.js'
export type { PhotoEntry, PhotoInfo } from './photo-info.js'
export { hasCode, TransferError } from './transfer-error.js'
