// The rules for put and delete: content types, versions and preconditions.
import {
  type BlobHeaders,
  expirySecondsMax,
  formatChecksum,
  isErasureRecord,
  isEtagListed,
  isModifiedSince,
  mayBeWithdrawal,
  refuseDemands,
  namespaceInName,
} from '@backpack/protocol'
import { formatEtag } from './blob-info.js'
import { StoreError } from '../../errors.js'
import { formatVersion, versionMs, versionMsMax } from '../volume/blob-version.js'
import { encodeMetadata } from '../volume/blob-metadata.js'
import { encodeNewName } from '../volume/blob-name.js'
import { contentTypeBytesMax } from '../volume/needle-format.js'
import type { PresentNeedle } from './blob-finder.js'
import type { WriteCheck } from './fence-guard.js'

export interface Preconditions {
  /** Requires that the present blob has this ETag (with quotes). '*' only requires that there is a blob (RFC 9110, 13.1.1). */
  readonly ifMatch?: string | undefined
  /** Requires that the present blob has none of these ETags. '*' requires that there is no blob with this name (RFC 9110, 13.1.2). */
  readonly ifNoneMatch?: string | undefined
  /** Requires that the present blob is not newer, to the second. Ignored if `ifMatch` is given (RFC 9110, 13.1.4). ms since 1970. */
  readonly ifUnmodifiedSinceMs?: number | undefined
  /** @internal Checks the fence of a request. */
  readonly checkFence?: WriteCheck | undefined
}

export interface PutOptions extends Preconditions {
  /** As in a Content-Type header, `type/subtype` first; at most 255 printable ASCII bytes. */
  readonly contentType?: string | undefined
  /**
   * Cache-Control, Content-Disposition, Content-Encoding, Content-Language, Expires and `x-amz-meta-…`, the last of at most 8 KiB
   * together. Clients get them with the blob.
   */
  readonly headers?: BlobHeaders | undefined
  /** @internal Called when the body has ended. They replace `headers`, which must have had the same length. */
  readonly finalHeaders?: (() => BlobHeaders | undefined) | undefined
  /** From then on the blob counts as deleted. Milliseconds since 1970, rounded up to whole seconds. */
  readonly expiresAtMs?: number | undefined
  /** Only for copies: the version that the first store assigned. If omitted, this store assigns one. */
  readonly version?: bigint | undefined
  /** The exact length of a stream's data; another length is refused. */
  readonly sizeBytes?: number | undefined
  /** The CRC-32 of the data, as in the ETag. Data with another checksum is refused and not stored. */
  readonly checksum?: number | undefined
  readonly signal?: AbortSignal | undefined
  /** Identifies the client, such as an address. Clients share the memory for uploads, and none can exhaust it for the others. */
  readonly client?: string | undefined
}

export interface DeleteOptions extends Preconditions {
  readonly version?: bigint | undefined
}

