// The metadata that an application attaches to a blob besides its content type. A needle stores it as the header lines that clients
// get, so that they can be sent without being parsed: `cache-control: max-age=60\r\n`. The lines are sorted, so those that a reader
// must understand (see isServable()) come first.
import { type BlobHeaders, headerLines, headersToStore, messageOf } from '@backpack/protocol'
import { StoreError } from '../../errors.js'

const nothing = Buffer.alloc(0)

/** The same headers give the same bytes, in whatever order they come. Throws HEADERS_INVALID. */
export function encodeMetadata(headers: BlobHeaders | undefined): Buffer {
  if (headers === undefined) return nothing
  return headerLines(invalidAsOurs(() => headersToStore(headers)) ?? {})
}

/** All daemons share these rules and their HEADERS_INVALID. */
export function invalidAsOurs<Result>(read: () => Result): Result {
  try {
    return read()
  } catch (cause) {
    throw new StoreError('HEADERS_INVALID', messageOf(cause))
  }
}

/** Whether a blob with this expiry has expired. 0 means never. */
export function hasExpired(expirySeconds: number, nowMs?: number): boolean {
  return expirySeconds !== 0 && expirySeconds * 1000 <= (nowMs ?? Date.now())
}

/** Of an expired blob, compaction keeps only a tombstone. */
export const tombstoneBytesMax = 64
