// Sends a delete to all nodes of the shard at once. Unreachable nodes get it from the queue.
//
// A delete is a write of a tombstone, and wins only against lower versions. If a node has v9 and rejects the tombstone v6, all nodes get
// another one, v10. Otherwise the delete would be acknowledged, and a repair would copy v9 back to the others.
import type { ServerNode, Shard, Task } from '@backpack/cluster-model'
import type { Requester } from '@backpack/http-server'
import { type BlobAddress, checkName, ClusterError, namespaceInPath, pathOfName } from '@backpack/protocol'
import { type DeleteNodeResult, foundIfLost, type WriteFence } from '@backpack/store-client'
import type { WritePlan } from '../consistency/conditional-write.js'
import type { UnconditionalWrite } from '../consistency/unconditional-write.js'
import { writeConflict } from '../consistency/write-conflict.js'
import { type BeforeSend, WriteDeadline } from '../consistency/write-deadline.js'
import type { CoreContext } from '../core-context.js'
import { nodesToQuery, tryNode } from '../nodes/node-health.js'
import { shardToRead } from '../read/read-replicas.js'
import { isRefusalOfFullDisk } from '../upload/write-replicas.js'
import { nodesToAwait } from '../consistency/write-targets.js'

export type DeleteContext = Pick<
  CoreContext,
  | 'versions'
  | 'tree'
  | 'currentCopies'
  | 'watch'
  | 'model'
  | 'nodes'
  | 'health'
  | 'isUp'
  | 'queue'
  | 'limits'
  | 'log'
>

export type DeleteReceipt =
  | { readonly outcome: 'deleted' /** Sixteen hex digits, of the tombstone. */; readonly version: string }
  | { readonly outcome: 'missing' }

/** If a node has a newer blob than the tombstone, all nodes get a newer tombstone, in at most this many rounds. */
const roundsMax = 3

/**
 * Resolves when every node that responds has a tombstone and each other node has a task. 'missing': every node reports that it
 * never had the blob. Throws NAME_INVALID, NAME_RESERVED, NAME_TOO_LONG, MODEL_MISSING, QUEUE_AWAY, and NODES_AWAY if the
 * nodes do not accept the delete, or if some do not respond and the others do not have the blob.
 */
export async function handleDelete(
  context: DeleteContext,
  { shardId, name }: BlobAddress,
  requester?: Requester,
): Promise<DeleteReceipt> {
  const deadline = new WriteDeadline(context.limits, requester).start()
  checkName(name)
  const shard = shardToRead(context, shardId)
  if (shard === undefined) return { outcome: 'missing' }
  const path = pathOfName(name)
  const present = await findPresent(context, shard.nodes, path)
  if (present === undefined) {
    context.currentCopies.requireNotAwaitingOwner(shard)
    return { outcome: 'missing' }
  }
  // A node that did not respond may have a blob that is newer than the tombstone.
  if (present.deleted && present.allResponded) return { outcome: 'deleted', version: present.version }
  return {
    outcome: 'deleted',
    version: await writeTombstones(context, shard, { path, newerThan: present.version }, deadline),
  }
}

interface Tombstone {
  readonly path: string
  readonly newerThan: string
  /** Only for a conditional delete. */
  readonly plan?: WritePlan | undefined
  /** Only for an unconditional delete of an object in a bucket. */
  readonly review?: UnconditionalWrite | undefined
  readonly beforeSend?: BeforeSend | undefined
}

