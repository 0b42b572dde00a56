// Queues a task for each node that lacks the blob. Without a queue it makes these copies itself, because otherwise nobody would
// know that they are missing.
import type { ServerNode, Shard, Task } from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import type { CoreContext } from '../core-context.js'
import { sendToNodes, type UploadedBlob } from './send-to-nodes.js'
import type { StoredBlob } from './upload-blob.js'

export interface SecureOptions {
  readonly shard: Shard
  readonly blob: UploadedBlob
  readonly stored: StoredBlob
  /** Those of its nodes that are still in the shard. */
  readonly made: readonly ServerNode[]
  /** How many copies were requested, including the first. */
  readonly copies: number | undefined
}

/**
 * Returns the nodes that have a copy now. Throws COPIES_MISSING if these are fewer than were requested; the rest is still
 * queued. Throws QUEUE_AWAY if no queue server took the tasks and a node could not be reached. details.copies says how many
 * copies there are, and details.versions which ones.
 */
export async function secureCopies(
  context: CoreContext,
  { shard, blob, stored, made, copies }: SecureOptions,
): Promise<readonly ServerNode[]> {
  const { version, versions } = stored
  const from = made.map(({ id }) => id)
  const lacking = shard.nodes.filter(({ id }) => !from.includes(id))
  if (lacking.length > 0) {
    const tasks = lacking.map(({ id }): Task => {
      return { op: 'copy', shard: shard.id, path: blob.path, version, from, to: id }
    })
    if (await context.queue.push(tasks)) {
      context.uploads.queuedCopies += tasks.length
    } else {
      const outcomes = await sendToNodes(context, lacking, { blob, version })
      made = [...made, ...outcomes.flatMap(({ node, outcome }) => (outcome === 'failed' ? [] : [node]))]
      if (made.length < shard.nodes.length) {
        const message = `No queue server takes tasks and not every node can be reached: ${made.length} copies were made`
        throw new ClusterError('QUEUE_AWAY', message, { copies: made.length, versions })
      }
    }
  }
  context.uploads.directCopies += made.length - 1
  if (copies !== undefined && made.length < copies) {
    const message = `${copies} copies were asked for, ${made.length} could be made`
    throw new ClusterError('COPIES_MISSING', message, { copies: made.length, shard: shard.id, version })
  }
  return made
}

/** A server that was replaced has left its id to another machine. */
export function isInShard(shard: Shard | undefined, { id, url }: ServerNode): boolean {
  return shard?.nodes.some((node) => node.id === id && node.url === url) === true
}
