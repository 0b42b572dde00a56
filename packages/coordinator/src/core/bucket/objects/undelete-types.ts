// The results of deletedVersions() and undelete(). The code is in core/history.
import type { ServerNode } from '@backpack/cluster-model'
import type { NodeVersion } from '@backpack/store-client'

export interface ShardVersion extends NodeVersion {
  /** The nodes that have it. */
  readonly nodes: readonly ServerNode[]
}

export interface ShardVersions {
  /** The newest version on any node, also if that was deleted. Undefined: no node knows the name. */
  readonly present: string | undefined
  /** Photos that any node has, the newest first. */
  readonly versions: readonly ShardVersion[]
  /** How long each node keeps deleted photos. Undefined for those that do not. */
  readonly keepDeletedMs: readonly (number | undefined)[]
}

export interface UndeleteReceipt {
  readonly shardId: string
  /** Sixteen hex digits: what the photo has now. */
  readonly version: string
  readonly etag: string
  readonly sizeBytes: number
  /** Only in a bucket with object ACLs. */
  readonly isPublic?: boolean
  /** The nodes that have it now. The others are queued. */
  readonly nodes: readonly ServerNode[]
}
