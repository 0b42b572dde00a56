// The interface of the core: all that an adapter or the library class can do with a cluster. open-core.ts implements it.
// Nothing here checks who may do it.
import type { ClusterSnapshot, ClusterTree, NamedBucket, ServerNode, Shard } from '@backpack/cluster-model'
import type { NodeBlob, ReadEnd, StoredVariant } from '@backpack/store-client'
import type { DaemonLog } from '@backpack/system'
import type { Bucket, PhotoOptions, UploadAddress } from './bucket/bucket.js'
import type { BucketRemoval } from './bucket/remove-bucket.js'
import type { BucketBody } from './bucket/write-needle.js'
import type { UploadWatcher } from './core-context.js'
import type { DeleteReceipt } from './delete/handle-delete.js'
import type { CoordinatorLimits } from './limits.js'
import type { OpenBlob } from './read/handle-read.js'
import type { Holder, ReplicaState } from './read/locate-blob.js'
import type { ForwardAttempt, ShardBlob } from './read/read-from-nodes.js'
import type { Original, OriginalAddress } from './variants.js'
import type { UploadReceiver } from './receive/receive-upload.js'
import type { ServedCounts } from './served-counts.js'
import type { ClusterStatus } from './status/cluster-status.js'
import type { UndeleteReceipt } from './undelete/handle-undelete.js'
import type { ShardLook } from './undelete/look-at-nodes.js'
import type { PutReceipt, PutRequest } from './upload/handle-put.js'

export interface Core {
  /** Stores a blob outside of buckets, in the requested shard or in one that the core chooses. See handlePut(). */
  readonly put: (request: PutRequest) => Promise<PutReceipt>
  /** Sends no request. */
  readonly shard: (id: string) => CoreShard
  /** Sends no request. If there is no such bucket, its methods throw. */
  readonly bucket: (name: string) => CoreBucket
  readonly replicas: Replicas
  readonly variants: Variants
  /** Receives request bodies, within the limits that all listeners share. */
  readonly receiver: BodyReceiver
  readonly status: ClusterStatus
  /** Listeners count their connections and responses here. */
  readonly served: ServedCounts
  /** The current model. Frozen. */
  readonly snapshot: () => ClusterSnapshot
  /** For edits of the model. */
  readonly tree: ClusterTree
  readonly limits: CoordinatorLimits
  readonly log: DaemonLog
}

/** The blobs of one shard. Every call can throw NAME_INVALID, NAME_RESERVED, NAME_TOO_LONG, MODEL_MISSING and NODES_AWAY. */
export interface CoreShard {
  /** The shard in the current model. Undefined if there is none. Throws MODEL_MISSING. */
  model(): Shard | undefined
  /** Undefined if the blob was deleted or all nodes report that they do not have it. */
  open(name: string): Promise<OpenBlob | undefined>
  head(name: string): Promise<NodeBlob | undefined>
  /** See handleDelete(). */
  delete(name: string): Promise<DeleteReceipt>
  /** See handleUndelete(). */
  undelete(name: string, options?: { readonly version?: string | undefined }): Promise<UndeleteReceipt>
  deletedVersions(name: string): Promise<ShardLook>
}

/** The photos of one bucket: put, open, head, delete, undelete, list and multipart uploads, as in Bucket. */
export interface CoreBucket extends Omit<Bucket<BucketBody>, 'get'> {
  /** The bucket in the current model. Throws BUCKET_UNKNOWN and MODEL_MISSING. */
  model(): NamedBucket
  /** The name of a photo in the stores. Throws NAME_INVALID and NAME_TOO_LONG. */
  storedName(name: string): string
  open: Bucket['get']
  deletedVersions(name: string): Promise<ShardLook>
  /** The options with which a multipart upload was begun. Throws UPLOAD_UNKNOWN. */
  uploadOptions(upload: UploadAddress): Promise<PhotoOptions>
  /** Removes the bucket from the model if it has no photos, and aborts its multipart uploads. */
  remove(): Promise<BucketRemoval>
}

/** For adapters that pass on what a node says, or that show where a blob is. The name must have been checked. */
export interface Replicas {
  /** Calls `attempt` for one replica after the other, until one serves the read. Throws NODES_AWAY (details.damaged). */
  readonly forward: (
    blob: ShardBlob,
    attempt: ForwardAttempt,
  ) => Promise<Exclude<ReadEnd, { outcome: 'failed' }>>
  /** A random replica that has the blob, for a redirect. Throws BLOB_MISSING and NODES_AWAY. */
  readonly locate: (blob: ShardBlob) => Promise<Holder>
  /** What each replica has, in the order of the shard. Throws BLOB_MISSING and NODES_AWAY unless one has the live blob. */
  readonly inspect: (blob: ShardBlob) => Promise<ReplicaState[]>
  /** Requests the statistics of one node. Throws NODE_AWAY and NODE_REFUSED. */
  readonly stats: (node: ServerNode) => Promise<unknown>
}

/** Image variants are stored on the nodes of their original, under a key that the adapter chooses. */
export interface Variants {
  /** Throws BLOB_MISSING (details.deleted) and NODES_AWAY. */
  readonly findOriginal: (address: OriginalAddress) => Promise<Original>
  /** The first stored variant for which `accept` returns a value. Undefined if no reachable node has one. */
  readonly read: <Accepted>(
    original: Original,
    key: string,
    accept: (stored: StoredVariant) => Accepted | undefined,
  ) => Promise<Accepted | undefined>
  /** Returns whether any node has stored it. */
  readonly store: (original: Original, key: string, variant: StoredVariant) => Promise<boolean>
  /** The watcher gets every upload of a photo from now on. */
  readonly watchUploads: (watcher: UploadWatcher) => void
}

export type BodyReceiver = Pick<
  UploadReceiver,
  'bodies' | 'checkSize' | 'receiveFrom' | 'receiveParts' | 'receiveRequest' | 'tryHold'
>
