// Queries every node for a blob, to find out which shards have it.
import { type ServerNode, type Shard } from '@backpack/cluster-model'
import { HttpNodeClient, type NodeClient } from '@backpack/store-client'
import { pathOfName, type Secret } from '@backpack/protocol'
import { anySignal } from '@backpack/system'
import { orderNodes } from '@backpack/coordinator/core'
import { pMapKeyed } from 'p-map'

const timeoutMs = 2_000
const concurrencyMax = 32

export interface NodeResponse {
  readonly node: string
  readonly url: string
  /** `refused`: the store has a problem, or wants reads signed with the secret of this cluster. */
  readonly state: 'found' | 'missing' | 'deleted' | 'refused' | 'no answer'
  /** The HTTP status of an error response. */
  readonly status?: number
  /** The store's own error code, such as `SIGNATURE_INVALID`. */
  readonly code?: string
  readonly version?: string
  readonly sizeBytes?: number
}

export interface ShardHolders {
  readonly shard: string
  /** In the order in which a coordinator tries them, if it sees the same nodes up. */
  readonly nodes: readonly NodeResponse[]
}

export interface HoldersQuery {
  readonly name: string
  /** Stores may refuse every request without it. */
  readonly clusterSecret: Secret | undefined
  readonly signal: AbortSignal
}

/** Returns all shards, even those that do not have the blob. */
export async function findHolders(
  shards: Iterable<Shard>,
  { name, clusterSecret, signal }: HoldersQuery,
): Promise<ShardHolders[]> {
  await using client = new HttpNodeClient({ clusterSecret })
  const all = [...shards]
  const distinct = new Map(all.flatMap(({ nodes }) => nodes.map((node) => [node.id, node])))
  const query = (node: ServerNode) => queryNode(client, { node, path: pathOfName(name), signal })
  const responses = await pMapKeyed(distinct, query, { concurrency: concurrencyMax })
  signal.throwIfAborted()
  const isUp = ({ id }: ServerNode) => responses.get(id)?.state !== 'no answer'
  return all.map(({ id, nodes }) => ({
    shard: id,
    nodes: orderNodes(nodes, name, isUp).flatMap((node) => responses.get(node.id) ?? []),
  }))
}

interface NodeQuery {
  readonly node: ServerNode
  readonly path: string
  readonly signal: AbortSignal
}

interface ClusterErrorLike {
  readonly code?: unknown
  readonly details?: { readonly status?: unknown; readonly code?: unknown }
}

async function queryNode(client: NodeClient, { node, path, signal }: NodeQuery): Promise<NodeResponse> {
  const identity = { node: node.id, url: node.url }
  try {
    const deadline = anySignal([signal, AbortSignal.timeout(timeoutMs)])
    const result = await client.head(node, path, deadline)
    if (result.outcome === 'found') {
      const { sizeBytes, version } = result.blob
      return { ...identity, state: 'found', sizeBytes, version }
    }
    if (result.outcome === 'missing' || result.version === undefined)
      return { ...identity, state: result.outcome }
    return { ...identity, state: result.outcome, version: result.version }
  } catch (error) {
    const errorResponse = errorResponseOf(error)
    if (errorResponse === undefined) return { ...identity, state: 'no answer' }
    return {
      ...identity,
      state: 'refused',
      ...errorResponse,
      ...(await errorCodeOf(client, { node, path, signal })),
    }
  }
}

/** The details of an error response, such as a 503. Undefined if the node did not respond at all. */
function errorResponseOf(error: unknown): { status?: number; code?: string } | undefined {
  const { code, details } = error as ClusterErrorLike
  if (code !== 'NODE_REFUSED' && details?.status === undefined) return undefined
  return {
    ...(typeof details?.status === 'number' ? { status: details.status } : {}),
    ...(typeof details?.code === 'string' ? { code: details.code } : {}),
  }
}

/** The response to a HEAD has no body and so no error code. This repeats the request with GET. */
async function errorCodeOf(
  client: NodeClient,
  { node, path, signal }: NodeQuery,
): Promise<{ status?: number; code?: string }> {
  try {
    const result = await client.get(node, path, anySignal([signal, AbortSignal.timeout(timeoutMs)]))
    if (result.outcome === 'found') result.body.destroy()
    return {}
  } catch (error) {
    return errorResponseOf(error) ?? {}
  }
}
