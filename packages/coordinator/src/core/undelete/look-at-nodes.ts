// Queries all nodes of some shards for the versions of a photo that they can restore.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import { ClusterError, codeOf } from '@backpack/protocol'
import { needsUpgrade } from '@backpack/store-client'
import { queryNode } from '../nodes/query-node.js'
import { nodesToQuery } from '../nodes/node-health.js'
import type { CoreContext } from '../core-context.js'
import { mergeVersions, type NodeSaid, type ShardVersions } from './merge-versions.js'

export interface ShardLook extends ShardVersions {
  /** Those that did not respond. */
  readonly away: readonly ServerNode[]
  /** Those of an earlier release, which cannot restore photos. */
  readonly earlier: readonly ServerNode[]
}

export interface PhotoPlace {
  /** Where the photo may have been. */
  readonly shards: readonly Shard[]
  /** Its target on their nodes. */
  readonly path: string
  /** For messages, such as `shard 1`. */
  readonly where: string
}

/** Never throws because of a node. */
export async function lookAtNodes(context: CoreContext, { shards, path }: PhotoPlace): Promise<ShardLook> {
  const responses: NodeSaid[] = []
  const earlier: ServerNode[] = []
  const request = async (node: ServerNode) => {
    try {
      const said = await queryNode(context.health, node, () => context.nodes.deletedVersions(node, path))
      responses.push({ node, said })
    } catch (error) {
      if (codeOf(error) === undefined) throw error
      if (needsUpgrade(error)) earlier.push(node)
      context.log.warn({ err: error, node: node.id }, 'a node does not say what it can bring back')
    }
  }
  await Promise.all(shards.flatMap(({ nodes }) => nodesToQuery(context, nodes)).map(request))
  const responded = new Set([...responses.map(({ node }) => node), ...earlier])
  const away = shards.flatMap(({ nodes }) => nodes).filter((node) => !responded.has(node))
  return { ...mergeVersions(responses), away, earlier }
}

const hourMs = 3_600_000

/** Why there is nothing to restore: the error for the client. */
export function nothingThere(
  { where }: PhotoPlace,
  { away, earlier, keepDeletedMs }: ShardLook,
): ClusterError {
  const ids = (nodes: readonly ServerNode[]) => nodes.map(({ id }) => id).join(', ')
  if (away.length > 0) {
    const message = `Nodes ${ids(away)} of ${where} do not answer, and the others have no such photo to bring back`
    return new ClusterError('NODES_AWAY', message)
  }
  if (earlier.length > 0) {
    const message = `Nodes ${ids(earlier)} of ${where} are of an earlier release, which cannot bring photos back: upgrade them`
    return new ClusterError('NO_NODE_TOOK_IT', message)
  }
  const longestMs = Math.max(0, ...keepDeletedMs.map((ms) => ms ?? 0))
  const retention =
    longestMs === 0
      ? 'Without --keep-deleted, stores keep deleted and overwritten photos only until their space is needed'
      : `The stores keep deleted and overwritten photos for ${Number((longestMs / hourMs).toFixed(1))} h (--keep-deleted)`
  return gone(`No node of ${where} has such a photo to bring back. ${retention}`)
}

/** The stores reported this. Clients get their code and status. */
export function gone(message: string): ClusterError {
  return new ClusterError('NODE_REFUSED', message, { status: 404, code: 'VERSION_GONE' })
}
