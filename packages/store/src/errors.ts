// All errors of the store, grouped by phase. The codes are part of the API. The messages may change.
import { formatVersion } from '@backpack/protocol'

/** What a code means to an HTTP client: its status and whether trying again later can help. */
export interface ErrorMeaning {
  readonly status: number
  readonly retryAfterSeconds?: number
}

export const errorCatalogue = {
  // opening
  INVALID_OPTIONS: { status: 400 },
  DIRECTORY_LOCKED: { status: 503 },
  DIRECTORY_NOT_EMPTY: { status: 500 },
  FORMAT_UNKNOWN: { status: 500 },
  VOLUME_UNREADABLE: { status: 500 },
  KEY_MAP_REFUSED: { status: 500 },
  // any time
  STORE_CLOSED: { status: 503, retryAfterSeconds: 1 },
  STORE_FAILED: { status: 503, retryAfterSeconds: 5 },
  READ_ONLY: { status: 403 },
  KEY_MAP_AWAY: { status: 503, retryAfterSeconds: 1 },
  ABORTED: { status: 400 },
  // names
  NAME_INVALID: { status: 400 },
  NAME_RESERVED: { status: 400 },
  NAME_TOO_LONG: { status: 414 },
  // putting and deleting
  CONTENT_TYPE_INVALID: { status: 400 },
  HEADERS_INVALID: { status: 400 },
  VERSION_INVALID: { status: 400 },
  VERSION_CONFLICT: { status: 409 },
  PRECONDITION_FAILED: { status: 412 },
  LENGTH_REQUIRED: { status: 411 },
  LENGTH_MISMATCH: { status: 400 },
  BATCH_INVALID: { status: 400 },
  BLOB_TOO_LARGE: { status: 413 },
  BODY_TOO_SLOW: { status: 408 },
  STORE_BUSY: { status: 503, retryAfterSeconds: 1 },
  DISK_FULL: { status: 507 },
  WRITE_FAILED: { status: 500 },
  SYNC_FAILED: { status: 500 },
  CHECKSUM_MISMATCH: { status: 400 },
  VERSION_GONE: { status: 404 },
  // authorization
  SIGNATURE_REQUIRED: { status: 403 },
  SIGNATURE_INVALID: { status: 403 },
  VERSION_REQUIRED: { status: 400 },
  LINK_INVALID: { status: 403 },
  LINK_EXPIRED: { status: 403 },
  // getting
  RANGE_INVALID: { status: 416 },
  BLOB_DAMAGED: { status: 500 },
  // Proxies try the next node after a 502.
  STORE_IN_DOUBT: { status: 502 },
  STORE_MISPLACED: { status: 502 },
  READ_FAILED: { status: 500 },
  // listing
  NAME_INDEX_BEHIND: { status: 503, retryAfterSeconds: 5 },
  NAME_INDEX_OFF: { status: 501 },
  // files of the 2013 store
  IMPORT_INVALID: { status: 400 },
} as const satisfies Record<string, ErrorMeaning>

export type StoreErrorCode = keyof typeof errorCatalogue

/** The only error class of this package. Other packages must compare `error.code`, not the class. */
export class StoreError extends Error {
  override readonly name = 'StoreError'
  readonly code: StoreErrorCode
  readonly details: Readonly<Record<string, unknown>>

  constructor(
    code: StoreErrorCode,
    message: string,
    { cause, ...details }: { cause?: unknown } & Record<string, unknown> = {},
  ) {
    super(message, cause === undefined ? undefined : { cause })
    this.code = code
    this.details = details
  }

  /** JSON has no bigint. There a version is written as in the JSON of a BlobInfo. */
  toJSON(): object {
    const details = Object.entries(this.details).map(([name, value]) => {
      return [name, typeof value === 'bigint' ? formatVersion(value) : value]
    })
    return { ...this, details: Object.fromEntries(details) as object }
  }
}

/** Returns the meaning of any thrown value. Everything except a StoreError is a bug of ours, so it means 500. */
export function meaningOf(error: unknown): ErrorMeaning {
  return error instanceof StoreError ? errorCatalogue[error.code] : { status: 500 }
}
