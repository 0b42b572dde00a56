// Sends a delete to all nodes of the shard at once. Nodes that are away get it from the queue.
import { type ServerNode, type Shard, type Task } from '@backpack/cluster-model'
import type { DeleteNodeResult, HeadResult } from '@backpack/store-client'
import { type BlobAddress, checkName, ClusterError, codeOf, pathOfName } from '@backpack/protocol'
import { queryNode } from '../nodes/query-node.js'
import { nodesToQuery } from '../nodes/nodes-to-query.js'
import { mintVersion } from '../mint-version.js'
import type { CoordinatorContext } from '../context.js'
import { shardToRead } from '../read/shard-to-read.js'

export type DeleteReceipt =
  | { readonly outcome: 'deleted' /** Sixteen hex digits, of the tombstone. */; readonly version: string }
  | { readonly outcome: 'missing' }

/** If a node has a newer blob than the tombstone, all nodes get a newer tombstone, in at most this many rounds. */
const roundsMax = 3

/**
 * Resolves when every node that answers has a tombstone and each other node has a task. 'missing': every node says that it
 * never had the blob. Throws NAME_INVALID, NAME_RESERVED, NAME_TOO_LONG, MODEL_MISSING, QUEUE_AWAY, and NODES_AWAY if the
 * nodes do not take the delete, or if some do not answer and the others do not have the blob.
 */
export async function handleDelete(
  parts: CoordinatorContext,
  { shardId, name }: BlobAddress,
): Promise<DeleteReceipt> {
  checkName(name)
  const shard = shardToRead(parts, shardId)
  if (shard === undefined) return { outcome: 'missing' }
  const path = pathOfName(name)
  const present = await findPresent(parts, shard.nodes, path)
  if (present === undefined) return { outcome: 'missing' }
  // A node that did not answer may have a blob that is newer than the tombstone.
  if (present.deleted && present.everybodyAnswered) return { outcome: 'deleted', version: present.version }
  return {
    outcome: 'deleted',
    version: await writeTombstones(parts, shard, { path, newerThan: present.version }),
  }
}

/** The second half of handleDelete(), for whoever knows that the shard has the blob. Returns the version of the tombstones. */
export async function writeTombstones(
  parts: CoordinatorContext,
  { id: shardId, nodes }: Shard,
  { path, newerThan }: { readonly path: string; readonly newerThan: string },
): Promise<string> {
  let newest = newerThan
  for (let round = 0; round < roundsMax; round++) {
    const version = mintVersion(newest)
    const asked = nodesToQuery(parts, nodes)
    const results = await Promise.all(asked.map((node) => deleteAt(parts, node, path, version)))
    const reached = asked.filter((_, at) => results[at] !== undefined)
    if (reached.length === 0) break
    const away = nodes.filter((node) => !reached.includes(node))
    // A newer blob was uploaded meanwhile, or by a coordinator whose clock is ahead. The delete still came after it.
    const newer = results.flatMap((result) =>
      result?.outcome === 'older' ? [result.version ?? version] : [],
    )
    if (newer.length > 0) {
      newest = newer.sort().at(-1) ?? newest
      continue
    }
    if (away.length > 0) await queueDeletes(parts, { shardId, path, version, from: nodes, away })
    return version
  }
  throw new ClusterError('NODES_AWAY', `The nodes of shard ${shardId} do not all take the delete: try again`)
}

interface Present {
  readonly version: string
  readonly deleted: boolean
  readonly everybodyAnswered: boolean
}

/** Stands for the version of a tombstone if a node does not tell it. Every real version is newer. */
const oldestVersion = '0'.repeat(16)

/**
 * Returns the newest version that any node has; a live blob comes before tombstones. Undefined if every node says that
 * there never was one. Throws NODES_AWAY if no node that answers has anything, but some do not answer.
 */
async function findPresent(
  parts: CoordinatorContext,
  nodes: readonly ServerNode[],
  path: string,
): Promise<Present | undefined> {
  const asked = nodesToQuery(parts, nodes)
  const answers = (await Promise.all(asked.map((node) => headAt(parts, node, path)))).filter(
    (answer) => answer !== undefined,
  )
  const live = answers.flatMap((answer) => (answer.outcome === 'found' ? [answer.blob.version] : []))
  const dead = answers.flatMap((answer) =>
    answer.outcome === 'deleted' ? [answer.version ?? oldestVersion] : [],
  )
  const [newestLive] = live.sort().slice(-1)
  const [newestDead] = dead.sort().slice(-1)
  const away = nodes.length - answers.length
  const everybodyAnswered = away === 0
  if (newestLive !== undefined) return { version: newestLive, deleted: false, everybodyAnswered }
  if (newestDead !== undefined) return { version: newestDead, deleted: true, everybodyAnswered }
  if (!everybodyAnswered) throw nodesAway(away, nodes.length)
  return undefined
}

function nodesAway(away: number, all: number): ClusterError {
  return new ClusterError('NODES_AWAY', `${away} of ${all} nodes do not answer`)
}

/** Undefined when the node is away or fails. */
async function headAt(
  parts: CoordinatorContext,
  node: ServerNode,
  path: string,
): Promise<HeadResult | undefined> {
  try {
    return await queryNode(parts.health, node, () => parts.nodes.head(node, path))
  } catch (error) {
    if (codeOf(error) === undefined) throw error
    return undefined
  }
}

/** Undefined when the node is away or fails. */
export async function deleteAt(
  parts: CoordinatorContext,
  node: ServerNode,
  path: string,
  version: string,
): Promise<DeleteNodeResult | undefined> {
  try {
    return await queryNode(parts.health, node, () => parts.nodes.delete(node, path, version))
  } catch (error) {
    if (codeOf(error) === undefined) throw error
    parts.log.warn({ err: error, node: node.id }, 'a node did not take a delete')
    return undefined
  }
}

/** Throws QUEUE_AWAY. */
export async function queueDeletes(
  parts: CoordinatorContext,
  options: {
    readonly shardId: string
    readonly path: string
    readonly version: string
    readonly from: readonly ServerNode[]
    readonly away: readonly ServerNode[]
  },
): Promise<void> {
  const { shardId, path, version, from, away } = options
  const tasks = away.map(({ id }): Task => {
    const others = from.filter((node) => !away.includes(node)).map((node) => node.id)
    return { op: 'delete', shard: shardId, path, version, from: others, to: id }
  })
  if (await parts.queue.push(tasks)) return
  throw new ClusterError('QUEUE_AWAY', 'No queue server takes tasks and not every node can be reached', {
    version,
  })
}
