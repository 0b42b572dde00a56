// The errors of the APIs that serve buckets, and the mapping of cluster errors to them. The codes are those of S3: clients act on them.
import { type ClusterErrorCode, codeOf, detailOf, errorResponseOf, shortageError } from '@backpack/protocol'

export const apiStatuses = {
  AuthorizationHeaderMalformed: 400,
  AuthorizationQueryParametersError: 400,
  BadDigest: 400,
  BadRequest: 400,
  EntityTooLarge: 400,
  EntityTooSmall: 400,
  IncompleteBody: 400,
  IncorrectNumberOfFilesInPostRequest: 400,
  InvalidArgument: 400,
  InvalidBucketName: 400,
  InvalidDigest: 400,
  InvalidPart: 400,
  InvalidPartOrder: 400,
  InvalidPolicyDocument: 400,
  InvalidRequest: 400,
  InvalidStorageClass: 400,
  InvalidTag: 400,
  InvalidURI: 400,
  KeyTooLongError: 400,
  MalformedPOSTRequest: 400,
  MalformedPolicy: 400,
  MalformedTrailerError: 400,
  MalformedXML: 400,
  MaxMessageLengthExceeded: 400,
  MaxPostPreDataLengthExceededError: 400,
  MetadataTooLarge: 400,
  MissingSecurityHeader: 400,
  RequestTimeout: 400,
  XAmzContentSHA256Mismatch: 400,
  AccessDenied: 403,
  AccessForbidden: 403,
  InvalidAccessKeyId: 403,
  InvalidChunkSizeError: 403,
  QuotaExceeded: 403,
  RequestTimeTooSkewed: 403,
  SignatureDoesNotMatch: 403,
  NoSuchBucket: 404,
  NoSuchBucketPolicy: 404,
  NoSuchPublicAccessBlockConfiguration: 404,
  NoSuchCORSConfiguration: 404,
  NoSuchKey: 404,
  NoSuchLifecycleConfiguration: 404,
  NoSuchTagSet: 404,
  NoSuchUpload: 404,
  MethodNotAllowed: 405,
  BucketAlreadyExists: 409,
  BucketAlreadyOwnedByYou: 409,
  BucketNotEmpty: 409,
  OperationAborted: 409,
  MissingContentLength: 411,
  PreconditionFailed: 412,
  RequestIsNotMultiPartContent: 412,
  UnsupportedMediaType: 415,
  InvalidPartNumber: 416,
  InvalidRange: 416,
  InternalError: 500,
  NotImplemented: 501,
  ServiceUnavailable: 503,
  SlowDown: 503,
  InsufficientStorage: 507,
} as const

export type ApiCode = keyof typeof apiStatuses

/** The coordinator's core treats it as a client error, and counts it as one. */
export class ApiError extends Error {
  override readonly name = 'ApiError'
  readonly code: ClusterErrorCode = 'REQUEST_INVALID'
  readonly apiCode: ApiCode
  /** Further elements of the response. */
  readonly fields: Readonly<Record<string, string>>

  constructor(apiCode: ApiCode, message: string, fields: Readonly<Record<string, string>> = {}) {
    super(message)
    this.apiCode = apiCode
    this.fields = fields
  }
}

const translations: Readonly<Partial<Record<ClusterErrorCode, ApiCode>>> = {
  ACCESS_DENIED: 'AccessDenied',
  BLOB_MISSING: 'NoSuchKey',
  BLOB_TOO_LARGE: 'EntityTooLarge',
  BODY_TOO_SLOW: 'RequestTimeout',
  BUCKET_UNKNOWN: 'NoSuchBucket',
  CHECKSUM_MISMATCH: 'BadDigest',
  COORDINATOR_BUSY: 'SlowDown',
  EDIT_LOCKED: 'SlowDown',
  EDIT_REFUSED: 'OperationAborted',
  HEADERS_INVALID: 'InvalidArgument',
  IMAGE_TOO_LARGE: 'EntityTooLarge',
  IMAGE_UNSUPPORTED: 'UnsupportedMediaType',
  LENGTH_MISMATCH: 'IncompleteBody',
  NAME_INVALID: 'InvalidArgument',
  NAME_TOO_LONG: 'KeyTooLongError',
  PART_INVALID: 'InvalidPart',
  PART_TOO_SMALL: 'EntityTooSmall',
  PRECONDITION_FAILED: 'PreconditionFailed',
  QUOTA_EXCEEDED: 'QuotaExceeded',
  RANGE_INVALID: 'InvalidRange',
  UPLOAD_UNKNOWN: 'NoSuchUpload',
}

/** Converts any thrown value to the error that the client sees. */
export function asApiError(thrown: unknown): ApiError {
  if (thrown instanceof ApiError) return thrown
  const shortage = shortageError(thrown)
  if (shortage !== undefined) return new ApiError('ServiceUnavailable', shortage.message)
  const code = codeOf(thrown)
  if (code === undefined) return new ApiError('InternalError', 'The request failed; see the log')
  if (isConditionOnMissing(thrown)) return new ApiError('NoSuchKey', keyMissing)
  const { status, error } = errorResponseOf(thrown)
  if (code === 'HEADERS_INVALID' && detailOf(thrown, 'tooLarge') === true)
    return new ApiError('MetadataTooLarge', error)
  // The reasons have the capacities of shards and disks, which only the clients that choose shards need.
  const withoutReasons =
    code === 'OUT_OF_SPACE'
      ? 'The disks are full up to their reserve (--reserve-bytes), or the shards have reached their size'
      : 'The bucket cannot accept this upload now; see the log'
  const message =
    code === 'EDIT_REFUSED' || detailOf(thrown, 'reasons') === undefined ? error : withoutReasons
  return new ApiError(translations[code] ?? codeOfStatus(status), message)
}

function codeOfStatus(status: number): ApiCode {
  if (status === 507) return 'InsufficientStorage'
  return status < 500 ? 'InvalidRequest' : 'ServiceUnavailable'
}

/** Whether If-Match failed because there is no such object. S3 does not call that a failed condition. */
function isConditionOnMissing(thrown: unknown): boolean {
  return codeOf(thrown) === 'PRECONDITION_FAILED' && detailOf(thrown, 'exists') === false
}

const keyMissing = 'The specified key does not exist.'

/** It has no stack trace, which would cost more than the lookup. */
export function noSuchKey(key: string): ApiError {
  const { stackTraceLimit } = Error
  // Unlike an assignment, this does not throw under --frozen-intrinsics.
  Reflect.set(Error, 'stackTraceLimit', 0)
  const error = new ApiError('NoSuchKey', keyMissing, { Key: key })
  Reflect.set(Error, 'stackTraceLimit', stackTraceLimit)
  return error
}