/** The second half of handleDelete(), for callers that know that the shard has the blob. Returns the version of the tombstones. */
export async function writeTombstones(
  context: DeleteContext,
  shard: Shard,
  { path, newerThan, plan, review, beforeSend }: Tombstone,
  deadline = new WriteDeadline(context.limits).start(),
): Promise<string> {
  const { id: shardId, nodes } = shard
  const fence = deadline.fenceWith({ expected: plan?.expected })
  let newest = newerThan
  for (let round = 0; round < roundsMax; round++) {
    const version = plan?.version ?? (await context.versions.next(newest))
    await deadline.checkUnsent(plan, beforeSend)
    const awaited = namespaceInPath(path) === undefined ? [] : nodesToAwait(context, shard)
    const queried = [...new Set([...nodesToQuery(context, nodes), ...awaited])]
    let fullNodes = 0
    const onError = (error: unknown) => void (isRefusalOfFullDisk(error) && fullNodes++)
    const results = await Promise.all(
      queried.map((node) =>
        deleteAt(context, node, path, version, { fence, onError, mayRepeat: deadline.isAuthorized }),
      ),
    )
    if (fullNodes > 0 && fullNodes === queried.length) {
      const message = `The disks of shard ${shardId} have no room to record the delete: free some space on them`
      throw new ClusterError('NODES_AWAY', message, { diskFull: true })
    }
    const reached = queried.filter((_, at) => results[at] !== undefined)
    if (reached.length === 0) break
    // The shard may have gained a node meanwhile.
    const present = context.watch.snapshot.shards.get(shardId)?.nodes ?? nodes
    const unreachable = present.filter((node) => !reached.some(({ id }) => id === node.id))
    // A newer blob was uploaded meanwhile, or by a coordinator whose clock is ahead. The delete still came after it.
    const newer = results.flatMap((result) =>
      result?.outcome === 'older' ? [result.version ?? version] : [],
    )
    if (newer.length > 0 && plan !== undefined)
      throw writeConflict({ mayBeStored: newer.length < queried.length })
    const holders = reached.filter((node) => results[queried.indexOf(node)]?.outcome !== 'older')
    const sent = {
      shard: { ...shard, nodes: present },
      version,
      holders,
      nodes: reached,
      newer: newer.sort().at(-1),
      isDeletion: true,
    }
    const toExceed =
      review === undefined || newer.length === reached.length
        ? sent.newer
        : await review.versionToExceed(sent)
    if (toExceed !== undefined) {
      newest = toExceed
      continue
    }
    if (unreachable.length > 0)
      await queueDeletes(context, { shardId, path, version, from: reached, unreachable })
    return version
  }
  await deadline.check()
  throw new ClusterError('NODES_AWAY', `The stores of shard ${shardId} do not all take the delete: try again`)
}

interface Present {
  readonly version: string
  readonly deleted: boolean
  readonly allResponded: boolean
}

/** Stands for the version of a tombstone if a node does not report it. Every real version is newer. */
const oldestVersion = '0'.repeat(16)

/**
 * Returns the newest version that any node has; a live blob comes before tombstones. Undefined if every node reports that
 * there never was one. Throws NODES_AWAY if no node that responds has anything, but some do not respond.
 */
async function findPresent(
  context: DeleteContext,
  nodes: readonly ServerNode[],
  path: string,
): Promise<Present | undefined> {
  const queried = nodesToQuery(context, nodes)
  const responses = (
    await Promise.all(
      queried.map((node) => tryNode(context, node, () => context.nodes.head(node, path).catch(foundIfLost))),
    )
  ).filter((response) => response !== undefined)
  const live = responses.flatMap((response) => (response.outcome === 'found' ? [response.blob.version] : []))
  const dead = responses.flatMap((response) =>
    response.outcome === 'deleted' ? [response.version ?? oldestVersion] : [],
  )
  const [newestLive] = live.sort().slice(-1)
  const [newestDead] = dead.sort().slice(-1)
  const unreachable = nodes.length - responses.length
  const allResponded = unreachable === 0
  if (newestLive !== undefined) return { version: newestLive, deleted: false, allResponded }
  if (newestDead !== undefined) return { version: newestDead, deleted: true, allResponded }
  if (!allResponded)
    throw new ClusterError('NODES_AWAY', `${unreachable} of ${nodes.length} stores do not answer`)
  return undefined
}

interface DeleteOptions {
  readonly fence?: WriteFence
  readonly onError?: (error: unknown) => void
  /** See ModelVersion.send(). */
  readonly mayRepeat?: () => boolean
}

/** Undefined when the node is unreachable or fails. */
export function deleteAt(
  context: DeleteContext,
  node: ServerNode,
  path: string,
  version: string,
  { fence, onError, mayRepeat }: DeleteOptions = {},
): Promise<DeleteNodeResult | undefined> {
  const send = () =>
    context.nodes.delete(node, path, version, undefined, fence).catch((error: unknown) => {
      onError?.(error)
      throw error
    })
  return tryNode(context, node, () => context.model.send(send, mayRepeat), 'a delete failed on a store')
}

/** Throws QUEUE_AWAY. */
export async function queueDeletes(
  context: DeleteContext,
  options: {
    readonly shardId: string
    readonly path: string
    readonly version: string
    readonly from: readonly ServerNode[]
    readonly unreachable: readonly ServerNode[]
  },
): Promise<void> {
  const { shardId, path, version, from, unreachable } = options
  const tasks = unreachable.map(({ id }): Task => {
    const others = from.filter((node) => !unreachable.includes(node)).map((node) => node.id)
    return { op: 'delete', shard: shardId, path, version, from: others, to: id }
  })
  if (await context.queue.pushMissed(tasks)) return
  throw new ClusterError('QUEUE_AWAY', 'No queue server takes tasks and not every store can be reached', {
    version,
  })
}
