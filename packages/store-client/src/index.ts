export { batchedBytesMax, recordOf, BatchedRequests } from './batches/batched-requests.js'
export { type FetchedPhotos, type PhotoBatches } from './batches/photo-batches.js'
export { requestBatched } from './batches/send-batch.js'
export {
  type CompactLine,
  compactLine,
  compactRequest,
  type CompactRequest,
  compactTarget,
  type ReportedCompaction,
  type ReportedProgress,
  type ReportedVolume,
} from './compact-lines.js'
export type { StoreRequest } from './dispatch/exchange.js'
export { WholeBody, wholeBodyBytesMax } from './dispatch/handlers.js'
export { exactBody, SentBody } from './dispatch/sent-body.js'
export { deadlineExceeded, StoreFences } from './dispatch/store-fences.js'
export { hasFixedUuid } from './node-client.js'
export { identifyStore, unlessAborted } from './dispatch/store-identities.js'
export { queryUuid } from './operations/query-uuid.js'
export { StoreRequests } from './dispatch/store-requests.js'
export { type ChunkSink, forwardBody, StreamedBody } from './dispatch/streamed-body.js'
export { addCacheHeaders } from './forward/cache-headers.js'
export {
  type ResponseShape,
  headersToPassOn,
  forwardRead,
  forwardRawRead,
  type ReadEnd,
  type UndecidedHeaders,
  unwantedResponse,
} from './forward/forward-read.js'
export { KnownHeads } from './forward/known-heads.js'
export { type RawClient, sinkOf } from './forward/read-outputs.js'
export { HttpNodeClient } from './http-node-client.js'
export {
  type DeleteNodeResult,
  type GetResult,
  type HeadResult,
  type PeekResult,
  type NodeBlob,
  type NodeClient,
  type NodeResponse,
  type NodeVersion,
  type NodeVersions,
  type PutNodeResult,
  type ResendableBody,
  type ScannedPhoto,
  type StoredVariant,
  type StoreNode,
  type WriteFence,
} from './node-client.js'
export { linesIn } from './read-lines.js'
export {
  metadataOfResponse,
  blobOf,
  checksumOfEtag,
  drain,
  notAStore,
  readBytes,
  readDeferredJson,
  readText,
  errorResponseOf,
} from './node-responses.js'
export { type HistoryGap, historyReportSchema, sendHistoryGap } from './operations/history-gaps.js'
export {
  foundIfLost,
  isLostBlob,
  listLosses,
  lossPages,
  lostVersionOf,
  recordLoss,
} from './operations/store-losses.js'
export { ModelCopyClient } from './operations/model-copy-client.js'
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
} from './operations/model-copy.js'
export type {
  HistoryEnd,
  HistoryPage,
  HistoryQuery,
  HistorySelection,
  NameHistory,
  StoredVersion,
} from './history-messages.js'
export { historyPageBytesMax, historyTargets } from './history/store-history.js'
export { StoredVariants } from './operations/stored-variants.js'
export { isSecretAccepted } from './accepted-secret.js'
export { answersStrangers, findOpenStores, openToSchema } from './open-stores.js'
export { queryNamespaces, type StoredNamespaces } from './operations/survey-stores.js'
export {
  type DirectCall,
  type DirectStore,
  directStoreOf,
  type DirectStores,
} from './transports/direct-transport.js'
export {
  loadProxy,
  type OpenProxied,
  proxyRule,
  proxyUrlOf,
  proxyVariableFor,
} from './transports/load-proxy.js'
export { sendWebhook, webhookMsMax, type WebhookRequest } from './webhooks/send-webhook.js'
export { WebhookConnections } from './webhooks/webhook-connections.js'
export { retryAfterMsOf, WebhookError } from './webhooks/webhook-error.js'
export { type DiskVerdict, type DiskWatch, isDiskSlow, isOutrun } from './dispatch/disk-watch.js'
export { noteStoreClock } from './dispatch/store-clocks.js'
export { AbandonedRequest } from './dispatch/exchange.js'
export { bodyBuffers } from './transports/transport.js'
