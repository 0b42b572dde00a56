// Reads the bytes of one name from the nodes of a shard.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import { ClusterError, codeOf, detailOf, pathOfName } from '@backpack/protocol'
import { blobOf, drain, type NodeBlob, errorResponseOf } from '@backpack/store-client'
import type { Readable } from 'node:stream'
import { queryNode } from '../nodes/query-node.js'
import { orderNodes } from '../nodes/node-order.js'
import type { CoreContext } from '../core-context.js'
import type { OpenPhoto } from './bucket.js'

export interface WantedNeedle {
  readonly shard: Shard
  readonly name: string
  /** A node that has an older version is skipped. */
  readonly versionMin?: string | undefined
  readonly range?: OpenPhoto['range']
  /** A node that has another ETag is skipped. */
  readonly etag?: string | undefined
}

export interface OpenNeedle {
  /** Its size is that of the body. */
  readonly blob: NodeBlob
  readonly body: Readable
}

/** Undefined if the shard does not have it, or not any more. Throws NODES_AWAY if a node that fails may have it. */
export async function readNeedle(
  context: CoreContext,
  wanted: WantedNeedle,
): Promise<OpenNeedle | undefined> {
  const { shard, name } = wanted
  const lacking: ServerNode[] = []
  let cause: unknown
  for (const node of orderNodes(shard.nodes, name, context.isUp)) {
    try {
      const read = await queryNode(context.health, node, () => readAt(context, node, wanted))
      if (read === 'deleted') return undefined
      if (read === 'lacking') {
        lacking.push(node)
        continue
      }
      if (lacking.length > 0) context.readRepair.note({ shardId: shard.id, name, lacking, from: node })
      return read
    } catch (error) {
      if (codeOf(error) === undefined) throw error
      if (detailOf(error, 'code') === 'BLOB_DAMAGED') lacking.push(node)
      cause = error
    }
  }
  if (cause === undefined) return undefined
  throw new ClusterError('NODES_AWAY', `No node of shard ${shard.id} can serve the photo`, { cause })
}

async function readAt(
  { reads }: CoreContext,
  node: ServerNode,
  { name, versionMin = '', range, etag }: WantedNeedle,
): Promise<OpenNeedle | 'lacking' | 'deleted'> {
  const headers: Record<string, string> = {}
  if (range !== undefined) headers['Range'] = `bytes=${range.start}-${range.end}`
  if (etag !== undefined) headers['If-Match'] = etag
  const path = pathOfName(name)
  const isPlain = range === undefined && etag === undefined
  const response = await (isPlain ? reads.get(node, path) : reads.ask(node, { method: 'GET', path, headers }))
  const { status, body } = response
  if (status === 404 || status === 410 || status === 412) {
    await drain(response)
    return status === 410 && String(response.headers['x-backpack-version']) >= versionMin
      ? 'deleted'
      : 'lacking'
  }
  if (status !== (range === undefined ? 200 : 206)) throw await errorResponseOf(node, response)
  let isWanted = false
  try {
    const blob = blobOf(node, response)
    isWanted = blob.version >= versionMin
    return isWanted ? { blob, body } : 'lacking'
  } finally {
    if (!isWanted) body.destroy()
  }
}
