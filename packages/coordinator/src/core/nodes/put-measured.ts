// Uploads to one node, and records how fast and reliable it is for the choice of a shard.
import type { ServerNode } from '@backpack/cluster-model'
import {
  needsUpgrade,
  type NodeClient,
  type PutNodeOptions,
  type PutNodeResult,
  type ResendableBody,
} from '@backpack/store-client'
import { queryNode } from './query-node.js'
import { blamesRequest, codeOf, detailOf } from '@backpack/protocol'
import type { NodeHealth } from './node-health.js'
import type { WriteMeasurements } from './write-measurements.js'

/** The body came too slowly: the client is to blame. */
const tooSlowStatus = 408

export interface MeasuredNodes {
  readonly nodes: NodeClient
  readonly health: NodeHealth
  readonly writes: WriteMeasurements
}

export interface MeasuredPut extends PutNodeOptions {
  /** The blob's target on the node. */
  readonly path: string
  readonly body: ResendableBody
  /** For a body that is still arriving: only the time after its end counts as the node's. */
  readonly arrival?: { readonly wholeAtMs: number | undefined } | undefined
}

/** Like NodeClient.put(), with the same errors. */
export async function putMeasured(
  { nodes, health, writes }: MeasuredNodes,
  node: ServerNode,
  { path, body, arrival, ...options }: MeasuredPut,
): Promise<PutNodeResult> {
  const { sizeBytes } = options
  const startedAtMs = performance.now()
  try {
    const result = await queryNode(health, node, () => nodes.put(node, path, body, options))
    if (result.outcome === 'stored' && result.created) {
      const nowMs = performance.now()
      const fromMs = Math.max(startedAtMs, arrival?.wholeAtMs ?? 0)
      writes.noteStored(node.id, { sizeBytes, tookMs: nowMs - fromMs, nowMs })
    }
    return result
  } catch (error) {
    const code = codeOf(error)
    // A request that no node would take, or a body that cannot be read, says nothing about this node. A node of an earlier release
    // takes other blobs.
    const excused = blamesRequest(error) || needsUpgrade(error) || detailOf(error, 'status') === tooSlowStatus
    const failed = code === 'NODE_AWAY' || (code === 'NODE_REFUSED' && !excused)
    if (failed) writes.noteFailed(node.id, performance.now())
    throw error
  }
}
