// All errors of the store, grouped by phase. The codes are part of the API. The messages may change.
// docs/reference/errors.md is generated from the comments on the codes.
import { formatVersion } from '@backpack/protocol'

/** What a code means to an HTTP client: its status and whether trying again later can help. */
export interface ErrorMeaning {
  readonly status: number
  readonly retryAfterSeconds?: number
}

export const errorCatalogue = {
  // opening
  /** Some options are invalid. `details.problems` lists every problem. Remedy: Correct them. */
  INVALID_OPTIONS: { status: 400 },
  /**
   * Another process is writing to the data directory. `details.pid` identifies it.
   * Remedy: Stop that process, or open the store with `readOnly`.
   */
  DIRECTORY_LOCKED: { status: 503 },
  /**
   * The directory contains other files and is not a store. Nothing was changed.
   * Remedy: Use a new or empty directory. To store existing files, run `backpack import`.
   */
  DIRECTORY_NOT_EMPTY: { status: 500 },
  /**
   * The directory is not a store, or a newer version wrote the directory or the photo.
   * Remedy: Check the path, or use the newer version.
   */
  FORMAT_UNKNOWN: { status: 500 },
  /**
   * The superblock of a volume is damaged and cannot be recovered from its index log.
   * Remedy: Move the volume elsewhere, or restore it from a replica.
   */
  VOLUME_UNREADABLE: { status: 500 },
  /**
   * Redis cannot hold the key map: it evicts keys, belongs to another store, rejects the password or has an untrusted
   * certificate.
   * Remedy: Fix the cause that the message names.
   */
  KEY_MAP_REFUSED: { status: 500 },
  // any time
  /** The store is closing or closed. Remedy: Retry after the daemon has restarted. */
  STORE_CLOSED: { status: 503, retryAfterSeconds: 1 },
  /** The store lost its lock, or could not record a volume failure. Reads still work. Remedy: Restart it on a writable disk. */
  STORE_FAILED: { status: 503, retryAfterSeconds: 5 },
  /** The store was opened with `readOnly` and rejects writes. Remedy: Write through the process that holds the lock. */
  READ_ONLY: { status: 403 },
  /**
   * Redis is unreachable, rejects writes or is still being loaded with keys. An upload may have been stored, and then becomes
   * visible when Redis recovers.
   * Remedy: Retry.
   */
  KEY_MAP_AWAY: { status: 503, retryAfterSeconds: 1 },
  /** The caller's `AbortSignal` cancelled the upload. Nothing was stored. Remedy: Upload it again if you still need it. */
  ABORTED: { status: 400 },
  // names
  /**
   * The name is empty, is not UTF-8 or contains control characters, or the request target does not begin with `/`.
   * Remedy: Percent-encode the name as UTF-8.
   */
  NAME_INVALID: { status: 400 },
  /** The name is `stats` or begins with `-/`, which stores reserve. Remedy: Choose another name. */
  NAME_RESERVED: { status: 400 },
  /** The name is longer than 1,024 bytes. Remedy: Choose a shorter name. */
  NAME_TOO_LONG: { status: 414 },
  // putting and deleting
  /** `Content-Type` is longer than 255 bytes or is not printable ASCII. Remedy: Correct or remove the header. */
  CONTENT_TYPE_INVALID: { status: 400 },
  /**
   * A metadata header is malformed, too long or unsupported, or the expiry is invalid or in the past. See
   * docs/reference/store-api.md#object-metadata.
   * Remedy: Correct or remove the header.
   */
  HEADERS_INVALID: { status: 400 },
  /**
   * `X-Backpack-Version` is not 16 hex digits, or is so close to the maximum that no newer version could follow.
   * Remedy: Correct the header.
   */
  VERSION_INVALID: { status: 400 },
  /**
   * The store contains a newer version, which the response names in `X-Backpack-Version`.
   * Remedy: No action is needed: the newer version wins.
   */
  VERSION_CONFLICT: { status: 409 },
  /** `X-Backpack-Fence` is malformed. Remedy: Correct or remove the header. */
  FENCE_INVALID: { status: 400 },
  /** A coordinator's write arrived after its deadline. Nothing was stored. Remedy: No action is needed: its client gets a 503. */
  DEADLINE_EXCEEDED: { status: 412 },
  /**
   * A coordinator planned the request with an outdated cluster configuration. `X-Backpack-Model` contains the newest version.
   * Remedy: Check the coordinator's connection to ZooKeeper.
   */
  MODEL_OUTDATED: { status: 412 },
  /**
   * The photo has changed since a coordinator checked the condition of its write. `X-Backpack-Version` contains the present version.
   * Remedy: Read the photo again before you retry.
   */
  VERSION_UNEXPECTED: { status: 409 },
  /** `If-Match`, `If-None-Match` or `If-Unmodified-Since` was not satisfied. Remedy: Read the photo again before you retry. */
  PRECONDITION_FAILED: { status: 412 },
  /**
   * A PUT has no `Content-Length` or an empty body, or the library received an empty stream.
   * Remedy: Send the length. To store an empty file with the library, pass an empty array or `sizeBytes: 0`.
   */
  LENGTH_REQUIRED: { status: 411 },
  /** The body is shorter or longer than declared. Nothing was stored. Remedy: Retry the upload. */
  LENGTH_MISMATCH: { status: 400 },
  /**
   * A request between daemons contains an invalid batch. Nothing was stored. See docs/design/formats/batch.md.
   * Remedy: Retry the request.
   */
  BATCH_INVALID: { status: 400 },
  /** The file is larger than 1 GiB or than `blobBytesMax`. Remedy: Split the file. */
  BLOB_TOO_LARGE: { status: 413 },
  /**
   * The upload stalled or fell below the minimum rate. Nothing was stored. See docs/reference/limits.md#connections.
   * Remedy: Retry over a faster connection.
   */
  BODY_TOO_SLOW: { status: 408 },
  /**
   * The store timed out waiting for memory, or is already computing a digest or compacting.
   * Remedy: Retry with fewer concurrent requests.
   */
  STORE_BUSY: { status: 503, retryAfterSeconds: 1 },
  /** The disk is full except for its reserve. Reads still work. Remedy: Free some space. No restart is needed. */
  DISK_FULL: { status: 507 },
  /** A disk write failed. The volume is sealed, and the next upload opens a new one. Remedy: Check the disk. */
  WRITE_FAILED: { status: 500 },
  /** A disk sync failed. The volume is sealed, and the photo was not stored. Remedy: Check the disk soon. */
  SYNC_FAILED: { status: 500 },
  /** The body does not match the checksum that was sent or signed. Nothing was stored. Remedy: Retry the upload. */
  CHECKSUM_MISMATCH: { status: 400 },
  /**
   * The deleted or replaced version no longer exists. The message states the retention period.
   * Remedy: Choose a version from `backpack undelete --list`, or try another replica. Set `--keep-deleted` for the future.
   */
  VERSION_GONE: { status: 404 },
  // authorization
  /** The request must be signed with the cluster secret. Remedy: Give the client the secret. Do not expose stores publicly. */
  SIGNATURE_REQUIRED: { status: 403 },
  /**
   * The signature does not match the request, or is older than five minutes.
   * Remedy: Use the same secret on all machines, and synchronise their clocks.
   */
  SIGNATURE_INVALID: { status: 403 },
  /**
   * A signed PUT or DELETE has no `X-Backpack-Version`, so a replay could undo later changes.
   * Remedy: Send a version and sign it.
   */
  VERSION_REQUIRED: { status: 400 },
  /**
   * The signature of a redirect link does not match its name and time.
   * Remedy: Use the same redirect token on the gateway and its stores.
   */
  LINK_INVALID: { status: 403 },
  /** The redirect link has expired. Remedy: Request a new link from the gateway. */
  LINK_EXPIRED: { status: 403 },
  // getting
  /** The range lies outside the photo. `Content-Range` contains its length. Remedy: Request a range within the photo. */
  RANGE_INVALID: { status: 416 },
  /**
   * The photo on disk does not match its checksum, or its newest version is lost. No corrupt data was sent.
   * Remedy: Run `backpack check`, then upload the photo again or copy it from a replica.
   */
  BLOB_DAMAGED: { status: 500 },
  /**
   * The store was restored from a copy and may contain photos that were deleted since. Proxies and coordinators try the next
   * store. See docs/appendix/daemons-operations.md#wiped-or-restored-stores.
   * Remedy: Wait for a replicator to repair it. Start a store that has no replicas with `--standalone`.
   */
  STORE_IN_DOUBT: { status: 502 },
  /**
   * The disk belongs to another shard, so the store neither serves nor accepts photos.
   * Remedy: Keep the files of this disk. Mount the correct disk, or start the store with another, empty directory.
   */
  STORE_MISPLACED: { status: 502 },
  /** A disk read failed. Remedy: Check the disk. */
  READ_FAILED: { status: 500 },
  /** The disk is slow or hangs, and too many reads wait for it. Remedy: Check the disk, and read from another copy. */
  DISK_SLOW: { status: 503, retryAfterSeconds: 1 },
  // listing
  /**
   * The name index is still being built, or cannot be written. The message gives the progress or the cause.
   * Remedy: Retry. If the disk is full, free some space.
   */
  NAME_INDEX_BEHIND: { status: 503, retryAfterSeconds: 5 },
  /**
   * The store has no name index, so it cannot list names.
   * Remedy: Start it without `--no-name-index`, on a platform that supports LevelDB.
   */
  NAME_INDEX_OFF: { status: 501 },
  // files of the 2013 store
  /** The files do not belong to a store of the original Backpack of 2013. Remedy: Check the paths that you passed to `import`. */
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
