import type { ServerNode, Shard } from '@backpack/cluster-model'
import type { Requester } from '@backpack/http-server'
import type { BlobMetadata } from '@backpack/protocol'
import type { WriteDeadline } from '../consistency/write-deadline.js'
import type { WriteGuard, WriteReview } from '../consistency/write-conflict.js'
import type { CoreContext } from '../core-context.js'
import type { ImageFacts } from '../image-options.js'
import type { Predecessor } from '../placement/choose-shard.js'
import type { ChoiceExplanation } from '../placement/explain-choice.js'
import type { PlacementContext } from '../placement/placement-context.js'
import type { ReceivedBody, UploadSender } from '../receive/receive-upload.js'
import type { WriteContext } from './write-replicas.js'

export type UploadContext = PlacementContext &
  WriteContext &
  Pick<CoreContext, 'receiver' | 'images' | 'orphans' | 'copies'>

export interface PutRequest {
  readonly name: string
  /** Only for a bucket, which has checked the name and prefixed its namespace. It may change until the body has arrived. */
  readonly predecessor?: Predecessor | undefined
  /** Only for a conditional write. Its `receive` must not use `onArriving`. */
  readonly guard?: WriteGuard | undefined
  /** Only for an unconditional write of an object in a bucket. */
  readonly review?: WriteReview | undefined
  /** For what a bucket stores beside its photos, such as their parts. */
  readonly isInternal?: boolean | undefined
  /** Who uploads, for the limits that clients share. Default: this process. */
  readonly client?: string | undefined
  /** The upload is dropped if this client gives up before it is sent. */
  readonly requester?: Requester | undefined
  /** For a caller whose `receive` waits for more than the body, and so starts the deadline itself. It replaces `requester`. */
  readonly deadline?: WriteDeadline | undefined
  /** Called once, after the upload was admitted. It should pass its arguments on to the receiver. */
  readonly receive: (
    onArriving: UploadSender['onArriving'],
    needsMd5?: boolean,
    checkSize?: UploadSender['checkSize'],
  ) => Promise<ReceivedBody>
  /** The size that the client announced, before the body arrives. */
  readonly announcedBytes?: number | undefined
  readonly contentType: string | undefined
  /** The stored headers and the expiry of the blob. */
  readonly metadata?: BlobMetadata | undefined
  /** Replaces `metadata` if that depends on the body. For a body that is still arriving, it gets placeholders. */
  readonly metadataFor?:
    | ((body: Pick<ReceivedBody, 'checksum' | 'md5' | 'attributes'>) => BlobMetadata | undefined)
    | undefined
  /** The only shard that may take the blob, to overwrite one there. If undefined, the coordinator chooses. */
  readonly shardId: string | undefined
  /** How many nodes get it before the response. The others get it through the queue. Default: the option `copies`. */
  readonly copies?: number | undefined
  /** Whether the user may write to a shard. Called before and after the body has arrived. Default: always. */
  readonly mayUse?: (shard: Shard) => boolean
  /** Gets the explanation of each choice of a shard, even if it ends in an error. */
  readonly onChoice?: ((explanation: ChoiceExplanation) => void) | undefined
}

export interface PutReceipt {
  readonly shardId: string
  /** Sixteen hex digits, given by the coordinator. */
  readonly version: string
  /** Includes the quotes. It is the same on every node. */
  readonly etag: string
  /** How many copies exist now, including the first. The rest is queued. */
  readonly copies: number
  /** The nodes that have a copy now. */
  readonly nodes: readonly ServerNode[]
  readonly sizeBytes: number
  /** Only if the option `images` has uploads measured, and this is a picture. */
  readonly image?: ImageFacts
}

/** Undefined: all nodes that are up. */
export function copiesOf({ copies }: UploadContext, request: PutRequest): number | undefined {
  // Readers of a bucket rely on every node that is up, so no copy is left to the queue on purpose.
  if (request.predecessor !== undefined && copies === 1) return undefined
  return request.copies ?? copies
}
