// Stores keep a digest of every bucket in the newest model, so that a coordinator that is cut off from the tree can tell which
// buckets were edited. See docs/design/protocol.md#configuration-versions.
import { type ClusterWatch, digestOfBucket } from '@backpack/cluster-model'
import { type BucketDigests, bucketDigestsTarget } from '@backpack/protocol'
import type { NodeClient } from '@backpack/store-client'
import * as z from 'zod'
import type { CoordinatorLimits } from '../limits.js'
import type { NodeFigures } from '../nodes/measurements.js'
import type { NodeHealth } from '../nodes/node-health.js'

interface DigestsContext {
  readonly watch: ClusterWatch
  readonly nodes: Pick<NodeClient, 'post' | 'getJson'>
  readonly health: NodeHealth
  readonly limits: CoordinatorLimits
}

/** Any store that has the digests will do. */
const askedMax = 4

const digestsSchema = z.object({ model: z.int(), digests: z.string() })

/** Sends the digests to the stores that have older ones. Never rejects: a store that misses them gets them in the next round. */
export async function publishDigests(
  { watch, nodes, limits }: DigestsContext,
  responded: ReadonlyMap<string, NodeFigures>,
): Promise<void> {
  const { servers, buckets, modelVersion: model = 0 } = watch.snapshot
  const lacking = [...servers.values()].filter(({ id }) => (responded.get(id)?.digestsModel ?? model) < model)
  if (lacking.length === 0) return
  const digests = [...buckets.values()].map(digestOfBucket).join('')
  const target = `${bucketDigestsTarget}?model=${model}&digests=${digests}`
  const signal = AbortSignal.timeout(limits.statsAnswerMs)
  await Promise.allSettled(lacking.map((node) => nodes.post(node, target, signal)))
}

/** Undefined if none of the stores that were queried has those of this version or a later one. Never rejects. */
export function fetchDigests(
  { watch, nodes, health, limits }: DigestsContext,
  modelMin: number,
): Promise<BucketDigests | undefined> {
  const up = [...watch.snapshot.servers.values()].filter(({ id }) => health.isUp(id))
  const signal = AbortSignal.timeout(limits.statsAnswerMs)
  const schema = digestsSchema.refine(({ model }) => model >= modelMin)
  const queries = up
    .slice(0, askedMax)
    .map(async (node) => schema.parse(await nodes.getJson(node, bucketDigestsTarget, signal)))
  return Promise.any(queries).catch(() => undefined)
}
