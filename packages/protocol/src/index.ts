export { type HostAndPort, isReachable, showAddress, showHost, urlOf } from './addresses.js'
export {
  bucketNameRule,
  bucketOfName,
  bucketOfPath,
  isBucketName,
  namespaceOf,
  storedNameBytesMax,
} from './bucket-names.js'
export { crc32 } from './crc32.js'
export { combineChecksums } from './combine-checksums.js'
export {
  addressOfTarget,
  type BlobAddress,
  checkName,
  checkNameInBucket,
  storedNameOfTarget,
  decodeTarget,
  nameOfTarget,
} from './blob-address.js'
export { ReusedBuffers } from './reused-buffers.js'
export {
  batchBlobBytesMax,
  batchBytesMax,
  batchHeadTarget,
  batchReadTarget,
  type BatchRecord,
  batchRecordBytes,
  batchRecordsMax,
  batchTarget,
  type EncodedBatch,
  encodeBatch,
  encodeHeads,
  isIntact,
  onlyNewStatus,
  readBatch,
  type ReceivedRecord,
} from './blob-batch.js'
export { type PassedOn, passOnBatch, statusesIn } from './pass-on-batch.js'
export { nameOfPath, pathOfName } from './blob-path.js'
export {
  ClusterError,
  clusterErrorCatalogue,
  type ClusterErrorCode,
  codeOf,
  detailOf,
  isClusterError,
  messageOf,
} from './errors.js'
export { blamesRequest, meaningOf, type ErrorResponse, errorResponseOf } from './error-codes.js'
export { reasonFields, recordChoice } from './explain-response.js'
export { type BlobTag, formatVersion, msOfVersion, parseEtag, versionBefore, versionPattern } from './etag.js'
export {
  lineageTarget,
  lineageVerdicts,
  type LineageReport,
  type LineageVerdict,
} from './lineage.js'
export {
  announcedBytes,
  copiesHeader,
  copiesWanted,
  forwardedHeaders,
  unverifiedHeader,
  refuseConditions,
  shardHeader,
  versionHeader,
} from './request-headers.js'
export { checksumOfBytes, checksumOfFile } from './checksum-of.js'
export { formatChecksum } from './format-checksum.js'
export { guessContentType } from './guess-content-type.js'
export { versionOfTime } from './version-of-time.js'
export { BodyMac, type ExpectedMac, followsBody, macOfBody, MacCheck, macTagBytes } from './body-mac.js'
export { derivedKey, type KeyPurpose } from './derived-key.js'
export {
  challengePattern,
  identityTarget,
  isProofOf,
  proveIdentity,
  storeUuidPattern,
} from './store-identity.js'
export { isSignatureOf, signText } from './hmac.js'
export { parseHttpDate } from './http-date.js'
export { documentPolicy, documentPolicyFor, documentPolicyHeader, safeTypes } from './document-policy.js'
export { retryAfterMs } from './retry-after.js'
export { Secret, secretMask } from './secret.js'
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
} from './cache-control.js'
export {
  type BlobHeaders,
  headerLines,
  headersInLines,
  headersToStore,
  isStoredHeader,
} from './stored-headers.js'
export { trimHeaderValue } from './trim-header-value.js'
export {
  type BlobMetadata,
  metadataHeader,
  metadataOfOptions,
  metadataOfUpload,
  metadataToSign,
  endSecondsMax,
  expireAfterHeader,
  expiresAtHeader,
  headersOfMetadata,
} from './blob-metadata.js'
export { formEncode, signedText, type SignedParts } from './signed-text.js'
export { storedVariantBytesMax, variantKeyPattern, variantsTarget } from './variant-target.js'
export {
  checkDaemonSignature,
  type DaemonRequest,
  type SignatureCheck,
  signatureWindowMs,
  signDaemonRequest,
  daemonSignatureHeader,
} from './daemon-signature.js'
export { childrenOf, childText, parseXmlDocument, type XmlElement } from './xml.js'
export {
  allowsRange,
  type ByteRange,
  evaluateConditions,
  formatContentRange,
  formatRange,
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
} from './ranges-and-conditions.js'
