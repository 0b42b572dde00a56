// Serves reads of a calling program, from the first node of the shard that has the blob. api/plain/serve-photo.ts serves HTTP.
import { type ServerNode } from '@backpack/cluster-model'
import type { NodeBlob } from '@backpack/store-client'
import { type BlobAddress, checkName, ClusterError, codeOf, detailOf, pathOfName } from '@backpack/protocol'
import type { Readable } from 'node:stream'
import { queryNode } from '../nodes/query-node.js'
import { orderNodes } from '../nodes/node-order.js'
import type { CoreContext } from '../core-context.js'
import { shardToRead } from './shard-to-read.js'

export interface OpenBlob {
  readonly blob: NodeBlob
  /** Ends with an error if the node fails in the middle. Read it to its end, or destroy it. */
  readonly body: Readable
}

/** Undefined if the blob was deleted or all nodes report that they do not have it. Throws like handleHead(). */
export function handleGet(context: CoreContext, address: BlobAddress): Promise<OpenBlob | undefined> {
  return firstFound(context, address, async (node, path) => {
    const result = await context.nodes.get(node, path)
    return result.outcome === 'found' ? { found: result } : { outcome: result.outcome }
  })
}

/**
 * Like handleGet(). Throws NAME_INVALID, NAME_RESERVED, NAME_TOO_LONG, MODEL_MISSING, or NODES_AWAY if not all nodes could
 * be queried.
 */
export function handleHead(context: CoreContext, address: BlobAddress): Promise<NodeBlob | undefined> {
  return firstFound(context, address, async (node, path) => {
    const result = await context.nodes.head(node, path)
    return result.outcome === 'found' ? { found: result.blob } : { outcome: result.outcome }
  })
}

type NodeResult<T> = { readonly found: T } | { readonly outcome: 'missing' | 'deleted' }

async function firstFound<T>(
  context: CoreContext,
  { shardId, name }: BlobAddress,
  request: (node: ServerNode, path: string) => Promise<NodeResult<T>>,
): Promise<T | undefined> {
  checkName(name)
  const shard = shardToRead(context, shardId)
  if (shard === undefined) return undefined
  const path = pathOfName(name)
  const lacking: ServerNode[] = []
  let cause: unknown
  for (const node of orderNodes(shard.nodes, name, context.isUp)) {
    try {
      const asked = await queryNode(context.health, node, () => request(node, path))
      if ('found' in asked) {
        if (lacking.length > 0) context.readRepair.note({ shardId, name, lacking, from: node })
        return asked.found
      }
      // A tombstone is final: a node that still has the blob missed the delete.
      if (asked.outcome === 'deleted') return undefined
      lacking.push(node)
    } catch (error) {
      if (codeOf(error) === undefined) throw error
      if (detailOf(error, 'code') === 'BLOB_DAMAGED') lacking.push(node)
      cause = error
    }
  }
  if (cause === undefined) return undefined
  throw new ClusterError('NODES_AWAY', `Not all nodes of shard ${shardId} could be asked`, { cause })
}
