// Tries one shard after the other until one has the blob safely.
//
// A failed attempt may still have stored the blob: for example, a node of shard 1 syncs v5, but its response is lost. That copy is
// an orphan. The next attempt therefore writes a higher version, v6, to shard 2, which wins in a bucket. Once that has succeeded,
// OrphanCopies deletes v5. If no shard succeeds, orphans stay: a failed write may take effect.
import type { Shard } from '@backpack/cluster-model'
import { ClusterError, codeOf, detailOf } from '@backpack/protocol'
import { chooseShard } from '../placement/choose-shard.js'
import type { EarlyUpload } from './early-upload.js'
import {
  copiesOf,
  placementOf,
  type PutReceipt,
  type UploadContext,
  type UploadRequest,
} from './upload-request.js'
import { isInShard, secureCopies, type UploadedBlob } from './write-replicas.js'
import { writeToShard } from './write-to-shard.js'

/**
 * An `early` upload is the first attempt, if its shard may still be used. Throws like chooseShard(), writeToShard() and
 * secureCopies().
 */
export async function storeSomewhere(
  context: UploadContext,
  request: UploadRequest,
  blob: UploadedBlob,
  early?: EarlyUpload,
): Promise<PutReceipt> {
  const { sizeBytes, deadline } = blob
  const { write } = request
  const copies = copiesOf(context, write)
  // The version of an early upload is chosen already, and its last bytes are about to be sent.
  if (early !== undefined) await deadline.check()
  let begun = early
  const tried = new Set<string>()
  let failure: Error | undefined
  const orphans: { readonly shard: Shard; readonly version: string }[] = []
  while (tried.size < context.limits.shardsTriedMax) {
    const begunShard = begun?.shardNow()
    const shard = begunShard ?? chooseShard(context, placementOf(context, request, sizeBytes, tried))
    if (shard === undefined) break
    // A shard whose nodes did not all wait for the whole body gets another chance.
    if (begunShard === undefined || begun?.wasInterrupted !== true) tried.add(shard.id)
    context.inFlight.add(shard.id, sizeBytes)
    try {
      const sent = begunShard === undefined ? undefined : begun?.finish(blob)
      begun = undefined
      const stored = await (sent ??
        writeToShard(context, request, { shard, blob, copies, orphanVersion: orphans.at(-1)?.version }))
      // Nobody would look for a copy on a server that was drained or replaced while the blob was sent.
      const present = context.watch.snapshot.shards.get(shard.id)
      const staying = stored.nodes.filter((node) => isInShard(present, node))
      if (present === undefined || staying.length === 0) {
        tried.delete(shard.id)
        for (const version of stored.versions) orphans.push({ shard, version })
        continue
      }
      const nodes = await secureCopies(context, { shard: present, blob, stored, made: staying, copies })
      // In this shard the blob replaces its orphans. A delete would make a node that waits for its copy report that there is none.
      // Those of a fetched copy have its own version, so their tombstone would hide it.
      const elsewhere = orphans.filter((left) => left.shard.id !== shard.id && write.kind !== 'fetched')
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
  throw failure ?? new ClusterError('NO_NODE_TOOK_IT', 'No store took the upload')
}

/** Whether another shard may succeed. */
function isFailureOfShard(error: unknown): boolean {
  const code = codeOf(error)
  return code === 'NO_NODE_TOOK_IT' || code === 'QUEUE_AWAY' || detailOf(error, 'isUnsent') === true
}
