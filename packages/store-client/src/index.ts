export { recordOf } from './batch-record.js'
export { BatchSupport } from './batch-support.js'
export { addCacheHeaders } from './cache-headers.js'
export { metadataOfResponse } from './metadata-of-response.js'
export { needsUpgrade } from './metadata-support.js'
export { exactBody } from './exact-body.js'
export { BatchedRequests } from './batched-requests.js'
export { HttpNodeClient, type HttpNodeClientOptions } from './http-node-client.js'
export {
  blobOf,
  checksumOfEtag,
  drain,
  readBytes,
  readLate,
  readText,
  errorResponseOf,
} from './node-responses.js'
export { identifyStore } from './identify-store.js'
export { type StoredVariant, StoredVariants, type SizeAddress } from './stored-variants.js'
export {
  compareVersions,
  decryptMessage,
  encryptMessage,
  fingerprintsOf,
  isRetiredSecret,
  type ModelCopy,
  modelCopyBytesMax,
  modelCopyFile,
  modelCopyTarget,
  type ModelVersion,
  modelVersionSchema,
  parseModelCopy,
  readModelCopy,
  writeModelCopy,
} from './model-copy.js'
export { ModelCopyClient } from './model-copy-client.js'
export type {
  DeleteNodeResult,
  GetResult,
  HeadResult,
  NodeBlob,
  NodeClient,
  NodeVersion,
  NodeVersions,
  PutNodeOptions,
  PutNodeResult,
  ResendableBody,
  StoreNode,
  UndeleteNodeResult,
} from './node-client.js'
export type { ResponseHeaders, NodeResponse } from './node-exchange.js'
export type { FetchedPhotos, PhotoBatches, WantedPhoto } from './photo-batches.js'
export { KnownHeads } from './plain/known-heads.js'
export { type PlainClient, readPlainly } from './plain-read.js'
export {
  type ResponseShape,
  headersToPassOn,
  proxyRead,
  type ReadEnd,
  type UndecidedHeaders,
  unwantedResponse,
} from './proxy-read.js'
export { requestBatched } from './send-batch.js'
export { SentBody } from './sent-body.js'
export { type StoreRequest, StoreRequests } from './store-requests.js'
export { WholeBody } from './plain/opened-response.js'
