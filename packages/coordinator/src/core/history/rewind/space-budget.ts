// Works out whether the new versions of a rewind fit into the shards of its bucket.
import { bucketOf } from '../../consistency/current-bucket.js'
import { measurementsOf } from '../../placement/choose-shard.js'
import { needleBytes, roomOf } from '../../placement/exclude-shard.js'
import type { BucketWriteScope } from '../../bucket/objects/bucket-scope.js'
import type { RewindReport } from '../../bucket/objects/rewind-types.js'
import type { Change, SourceBlob } from './rewind-source.js'

export type SpaceReport = Pick<RewindReport, 'neededBytes' | 'availableBytes' | 'hasSpace' | 'shards'>

interface ShardSpace {
  readonly shardId: string
  readonly availableBytes: number
  neededBytes: number
}

/** The parts of a multipart object are not listed for the plan. At 5 MiB or more each, their needles add less than this. */
const partsRatio = 0.001
/** Its list and markers. */
const uploadBytes = 8 * needleBytes

export class SpaceBudget {
  readonly #shards: readonly ShardSpace[]
  #hasSpace = true

  /** Takes the figures of this moment. */
  constructor(scope: BucketWriteScope) {
    const measurements = measurementsOf(scope.context)
    this.#shards = bucketOf(scope).shards.map((shard) => ({
      shardId: shard.id,
      availableBytes: roomOf(shard, measurements),
      neededBytes: 0,
    }))
  }

  get report(): SpaceReport {
    const shards = this.#shards.map((shard) => ({ ...shard }))
    return {
      neededBytes: shards.reduce((sum, shard) => sum + shard.neededBytes, 0),
      availableBytes: shards.reduce((sum, shard) => sum + shard.availableBytes, 0),
      hasSpace: this.#hasSpace,
      shards,
    }
  }

  /** Like an upload, the object goes to another shard if its own is full or read-only. */
  add(change: Change, earlier: SourceBlob): void {
    const sizeBytes = bytesToWrite(change, earlier)
    const left = ({ availableBytes, neededBytes }: ShardSpace) => availableBytes - neededBytes
    const preferred = this.#shards.find(({ shardId }) => shardId === preferredShardOf(change, earlier))
    const shard =
      preferred !== undefined && left(preferred) >= sizeBytes
        ? preferred
        : this.#shards.toSorted((one, other) => left(other) - left(one))[0]
    if (shard === undefined || left(shard) < sizeBytes) this.#hasSpace = false
    if (shard !== undefined) shard.neededBytes += sizeBytes
  }
}

/** An object replaces its current version in place. A multipart object stays with its parts. */
export function preferredShardOf({ current }: Change, { photo, pointer }: SourceBlob): string {
  return (pointer === undefined ? current.photo?.shardId : undefined) ?? photo.shardId
}

function bytesToWrite({ name, current }: Change, { photo, pointer }: SourceBlob): number {
  const metadata = JSON.stringify([name, name, photo.contentType, photo.headers, photo.attributes?.tags])
  const ownBytes = needleBytes + Buffer.byteLength(metadata)
  if (pointer === undefined) return ownBytes + photo.sizeBytes
  // Parts that no object uses count even if they are still there, because they may be removed at any moment.
  const partsBytes =
    current.pointer?.uploadId === pointer.uploadId && current.isDamaged !== true ? 0 : photo.sizeBytes
  return ownBytes + uploadBytes + Math.ceil(partsBytes * (1 + partsRatio))
}
