// Writes and deletes one name in a bucket, be it that of a photo, an upload or a part, and removes what other shards have of it.
import type { Shard } from '@backpack/cluster-model'
import { type BlobMetadata, pathOfName, versionBefore } from '@backpack/protocol'
import { deleteAt, queueDeletes, writeTombstones } from '../delete/handle-delete.js'
import type { Predecessor } from '../placement/choose-shard.js'
import { handlePut, type PutReceipt, type PutRequest } from '../upload/handle-put.js'
import { bucketOf, type BucketWriteScope } from './bucket-scope.js'
import type { BodyOptions, PhotoBody } from './bucket.js'
import { findIn, type Needle } from './find-name.js'

export type BucketBody = PhotoBody | PutRequest['receive']

export interface NeedleToWrite extends BodyOptions {
  readonly name: string
  readonly body: BucketBody
  readonly contentType?: string | undefined
  readonly details?: BlobMetadata | undefined
  /** Only of a photo. Nobody has used the other names before. */
  readonly predecessor?: Predecessor
}

export function receiverOf(
  { context }: BucketWriteScope,
  { body, sizeBytes }: Pick<NeedleToWrite, 'body' | 'sizeBytes'>,
): PutRequest['receive'] {
  return typeof body === 'function' ? body : () => context.receiver.receiveFrom(body, sizeBytes)
}

/** Like handlePut(). */
export function writeNeedle(scope: BucketWriteScope, needle: NeedleToWrite): Promise<PutReceipt> {
  const { writableAtMs } = bucketOf(scope)
  return handlePut(scope.context, {
    name: needle.name,
    predecessor: needle.predecessor ?? { shardId: undefined, version: undefined },
    isInternal: needle.predecessor === undefined,
    client: needle.client,
    receive: receiverOf(scope, needle),
    announcedBytes: needle.sizeBytes,
    contentType: needle.contentType,
    details: needle.details,
    shardId: undefined,
    mayUse: ({ id }) => (writableAtMs.get(id) ?? Number.POSITIVE_INFINITY) <= Date.now(),
  })
}

/** Returns the version of the tombstone. Throws like handleDelete(). */
export function deleteNeedle(
  { context }: BucketWriteScope,
  name: string,
  { shard, version }: Pick<Needle, 'shard' | 'version'>,
): Promise<string> {
  return writeTombstones(context, shard, { path: pathOfName(name), newerThan: version })
}

/**
 * Call it after a write or delete. Of two writers in different shards, at least one sees the other here. Whatever is not the newest gets
 * a tombstone, or a task for one. Throws QUEUE_AWAY.
 */
export async function dropOlder(
  scope: BucketWriteScope,
  name: string,
  written: { readonly shardId: string; readonly version: string },
): Promise<void> {
  const { context } = scope
  context.places.note(name, written.shardId, written.version)
  const { shards } = bucketOf(scope)
  const own = shards.find(({ id }) => id === written.shardId)
  if (shards.length === 1 || own === undefined) return
  const others = shards.filter((shard) => shard !== own)
  const { newest, answers, away } = await findIn(context, others, name, 'write')
  if (newest === undefined && away.length === 0) return
  const isBeaten = newest !== undefined && newest.version > written.version
  const winner = isBeaten ? newest : { shard: own, version: written.version }
  context.places.note(name, winner.shard.id, winner.version)
  const holders = answers.flatMap(({ shard, said }) => (said.outcome === 'found' ? shard : []))
  const losers = new Set([own, ...holders, ...away])
  losers.delete(winner.shard)
  const [path, version] = [pathOfName(name), versionBefore(winner.version)]
  const drop = async (shard: Shard) => {
    const queried = shard === own || holders.includes(shard) ? shard.nodes.filter(context.isUp) : []
    const results = await Promise.all(queried.map((node) => deleteAt(context, node, path, version)))
    const left = shard.nodes.filter((node) => results[queried.indexOf(node)] === undefined)
    if (left.length > 0)
      await queueDeletes(context, {
        shardId: shard.id,
        path,
        version,
        from: winner.shard.nodes,
        unreachable: left,
      })
  }
  await Promise.all([...losers].map(drop))
}