const printableAscii = /^[\u0020-\u007e]*$/
/** type "/" subtype, then optional parameters (RFC 9110, 8.3.1). */
const mediaType = /^[\w!#$%&'*+.^`|~-]+\/[\w!#$%&'*+.^`|~-]+[ \t]*(;|$)/
const conditions = ['ifMatch', 'ifNoneMatch', 'ifUnmodifiedSinceMs']
export const versionMax = 2n ** 64n - 1n

export function isMediaType(text: string): boolean {
  return mediaType.test(text)
}

/** What a needle stores about a new blob besides its data. */
export interface EncodedPut {
  readonly name: Buffer
  readonly contentType: Buffer
  readonly metadata: Buffer
  /** Seconds since 1970; 0 if the blob does not expire. */
  readonly expirySeconds: number
  /** Whether it may use a part of the disk's reserve. This follows from the name and the metadata, so it holds for every copy. */
  readonly isUrgent?: boolean
}

/**
 * Throws NAME_INVALID, NAME_RESERVED, NAME_TOO_LONG, CONTENT_TYPE_INVALID, HEADERS_INVALID and VERSION_INVALID.
 */
export function encodePut(name: string, options: PutOptions): EncodedPut {
  refuseDemands(options, conditions, StoreError)
  const { contentType, headers, expiresAtMs, version } = options
  checkVersion(version)
  return {
    name: encodeNewName(name),
    contentType: encodeContentType(contentType),
    metadata: encodeMetadata(headers),
    expirySeconds: expirySecondsOf(expiresAtMs),
    isUrgent: isErasureRecord(name) || (mayBeWithdrawal(headers) && namespaceInName(name) !== undefined),
  }
}

/**
 * Replaces the placeholder headers of a forwarded upload, whose MD5 is known only when its body has ended. A needle's metadata precedes
 * its data, and a large body may be in its volume by now. So the final headers must fill exactly the room that was left for the
 * placeholders: 32 hex digits for 32 others, for example. Throws HEADERS_INVALID.
 */
export function withFinalHeaders(encoded: EncodedPut, { finalHeaders }: PutOptions): EncodedPut {
  if (finalHeaders === undefined) return encoded
  const metadata = encodeMetadata(finalHeaders())
  if (metadata.length === encoded.metadata.length) return { ...encoded, metadata }
  throw new StoreError('HEADERS_INVALID', 'The headers after the body differ in length from those before it')
}

/** Most photos of one sender have the same type. */
let lastType = { text: '', bytes: Buffer.alloc(0) }

/** The returned buffer must not be modified. Throws CONTENT_TYPE_INVALID. */
export function encodeContentType(contentType = ''): Buffer {
  if (contentType === lastType.text) return lastType.bytes
  const named = contentType === '' || isMediaType(contentType)
  if (!named || contentType.length > contentTypeBytesMax || !printableAscii.test(contentType)) {
    throw new StoreError(
      'CONTENT_TYPE_INVALID',
      `A content type must have the form "type/subtype" and at most ${contentTypeBytesMax} printable ASCII bytes`,
    )
  }
  lastType = { text: contentType, bytes: Buffer.from(contentType, 'latin1') }
  return lastType.bytes
}

/**
 * A version in the future is accepted. If a wrong clock has dated a blob next year, its copies have that version too, and only a still
 * higher one can overwrite or delete it. Refused are only versions so close to the maximum that no later write could replace the blob.
 * Throws VERSION_INVALID.
 */
export function checkVersion(version: bigint | undefined): void {
  if (version === undefined) return
  if (version < 0n || version > versionMax)
    throw new StoreError('VERSION_INVALID', 'A version must fit in 64 bits')
  if (versionMs(version) > versionMsMax) {
    throw new StoreError(
      'VERSION_INVALID',
      `Version ${formatVersion(version)} is too close to the maximum: no newer blob could replace it`,
    )
  }
}

/** Returns the expiry of a blob in seconds since 1970, or 0 if it has none. Throws HEADERS_INVALID. */
function expirySecondsOf(expiresAtMs: number | undefined): number {
  if (expiresAtMs === undefined) return 0
  const seconds = Math.ceil(expiresAtMs / 1000)
  if (seconds > 0 && seconds <= expirySecondsMax) return seconds
  throw new StoreError('HEADERS_INVALID', 'The expiry time must not be later than the year 2106')
}

/** Throws CHECKSUM_MISMATCH if a CRC-32 is expected and `checksum` differs from it. */
export function checkChecksum(checksum: number, expected: number | undefined): void {
  if (expected === undefined || checksum === expected) return
  const [came, wanted] = [checksum, expected].map(formatChecksum)
  throw new StoreError('CHECKSUM_MISMATCH', `The body has the checksum ${came} instead of ${wanted}`)
}

/**
 * Call it while holding the lock of the name, and keep the lock until the write is published. Otherwise two writes with
 * `If-None-Match: *` could both find no blob. Throws PRECONDITION_FAILED, and the errors of a fence.
 *
 * The fence and the HTTP conditions see a delete differently. After a PUT as v4 and a DELETE as v6, `If-None-Match: *` holds, because
 * there is no blob. A fence that expects v4 fails, because the name has changed.
 */
export function checkPreconditions(
  present: PresentNeedle | undefined,
  { ifMatch, ifNoneMatch, ifUnmodifiedSinceMs, checkFence }: Preconditions,
): void {
  checkFence?.(present?.rank.version)
  const live = present?.live === true ? present.rank : undefined
  const etag = live === undefined ? undefined : formatEtag(live.version, live.dataChecksum)
  if (
    etag !== undefined &&
    ifNoneMatch !== undefined &&
    isEtagListed(etag, ifNoneMatch.replaceAll('W/"', '"'), 'strict')
  ) {
    throw new StoreError('PRECONDITION_FAILED', 'A matching blob of this name already exists')
  }
  const isOther =
    ifMatch === undefined
      ? live !== undefined && isModifiedSince(versionMs(live.version), ifUnmodifiedSinceMs)
      : etag === undefined || !isEtagListed(etag, ifMatch, 'strict')
  if (isOther) throw new StoreError('PRECONDITION_FAILED', 'The stored blob does not match the condition')
}

/** Always throws VERSION_CONFLICT, with the present version in the details. */
export function refuseOlder(present: PresentNeedle | undefined): never {
  const version = present?.rank.version
  throw new StoreError('VERSION_CONFLICT', 'A newer version of this blob is stored', { version })
}
