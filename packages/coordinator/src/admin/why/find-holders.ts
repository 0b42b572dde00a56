// Asks every node for a blob, to find out which shards have it.
import { type ServerNode, type Shard } from '@backpack/cluster-model'
import { HttpNodeClient, type NodeClient } from '@backpack/store-client'
import { pathOfName, type Secret } from '@backpack/protocol'
import { orderNodes } from '../../core/nodes/node-order.js'

const answerMs = 2_000
const askedMax = 32

export interface NodeResponse {
  readonly node: string
  readonly url: string
  /** `refused`: the store has a problem, or wants reads signed with the secret of this cluster. */
  readonly state: 'found' | 'missing' | 'deleted' | 'refused' | 'no answer'
  /** The HTTP status of a refusal. */
  readonly status?: number
  /** The store's own error code, such as `SIGNATURE_INVALID`. */
  readonly code?: string
  readonly version?: string
  readonly sizeBytes?: number
}

export interface ShardHolders {
  readonly shard: string
  /** In the order in which a coordinator asks them, if it sees the same nodes up. */
  readonly nodes: readonly NodeResponse[]
}

export interface HoldersQuestion {
  readonly name: string
  /** Stores may refuse every request without it. */
  readonly clusterSecret: Secret | undefined
  readonly signal: AbortSignal
}

/** Returns all shards, even those that do not have the blob. */
export async function findHolders(
  shards: Iterable<Shard>,
  { name, clusterSecret, signal }: HoldersQuestion,
): Promise<ShardHolders[]> {
  await using client = new HttpNodeClient({ clusterSecret })
  const all = [...shards]
  const waiting = [...new Map(all.flatMap(({ nodes }) => nodes.map((node) => [node.id, node]))).values()]
  const answers = new Map<string, NodeResponse>()
  const askOne = async () => {
    for (let node = waiting.shift(); node !== undefined; node = waiting.shift()) {
      answers.set(node.id, await ask(client, { node, path: pathOfName(name), signal }))
    }
  }
  await Promise.all(Array.from({ length: askedMax }, askOne))
  signal.throwIfAborted()
  const isUp = ({ id }: ServerNode) => answers.get(id)?.state !== 'no answer'
  return all.map(({ id, nodes }) => ({
    shard: id,
    nodes: orderNodes(nodes, name, isUp).flatMap((node) => answers.get(node.id) ?? []),
  }))
}

interface Asked {
  readonly node: ServerNode
  readonly path: string
  readonly signal: AbortSignal
}

interface ClusterErrorLike {
  readonly code?: unknown
  readonly details?: { readonly status?: unknown; readonly code?: unknown }
}

async function ask(client: NodeClient, { node, path, signal }: Asked): Promise<NodeResponse> {
  const asked = { node: node.id, url: node.url }
  try {
    const deadline = AbortSignal.any([signal, AbortSignal.timeout(answerMs)])
    const result = await client.head(node, path, deadline)
    if (result.outcome === 'found') {
      const { sizeBytes, version } = result.blob
      return { ...asked, state: 'found', sizeBytes, version }
    }
    if (result.outcome === 'missing' || result.version === undefined)
      return { ...asked, state: result.outcome }
    return { ...asked, state: result.outcome, version: result.version }
  } catch (error) {
    const refusal = errorResponseOf(error)
    if (refusal === undefined) return { ...asked, state: 'no answer' }
    return {
      ...asked,
      state: 'refused',
      ...refusal,
      ...(await codeOfRefusal(client, { node, path, signal })),
    }
  }
}

/** The details of a refusal, such as a 503. Undefined if the node did not answer at all. */
function errorResponseOf(error: unknown): { status?: number; code?: string } | undefined {
  const { code, details } = error as ClusterErrorLike
  if (code !== 'NODE_REFUSED' && details?.status === undefined) return undefined
  return {
    ...(typeof details?.status === 'number' ? { status: details.status } : {}),
    ...(typeof details?.code === 'string' ? { code: details.code } : {}),
  }
}

/** The answer to a HEAD has no body and so no error code. This asks again with GET. */
async function codeOfRefusal(
  client: NodeClient,
  { node, path, signal }: Asked,
): Promise<{ status?: number; code?: string }> {
  try {
    const result = await client.get(node, path, AbortSignal.any([signal, AbortSignal.timeout(answerMs)]))
    if (result.outcome === 'found') result.body.destroy()
    return {}
  } catch (error) {
    return errorResponseOf(error) ?? {}
  }
}
