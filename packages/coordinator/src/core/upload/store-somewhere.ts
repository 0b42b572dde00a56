import type { Shard } from '@backpack/cluster-model'
import { type BlobMetadata, ClusterError, codeOf, detailOf, pathOfName } from '@backpack/protocol'
import type { WriteDeadline } from '../consistency/write-deadline.js'
import { chooseShard } from '../placement/choose-shard.js'
import type { ReceivedBody } from '../receive/receive-upload.js'
import type { EarlyUpload } from './early-upload.js'
import { copiesOf, type PutReceipt, type PutRequest, type UploadContext } from './upload-request.js'
import { isInShard, secureCopies, writeReplicas } from './write-replicas.js'

/** Tries one shard after the other until one has the blob safely. The first one may have most of it by now. */
export async function storeSomewhere(
  context: UploadContext,
  request: PutRequest,
  {
    received,
    metadata,
    early,
    deadline,
  }: {
    received: ReceivedBody
    metadata: BlobMetadata | undefined
    early: EarlyUpload | undefined
    deadline: WriteDeadline
  },
): Promise<PutReceipt> {
  const { sizeBytes, body, checksum, contentType = request.contentType } = received
  const { name, shardId, mayUse, onChoice, predecessor, guard } = request
  const copies = copiesOf(context, request)
  // Field by field: V8 makes slow objects of spreads.
  const blob = { name, path: pathOfName(name), contentType, metadata, sizeBytes, body, checksum, deadline }
  if (early !== undefined) await deadline.check()
  let begun = early
  const tried = new Set<string>()
  let failure: Error | undefined
  const orphans: { readonly shard: Shard; readonly version: string }[] = []
  while (tried.size < context.limits.shardsTriedMax) {
    const begunShard = begun?.shardNow()
    const shard =
      begunShard ?? chooseShard(context, { shardId, copies, sizeBytes, tried, mayUse, onChoice, predecessor })
    if (shard === undefined) break
    // A shard whose nodes did not all wait for the whole body gets another chance.
    if (begunShard === undefined || begun?.wasInterrupted !== true) tried.add(shard.id)
    context.inFlight.add(shard.id, sizeBytes)
    try {
      const sent = begunShard === undefined ? undefined : begun?.finish(checksum, metadata)
      begun = undefined
      // In a bucket the highest version of all shards counts, and an orphan gets a tombstone.
      const newerThan = orphans.at(-1)?.version ?? predecessor?.version
      const stored = await (sent ??
        guard?.attempt(shard, (plan) => writeReplicas(context, { shard, blob, copies, plan })) ??
        writeReplicas(context, { shard, blob, copies, newerThan, review: request.review }))
      // Nobody would look for a copy on a server that was drained or replaced while the blob was sent.
      const present = context.watch.snapshot.shards.get(shard.id)
      const staying = stored.nodes.filter((node) => isInShard(present, node))
      if (present === undefined || staying.length === 0) {
        tried.delete(shard.id)
        for (const version of stored.versions) orphans.push({ shard, version })
        continue
      }
      const nodes = await secureCopies(context, { shard: present, blob, stored, made: staying, copies })
      // In this shard the photo replaces what is left. A delete would make a node that waits for its copy report that there is none.
      const elsewhere = orphans.filter((left) => left.shard.id !== shard.id)
      for (const left of elsewhere)
        context.orphans.add(left.shard, { path: blob.path, version: left.version })
      const { version, etag } = stored
      return { shardId: shard.id, version, etag, copies: nodes.length, nodes, sizeBytes }
    } catch (error) {
      if (!isFailureOfShard(error)) throw error
      const versions = detailOf(error, 'versions') as readonly string[] | undefined
      for (const version of versions ?? []) orphans.push({ shard, version })
      // If the queue was unreachable, the response is 503, whatever happens with the next shard.
      if (codeOf(failure) !== 'QUEUE_AWAY') failure = error as Error
    } finally {
      context.inFlight.remove(shard.id, sizeBytes)
    }
  }
  await deadline.check()
  throw failure ?? new ClusterError('NO_NODE_TOOK_IT', 'No node took the upload')
}

/** Whether another shard may succeed. */
function isFailureOfShard(error: unknown): boolean {
  const code = codeOf(error)
  return code === 'NO_NODE_TOOK_IT' || code === 'QUEUE_AWAY'
}
