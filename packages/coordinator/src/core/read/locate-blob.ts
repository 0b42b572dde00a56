// Finds out which replicas have a blob, without reading it.
import type { ServerNode } from '@backpack/cluster-model'
import { ClusterError, codeOf, pathOfName } from '@backpack/protocol'
import type { NodeBlob } from '@backpack/store-client'
import type { CoreContext } from '../core-context.js'
import { queryNode } from '../nodes/query-node.js'
import type { ShardBlob } from './read-from-nodes.js'

export interface Holder {
  /** With the store's UUID, even if the model does not have it yet. */
  readonly node: ServerNode
  readonly blob: NodeBlob
}

export type ReplicaState = { readonly node: ServerNode } & (
  | { readonly blob: NodeBlob }
  | { readonly absent: 'missing' | 'deleted' }
  /** Why the node did not respond. */
  | { readonly away: string }
)

/**
 * A random node that has the blob; nodes that are up are queried first. If a node knows that the blob was deleted, older
 * copies on other nodes do not count, but newer uploads do. Throws BLOB_MISSING or NODES_AWAY.
 */
export async function locateBlob(context: CoreContext, { shard, name }: ShardBlob): Promise<Holder> {
  const path = pathOfName(name)
  const lacking: ServerNode[] = []
  let cause: unknown
  /** The newest deleted version that a node reports. Every version is above ''. */
  let deletedVersion: string | undefined
  for (const node of shuffled(shard.nodes, context)) {
    try {
      const result = await queryNode(context.health, node, () => context.nodes.head(node, path))
      if (result.outcome === 'found' && result.blob.version > (deletedVersion ?? '')) {
        context.readRepair.note({ shardId: shard.id, name, lacking, from: node })
        const { storeUuid } = await context.reads.identityOf(node)
        return { node: { ...node, storeUuid }, blob: result.blob }
      }
      if (result.outcome === 'missing') lacking.push(node)
      if (result.outcome === 'deleted') deletedVersion = newerOf(deletedVersion, result.version)
    } catch (error) {
      const code = codeOf(error)
      if (code !== 'NODE_AWAY' && code !== 'NODE_REFUSED') throw error
      cause = error
    }
  }
  if (deletedVersion !== undefined) throw new ClusterError('BLOB_MISSING', 'The blob of this key was deleted')
  if (cause === undefined) throw blobMissing()
  throw new ClusterError('NODES_AWAY', `Not all nodes of shard ${shard.id} could be asked`, { cause })
}

/**
 * Queries all nodes concurrently. Throws BLOB_MISSING if no node has the blob or one knows that it was deleted later. Throws
 * NODES_AWAY if no node that responds knows the blob, but some are unreachable.
 */
export async function inspectReplicas(
  context: CoreContext,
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
      return { node, away: (error as Error).message }
    }
  }
  const states = await Promise.all(shard.nodes.map(inspect))
  const from = states.find((state) => 'blob' in state)?.node
  if (from !== undefined && liveVersion > deletedVersion) {
    const lacking = states.filter((state) => 'absent' in state).map(({ node }) => node)
    context.readRepair.note({ shardId: shard.id, name, lacking, from })
    return states
  }
  const unreachable = states.filter((state) => 'away' in state).length
  if (deletedVersion !== '' || unreachable === 0) throw blobMissing()
  throw new ClusterError('NODES_AWAY', `${unreachable} of ${states.length} nodes do not answer`)
}

function blobMissing(): ClusterError {
  return new ClusterError('BLOB_MISSING', 'There is no blob of this key')
}

function newerOf(one = '', other = ''): string {
  return one > other ? one : other
}

function shuffled(nodes: readonly ServerNode[], { random, isUp }: CoreContext): ServerNode[] {
  return nodes
    .map((node) => ({ node, up: isUp(node), rank: random() }))
    .sort((one, other) => Number(other.up) - Number(one.up) || one.rank - other.rank)
    .map(({ node }) => node)
}
