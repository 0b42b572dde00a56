// Every error of the cluster's packages, grouped by origin. The codes are part of the API. The messages may change.
// docs/reference/errors.md is generated from the comments on the codes.

export const clusterErrorCatalogue = {
  // ZooKeeper, or the file that replaces it
  /** ZooKeeper did not respond in time. Daemons continue with the last known cluster configuration. Remedy: Retry the change. */
  TREE_AWAY: { status: 503, retryAfterSeconds: 1 },
  /**
   * ZooKeeper does not admit this process, because its cluster secret is missing or wrong.
   * Remedy: Give it the secret with `--cluster-secret-file` or `BACKPACK_CLUSTER_SECRET`.
   */
  TREE_REFUSED: { status: 503 },
  /** The cluster configuration was used after `close()`. Remedy: Open it again. */
  TREE_CLOSED: { status: 503 },
  /** The file that contains the cluster configuration is damaged. Remedy: Restore the file, or configure the cluster again. */
  TREE_DAMAGED: { status: 500 },
  /**
   * `BACKPACK_ZOOKEEPER_CLIENT` is `native`, but the npm package `zookeeper` does not load.
   * Remedy: Unset the variable, or fix the cause that the message names.
   */
  CLIENT_MISSING: { status: 500 },
  /** The znode does not exist. Remedy: Read the current state before you retry. */
  NODE_MISSING: { status: 404 },
  /** The znode already exists. Remedy: Read the current state before you retry. */
  NODE_EXISTS: { status: 409 },
  /** The znode has children and cannot be deleted. Remedy: Delete its children first. */
  NODE_NOT_EMPTY: { status: 409 },
  /** The data of a znode would exceed 1 MB. Remedy: Store less data in it. */
  NODE_TOO_LARGE: { status: 413 },
  /** The znode has changed since it was read. Remedy: Read it again before you retry. */
  VERSION_MISMATCH: { status: 409 },
  // the cluster configuration
  /**
   * A znode of the cluster configuration has invalid contents.
   * Remedy: Correct the znode that `backpack-cluster status` names.
   */
  MODEL_INVALID: { status: 500 },
  /**
   * The cluster is not initialised, has no shards, or its configuration has not been loaded yet.
   * Remedy: Retry, and check `backpack-cluster status`. For a new cluster, run `backpack-cluster init`.
   */
  MODEL_MISSING: { status: 503, retryAfterSeconds: 5 },
  /** The change would make the cluster configuration invalid. Remedy: Correct the change as the message explains. */
  EDIT_REFUSED: { status: 409 },
  /** Another process, which the message names, is changing the cluster configuration. Remedy: Retry. */
  EDIT_LOCKED: { status: 503, retryAfterSeconds: 1 },
  /**
   * A daemon with another protocol number is running, or a later version has migrated the configuration. Remedy: Stop all daemons and
   * replicas, install the same version on every machine, and start them again.
   */
  PROTOCOL_MISMATCH: { status: 503 },
  // the queue
  /**
   * No queue server accepts tasks. An upload fails with this code only if a store of its shard is also unreachable.
   * Remedy: Retry, and check the Redis servers. `backpack-cluster queue show` gives the reasons.
   */
  QUEUE_AWAY: { status: 503, retryAfterSeconds: 1 },
  /** The queue was used after `close()`. Remedy: Open it again. */
  QUEUE_CLOSED: { status: 503 },
  /** Another process is using the directory of this local queue. Remedy: Stop that process. */
  QUEUE_LOCKED: { status: 503 },
  /** The replication task has invalid fields. Remedy: Correct the task. */
  TASK_INVALID: { status: 400 },
  // store nodes
  /** A store is unreachable. Remedy: Check that store. */
  NODE_AWAY: { status: 503, retryAfterSeconds: 1 },
  /**
   * A store rejected the request. `details.status` and `details.code` contain its response.
   * Remedy: Read the message, and check that store.
   */
  NODE_REFUSED: { status: 502 },
  /** A store sent data that differs from what it declared. Remedy: Check that store. */
  COPY_DAMAGED: { status: 502 },
  /**
   * A store has seen a newer cluster configuration than this coordinator.
   * Remedy: Retry, and check the coordinator's connection to ZooKeeper.
   */
  MODEL_OUTDATED: { status: 503, retryAfterSeconds: 1 },
  /** The write or delete did not finish in time, or its client closed the connection. It may have taken effect. Remedy: Retry. */
  DEADLINE_EXCEEDED: { status: 503, retryAfterSeconds: 1 },
  // the coordinator
  /** The name is empty, is not UTF-8 or contains control characters. Remedy: Percent-encode the name as UTF-8. */
  NAME_INVALID: { status: 400 },
  /** The name is `stats` or begins with `-/`, which stores reserve. Remedy: Choose another name. */
  NAME_RESERVED: { status: 400 },
  /** The name is longer than 1,024 bytes. Remedy: Choose a shorter name. */
  NAME_TOO_LONG: { status: 414 },
  /** The path of a read or delete lacks the prefix `<shard>:`. Remedy: Use the shard ID from the upload response. */
  ADDRESS_INVALID: { status: 400 },
  /**
   * The plain API does not support `If-Match`, `If-None-Match` or `If-Unmodified-Since` on uploads and deletes.
   * Remedy: Remove the header.
   */
  CONDITION_REFUSED: { status: 400 },
  /**
   * A metadata header is malformed, too long or unsupported, or the expiry is invalid or in the past. See
   * docs/reference/store-api.md#object-metadata.
   * Remedy: Correct or remove the header.
   */
  HEADERS_INVALID: { status: 400 },
  /** The upload has no body, or an empty one. Remedy: Send a body. To store an empty file, use the library or the gateway. */
  LENGTH_REQUIRED: { status: 411 },
  /** The client disconnected before the whole body had arrived. Nothing was stored. Remedy: Retry the upload. */
  LENGTH_MISMATCH: { status: 400 },
  /** The body does not match the checksum that was sent or signed. Nothing was stored. Remedy: Retry the upload. */
  CHECKSUM_MISMATCH: { status: 400 },
  /** The file is larger than 1 GiB, or than its bucket accepts. Remedy: Split or reduce the file. */
  BLOB_TOO_LARGE: { status: 413 },
  /**
   * The upload stalled or fell below the minimum rate. Nothing was stored. See docs/reference/limits.md#connections.
   * Remedy: Retry over a faster connection.
   */
  BODY_TOO_SLOW: { status: 408 },
  /**
   * The spool directory, which buffers large uploads, is not writable or has no room. The status is 507 if its disk is full.
   * Remedy: Retry when other uploads have finished. Free some space, change `--spool` or lower `--spool-reserve-bytes`.
   */
  SPOOL_FAILED: { status: 503, retryAfterSeconds: 5 },
  /**
   * The daemon, or one of its stores, is out of file descriptors, memory or processes. The message says which.
   * Remedy: Retry. If it recurs, raise the limit. See docs/reference/limits.md#shortages.
   */
  OUT_OF_RESOURCES: { status: 503, retryAfterSeconds: 1 },
  /** 4,096 uploads or 8 bulk deletes are already in progress. Remedy: Retry. */
  COORDINATOR_BUSY: { status: 503, retryAfterSeconds: 1 },
  /** The coordinator was used after `close()`. Remedy: Open a new one. */
  COORDINATOR_CLOSED: { status: 503, retryAfterSeconds: 1 },
  /**
   * No shard accepts this upload. `reasons` explains why for each shard.
   * Remedy: Run `backpack-cluster why`, then enable or add a shard.
   */
  NO_WRITABLE_SHARD: { status: 500 },
  /**
   * The upload failed on every store of the shards that were tried (at most 4). In a bucket, the status is 507 if their disks are full.
   * Remedy: Retry, and check the log.
   */
  NO_NODE_TOOK_IT: { status: 500 },
  /**
   * `X-Backpack-Shard` names a shard that does not exist. Reads and deletes return 404 instead.
   * Remedy: Correct or remove the header.
   */
  SHARD_UNKNOWN: { status: 400 },
  /** `X-Backpack-Shard` names a read-only shard. Remedy: Upload under another name, without the header. */
  SHARD_READ_ONLY: { status: 409 },
  /** `X-Backpack-Shard` names a full shard. Remedy: Upload under another name, without the header. */
  SHARD_FULL: { status: 507 },
  /** `X-Backpack-Copies` is not a number from 1 to 100. Remedy: Correct the header. */
  COPIES_INVALID: { status: 400 },
  /**
   * Fewer replicas were written than requested. `X-Backpack-Copies` says how many, and the rest are queued. The status is 400 if
   * no shard has enough stores.
   * Remedy: Retry. After a 400, request fewer replicas.
   */
  COPIES_MISSING: { status: 503, retryAfterSeconds: 1 },
  /**
   * Some stores are unreachable, and the others do not have the photo. The status is 507 if their disks have no room to record a delete.
   * Remedy: Retry.
   */
  NODES_AWAY: { status: 503, retryAfterSeconds: 1 },
  // the one-process server
  /**
   * `backpack` cannot find the coordinator package in the version of the store package.
   * Remedy: Install both in the same version. See docs/appendix/packages.md.
   */
  PACKAGE_MISSING: { status: 500 },
  /** The server cannot start with this directory or these options. Remedy: Follow the advice in the message. */
  START_REFUSED: { status: 500 },
  // buckets
  /** The bucket does not exist. Remedy: Create it with `backpack-cluster bucket add`. */
  BUCKET_UNKNOWN: { status: 404 },
  /** The upload would take its bucket beyond its quota. Remedy: Delete objects, or raise the limit with `backpack bucket quota`. */
  QUOTA_EXCEEDED: { status: 403 },
  /** The multipart upload was completed or aborted, or is older than a day. Remedy: Start a new upload. */
  UPLOAD_UNKNOWN: { status: 404 },
  /**
   * No part has this number and ETag, or the part numbers are not ascending.
   * Remedy: List the parts in order, with the ETags from their upload responses.
   */
  PART_INVALID: { status: 400 },
  /** A part other than the last is too small. Remedy: Send larger parts. */
  PART_TOO_SMALL: { status: 400 },
  /**
   * A rewind cannot delete newer objects, because the history does not cover its time. `details.completeSinceMs` says where it begins.
   * Remedy: Choose a later time, or keep the newer objects.
   */
  HISTORY_INCOMPLETE: { status: 409 },
  /** The object may be in the bucket's origin, which has not supplied it. Remedy: Retry, and check the origin with `backpack status`. */
  ORIGIN_AWAY: { status: 503, retryAfterSeconds: 1 },
  /**
   * The bucket is still being copied from its origin, so a listing would lack objects. Remedy: Wait for the copy, or pass
   * `--partial-listings` to `backpack bucket origin`.
   */
  LISTING_INCOMPLETE: { status: 409 },
  // images
  /** An image parameter is malformed or not implemented, or the named variant does not exist. Remedy: Correct the query. */
  SIZE_INVALID: { status: 400 },
  /** The image configuration does not allow this variant. Remedy: Choose a variant that the message lists, or sign the URL. */
  SIZE_REFUSED: { status: 403 },
  /** The file is not in a supported image format, or not one that its bucket accepts. Remedy: Request the original, or convert it. */
  IMAGE_UNSUPPORTED: { status: 415 },
  /** An original, variant or upload exceeds an image limit. Remedy: Use a smaller one, or raise the limit. */
  IMAGE_TOO_LARGE: { status: 422 },
  /** The image process timed out or exited. Remedy: Retry. */
  IMAGE_FAILED: { status: 503, retryAfterSeconds: 5 },
  /** The bucket requires a watermark that the server lacks. Remedy: Add it under `marks` in the image configuration, and restart. */
  MARK_MISSING: { status: 503 },
  // access and the gateway
  /**
   * The access list denies the request, or its signature is invalid or has expired.
   * Remedy: Sign the request, or ask an administrator for access. See docs/reference/gateway-api.md#signed-requests.
   */
  ACCESS_DENIED: { status: 403 },
  /**
   * Gateway: no shard accepts this upload. The plain API reports this as `NO_WRITABLE_SHARD`.
   * Remedy: Run `backpack-cluster why`.
   */
  NOTHING_FITS: { status: 503, retryAfterSeconds: 5 },
  /** No shard has enough free space for a rewind, or for an upload to the gateway. Remedy: Add or resize a shard. */
  OUT_OF_SPACE: { status: 507 },
  /**
   * Gateway: a part of the path is missing, the length is missing or 0, or the body is not valid JSON. `parseEvent()`: the body is not a known event.
   * Remedy: Correct the request.
   */
  REQUEST_INVALID: { status: 400 },
  /** Gateway: the photo does not exist, was deleted, or is corrupt on every store. Remedy: Check the shard and the name. */
  BLOB_MISSING: { status: 404 },
  /** The range lies outside the photo. `Content-Range` contains its length. Remedy: Request a range within the photo. */
  RANGE_INVALID: { status: 416 },
  /** `If-Match` or `If-Unmodified-Since` was not satisfied. Remedy: Read the photo again before you retry. */
  PRECONDITION_FAILED: { status: 412 },
  /** Gateway: redirects or static files are not configured. Remedy: Set `redirect-port` or `root`. */
  NOT_CONFIGURED: { status: 503 },
  // clients
  /** `GatewayClient` and `scanBucket()`: the server is unreachable, or its response was cut. Remedy: Retry. */
  GATEWAY_AWAY: { status: 503, retryAfterSeconds: 1 },
  /** `GatewayClient` and `scanBucket()`: the server rejected the request with the status in `details.status`. Remedy: Read the message. */
  REQUEST_REFUSED: { status: 502 },
  // options
  /** Some options are invalid. `details.problems` lists every problem. Remedy: Correct them. */
  INVALID_OPTIONS: { status: 400 },
} as const satisfies Record<string, { status: number; retryAfterSeconds?: number }>

