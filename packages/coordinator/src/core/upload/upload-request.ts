// What an upload is asked to do, and what follows from that. A request never changes.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import type { Requester } from '@backpack/http-server'
import type { ConditionalWrite } from '../consistency/conditional-write.js'
import type { UnconditionalWrite } from '../consistency/unconditional-write.js'
import type { CoreContext } from '../core-context.js'
import type { ImageFacts } from '../image-options.js'
import type { PlacementRequest } from '../placement/choose-shard.js'
import type { ChoiceExplanation } from '../placement/explain-choice.js'
import type { PlacementContext } from '../placement/placement-context.js'
import type { WriteContext } from './write-replicas.js'

export type UploadContext = PlacementContext &
  WriteContext &
  Pick<CoreContext, 'receiver' | 'images' | 'orphans' | 'copies'>

export interface UploadRequest {
  /** The name in the stores. In a bucket it includes the namespace. */
  readonly name: string
  readonly write: WriteKind
  /** Who uploads, for the limits that clients share. Default: this process. */
  readonly client?: string | undefined
  /** The upload is dropped if this client gives up before it is sent. */
  readonly requester?: Requester | undefined
  /** The size that the client announced, before the body arrives. */
  readonly announcedBytes?: number | undefined
  readonly contentType: string | undefined
  /** Whether a shard may take the blob. Called before and after the body has arrived, and may throw to end the upload. Default: always. */
  readonly mayUse?: ((shard: Shard) => boolean) | undefined
  /** Only for an object in a bucket. See requireNoRivalElsewhere(). */
  readonly recheck?: ((shardId: string, version: string) => Promise<void>) | undefined
}

export type WriteKind = PlainWrite | BucketWrite

/** A blob outside of buckets. Its address includes its shard, so the name is not looked up first. */
export interface PlainWrite {
  readonly kind: 'plain'
  /** The only shard that may take the blob, to overwrite one there. If undefined, the coordinator chooses. */
  readonly shardId: string | undefined
  /** How many nodes get it before the response. The others get it through the queue. Default: the option `copies`. */
  readonly copies?: number | undefined
  /** Gets the explanation of each choice of a shard, even if it ends in an error. */
  readonly onChoice?: ((explanation: ChoiceExplanation) => void) | undefined
}

export type BucketWrite = {
  /** It gets the blob unless it is full, read-only or unreachable. */
  readonly preferredShardId: string | undefined
} /** A record, marker, part or part list of a multipart upload. Its name is not looked up first. */ & (
  | { readonly kind: 'internal' }
  /** An object. `newerThan` is the highest version that the lookup of its name has found. */
  | {
      readonly kind: 'unconditional'
      readonly newerThan: string | undefined
      /** When that lookup began, on the clock of performance.now(). */
      readonly sinceMs: number
      readonly review: UnconditionalWrite
    }
  /** An object with If-Match or If-None-Match, or one that a rewind restores. Its name is locked when the body has arrived. */
  | {
      readonly kind: 'conditional'
      readonly guard: ConditionalWrite
      readonly isRestored?: boolean | undefined
    }
  /** A copy from the origin of the bucket. Its version is below that of every other write of its name. */
  | { readonly kind: 'fetched'; readonly version: string }
  /** An object that is written again with other tags or another ACL. Its name is locked before the body is read from a store. */
  | { readonly kind: 'retag'; readonly guard: ConditionalWrite; readonly isWithdrawal: boolean }
)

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

/** The argument of chooseShard(). */
export function placementOf(
  context: UploadContext,
  { write, mayUse }: UploadRequest,
  sizeBytes: number,
  tried: ReadonlySet<string> = new Set(),
): PlacementRequest {
  const copies = copiesOf(context, write)
  const isWithdrawal = write.kind === 'retag' && write.isWithdrawal
  return write.kind === 'plain'
    ? { shardId: write.shardId, copies, sizeBytes, tried, mayUse, onChoice: write.onChoice }
    : { preferredShardId: preferredShardOf(write), copies, sizeBytes, tried, mayUse, isWithdrawal }
}

/** A conditional write looks its name up again under the lock, so its shard is known only then. */
function preferredShardOf(write: BucketWrite): string | undefined {
  if (write.kind !== 'conditional') return write.preferredShardId
  const { contestedShardId, lookup } = write.guard
  return contestedShardId ?? write.preferredShardId ?? lookup.newest?.shard.id
}

/** How many nodes get the blob before the response. Undefined: all that are up. */
export function copiesOf({ copies }: UploadContext, write: WriteKind): number | undefined {
  if (write.kind === 'plain') return write.copies ?? copies
  // Readers of a bucket rely on every node that is up, so no copy is left to the queue on purpose.
  return copies === 1 ? undefined : copies
}
