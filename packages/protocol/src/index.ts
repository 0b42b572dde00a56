export {
  batchBlobBytesMax,
  batchBytesMax,
  batchHeadTarget,
  batchReadTarget,
  withExpected,
  fencingStatus,
  onDiskStatus,
  withVariantStatus,
  type BatchRecord,
  batchRecordBytes,
  batchRecordsMax,
  batchTarget,
  batchTombstonesTarget,
  type EncodedBatch,
  encodeBatch,
  encodeHeads,
  expectedIn,
  isIntact,
  onlyNewStatus,
  readBatch,
  type ReceivedRecord,
} from './batch/blob-batch.js'
export { type PassedOn, passOnBatch, statusesIn } from './batch/pass-on-batch.js'
export {
  crc32,
  combineChecksums,
  checksumOfBytes,
  checksumOfFile,
  formatChecksum,
  preloadCrc32,
} from './checksums.js'
export {
  ClusterError,
  clusterErrorCatalogue,
  type ClusterErrorCode,
  codeOf,
  detailOf,
  isAbandonment,
  isClusterError,
  messageOf,
} from './errors.js'
export {
  attributeHeaders,
  isAttributeHeader,
  mayBeWithdrawal,
  privateAcl,
  taggedHeader,
  writtenAtMs,
} from './headers/attribute-headers.js'
export { measurementHeaders, withoutMeasurements } from './headers/measurement-headers.js'
export {
  type BlobHeaders,
  headerLines,
  headersInLines,
  headersToStore,
  isStoredHeader,
  type BlobMetadata,
  metadataHeader,
  metadataOfOptions,
  metadataOfUpload,
  metadataToSign,
  expirySecondsMax,
  expireAfterHeader,
  expiresAtHeader,
  headersOfMetadata,
} from './headers/blob-metadata.js'
export {
  accelExpiresHeader,
  accelExpiresOf,
  cacheControlOf,
  cachedUntil,
  missingCacheControl,
  ownCacheControlHeader,
  ownControlOf,
  type PhotoCaching,
  photoCachingOf,
  photoCacheControl,
  photoMaxAgeSeconds,
  type PhotoLifetime,
  uncached,
} from './headers/cache-control.js'
export {
  documentPolicy,
  documentPolicyFor,
  documentPolicyHeader,
  safeTypes,
} from './headers/document-policy.js'
export { blamesRequest, meaningOf, type ErrorResponse, errorResponseOf } from './headers/error-responses.js'
export { guessContentType } from './headers/guess-content-type.js'
export { parseHttpDate, retryAfterMs, trimHeaderValue } from './headers/header-values.js'
export {
  reasonFields,
  recordChoice,
  announcedBytes,
  copiesHeader,
  copiesWanted,
  forwardedHeaders,
  unverifiedHeader,
  refuseConditions,
  shardHeader,
  versionHeader,
} from './headers/request-headers.js'
export {
  bucketNameRule,
  namespaceInName,
  namespaceInPath,
  isBucketName,
  namespaceOf,
  isNamespace,
  isNamespaceFor,
  type NamespaceKind,
  newNamespace,
  photoNamespacesPrefix,
  storedNameBytesMax,
  addressOfTarget,
  type BlobAddress,
  checkName,
  checkNameInBucket,
  compareCodePoints,
  storedNameOfTarget,
  decodeTarget,
  nameOfTarget,
  nameOfPath,
  pathOfName,
} from './names/blob-names.js'
export {
  type Fence,
  fenceClockPattern,
  fenceHeader,
  formatFence,
  hasTrailingDeadline,
  modelHeader,
  noVersion,
  parseFence,
  plausibleModelMax,
  trailingDeadlineBytes,
} from './headers/fence.js'
export { isShortage, shortageError, shortageOf } from './shortages.js'
export {
  type HostAndPort,
  isNetwork,
  isReachable,
  networkRule,
  showAddress,
  showHost,
  urlOf,
} from './names/hosts.js'
export {
  entryOffsets,
  isPendingEntry,
  numberInEntry,
  type PackedHead,
  type PackedPage,
  pendingAttributes,
  unknownAttributes,
  versionInEntry,
} from './names/packed-page.js'
export { historyGapTarget, type HistoryPeriod, type HistoryReport } from './history-bounds.js'
export { type Loss, lossesPerPageMax, lossesTarget, type LossPage, type RolledBackWrite } from './losses.js'
export {
  type DiskReport,
  type LeaseGrant,
  bucketDigestLength,
  type BucketDigests,
  bucketDigestsTarget,
  type BucketFigures,
  bucketSizesTarget,
  leaseGroupCount,
  leaseTarget,
  lineageJsonOf,
  lineageTarget,
  readLeaseMs,
  replacedNamesTarget,
  lineageVerdicts,
  type LineageReport,
  type LineageVerdict,
  unverifiedVerdict,
  verifiedVerdict,
  storedVariantBytesMax,
  variantKeyPattern,
  variantsTarget,
} from './names/store-routes.js'
export {
  type ScanHead,
  type ScanLine,
  scanOrderTarget,
  scanPositionPattern,
  scanReadTarget,
} from './names/scan-routes.js'
export { bucketTagsMax, faultOfTags, objectTagsMax, sortedTags, type Tags } from './names/tags.js'
export {
  formatVersion,
  msOfVersion,
  parseEtag,
  versionBefore,
  versionPattern,
  versionOfTime,
} from './names/versions.js'
export {
  BodyMac,
  type ExpectedMac,
  followsBody,
  macOfBody,
  MacCheck,
  macTagBytes,
} from './signatures/body-mac.js'
export {
  challengePattern,
  identityTarget,
  isProofOf,
  proveIdentity,
  storeUuidPattern,
  checkDaemonSignature,
  type DaemonRequest,
  type SignatureCheck,
  signatureWindowMs,
  signDaemonRequest,
  daemonSignatureHeader,
} from './signatures/daemon-signature.js'
export {
  type ArchiveFields,
  archivePathOf,
  encodeEntryHead,
  paddingOf,
  parseHeader,
  parseRecords,
  scanArchiveType,
  type ScannedMetadata,
  tarBlockBytes,
} from './scan-archive.js'
export { derivedKey, isSignatureOf, signText } from './signatures/hmac.js'
export { HmacKey } from './signatures/hmac-key.js'
export {
  canonicalQuery,
  linkSecondsMax,
  presignedUrl,
  signingKey,
  sigV4Algorithm,
  sigV4Scope,
  sigV4Time,
  stringToSign,
} from './signatures/sigv4.js'
export { type RequestSigner, signRequest } from './signatures/sign-request.js'
export { Secret, secretMask } from './signatures/secret.js'
export { formEncode, percentEncode, signedText } from './signatures/signed-text.js'
export {
  type ChangeMessage,
  type EventKind,
  eventKinds,
  type EventName,
  type EventObject,
  generateWebhookSecret,
  isWebhookSecret,
  type NoticeMessage,
  webhookSecretPrefix,
  webhookSignatureOf,
} from './events.js'
export { childrenOf, childText, parseXmlDocument, type XmlElement } from './xml.js'
export {
  allowsRange,
  type ByteRange,
  evaluateConditions,
  formatContentRange,
  formatRange,
  isEtagListed,
  isModifiedSince,
  parseContentRange,
  parseRange,
  parseRanges,
  quoteEtag,
  rangesMax,
  type ReadConditions,
  readConditionsOf,
  type RequestedRange,
  requireRange,
  resolveRange,
  resolveRanges,
  type Validators,
} from './headers/ranges-and-conditions.js'
export {
  describeOtherProtocol,
  protocolHeader,
  protocolNumber,
  unreportedProtocol,
} from './protocol-number.js'
export { refuseDemands } from './refuse-demands.js'
export { hostNameOf, isS3Domain, s3DomainRule } from './s3-domain.js'
export {
  defaultRetention,
  describePeriod,
  describeRetention,
  type EffectiveRetention,
  effectiveRetention,
  emptiedAtMs,
  erasesWithinMs,
  hasPeriod,
  fullyEmptiedAtMs,
  type GarbageThreshold,
  mayBeEmptiedAtMs,
  recommendedGarbagePercent,
  thresholdOf,
  type Retention,
  type RetentionPeriods,
  retentionTarget,
} from './retention.js'
export { isInSample } from './names/name-sample.js'
export {
  defaultErasureMs,
  erasedBeforeIn,
  erasureRecordsFor,
  isErasureRecord,
} from './names/erasure-records.js'