export type ClusterErrorCode = keyof typeof clusterErrorCatalogue

/** The only Error class of this package. Across packages compare `error.code`, not the class. */
export class ClusterError extends Error {
  override readonly name = 'ClusterError'
  readonly code: ClusterErrorCode
  readonly details: Readonly<Record<string, unknown>>

  constructor(
    code: ClusterErrorCode,
    message: string,
    { cause, ...details }: { cause?: unknown } & Record<string, unknown> = {},
  ) {
    super(message, cause === undefined ? undefined : { cause })
    this.code = code
    this.details = details
  }
}

/**
 * The code of an error. Undefined when it has none of ours. It also works when the error comes from another bundle's copy of the
 * class, where instanceof would fail.
 */
export function codeOf(error: unknown): ClusterErrorCode | undefined {
  const { code } = (error ?? {}) as { code?: unknown }
  return typeof code === 'string' && Object.hasOwn(clusterErrorCatalogue, code)
    ? (code as ClusterErrorCode)
    : undefined
}

export function isClusterError(error: unknown): error is ClusterError {
  return codeOf(error) !== undefined
}

/** A detail of a coded error. Undefined when there is no detail of that name. */
export function detailOf(error: unknown, name: string): unknown {
  const { details } = (error ?? {}) as { details?: Readonly<Record<string, unknown>> }
  return details?.[name]
}

/** Whether the work was dropped because its client had left. The status is 503, but the server has not failed. */
export function isAbandonment(error: unknown): boolean {
  return detailOf(error, 'isAbandoned') === true
}

/** Anything may be thrown, not only errors. */
export function messageOf(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown)
}
