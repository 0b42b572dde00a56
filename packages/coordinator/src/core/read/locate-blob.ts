// Finds out which replicas have a blob, without reading it.
import type { ServerNode } from '@backpack/cluster-model'
import { ClusterError, codeOf, pathOfName } from '@backpack/protocol'
import type { NodeBlob } from '@backpack/store-client'
import type { CoreContext } from '../core-context.js'
import { queryNode } from '../nodes/node-health.js'
import { type ReadContext, readReplicas, type ShardBlob } from './read-replicas.js'

type LocateContext = ReadContext & Pick<CoreContext, 'random'>

export interface Holder {
  /** With the store's UUID, even if the model does not have it yet. */
  readonly node: ServerNode
  readonly blob: NodeBlob
}

export type ReplicaState = { readonly node: ServerNode } & (
  | { readonly blob: NodeBlob }
  | { readonly absent: 'missing' | 'deleted' }
  /** Why the node did not respond. */
  | { readonly unreachable: string }
)

/**
 * A random node that has the blob; nodes that are up are queried first. If a node knows that the blob was deleted, older
 * copies on other nodes do not count, but newer uploads do. Throws BLOB_MISSING or NODES_AWAY.
 */
export async function locateBlob(context: LocateContext, { shard, name }: ShardBlob): Promise<Holder> {
  const path = pathOfName(name)
  /** The newest deleted version that a node reports. Every version is above ''. */
  let deletedVersion: string | undefined
  const attempt = async (node: ServerNode) => {
    const result = await context.nodes.head(node, path)
    if (result.outcome === 'deleted') deletedVersion = newerOf(deletedVersion, result.version)
    if (result.outcome !== 'found' || result.blob.version <= (deletedVersion ?? ''))
      return { outcome: 'missing' as const }
    const { storeUuid } = await context.reads.identityOf(node)
    return { outcome: result.outcome, node: { ...node, storeUuid }, blob: result.blob }
  }
  try {
    const result = await readReplicas(context, { shard, name }, attempt, shuffled(shard.nodes, context))
    if (result.outcome === 'found') return result
  } catch (error) {
    if (deletedVersion === undefined || codeOf(error) !== 'NODES_AWAY') throw error
  }
  if (deletedVersion === undefined) throw blobMissing()
  throw new ClusterError('BLOB_MISSING', 'The blob of this key was deleted')
}

/**
 * Queries all nodes concurrently. Throws BLOB_MISSING if no node has the blob or one knows that it was deleted later. Throws
 * NODES_AWAY if no node that responds knows the blob, but some are unreachable.
 */
export async function inspectReplicas(
  context: LocateContext,
  { shard, name }: ShardBlob,
): Promise<ReplicaState[]> {
  const path = pathOfName(name)
  let deletedVersion = ''
  let liveVersion = ''
  const inspect = async (node: ServerNode): Promise<ReplicaState> => {
    try {
      const result = await queryNode(context.health, node, () => context.nodes.head(node, path))
      if (result.outcome === 'deleted') deletedVersion = newerOf(deletedVersion, result.version)
      if (result.outcome !== 'found') return { node, absent: result.outcome }
      liveVersion = newerOf(liveVersion, result.blob.version)
      return { node, blob: result.blob }
    } catch (error) {
      if (codeOf(error) === undefined) throw error
      return { node, unreachable: (error as Error).message }
    }
  }
  const states = await Promise.all(shard.nodes.map(inspect))
  const from = states.find((state) => 'blob' in state)?.node
  if (from !== undefined && liveVersion > deletedVersion) {
    const lacking = states.filter((state) => 'absent' in state).map(({ node }) => node)
    context.readRepair.note({ shardId: shard.id, name, lacking, from })
    return states
  }
  const unreachable = states.filter((state) => 'unreachable' in state).length
  if (deletedVersion === '') context.currentCopies.requireNotAwaitingOwner(shard)
  if (deletedVersion !== '' || unreachable === 0) throw blobMissing()
  throw new ClusterError('NODES_AWAY', `${unreachable} of ${states.length} stores do not answer`)
}

function blobMissing(): ClusterError {
  return new ClusterError('BLOB_MISSING', 'There is no blob of this key')
}

function newerOf(one = '', other = ''): string {
  return one > other ? one : other
}

function shuffled(nodes: readonly ServerNode[], { random, isUp }: LocateContext): ServerNode[] {
  return nodes
    .map((node) => ({ node, up: isUp(node), rank: random() }))
    .sort((one, other) => Number(other.up) - Number(one.up) || one.rank - other.rank)
    .map(({ node }) => node)
}
