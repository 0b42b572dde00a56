// GET /stat/[b1,b2] shows the buckets and the statistics of each of their nodes.
import { type ServerNode, type Shard } from '@backpack/cluster-model'
import { ClusterError, showAddress } from '@backpack/protocol'
import type { FastifyPluginCallback } from 'fastify'
import type { GatewayContext } from '../gateway-context.js'
import { groupOf } from '../read/lookup-result.js'
import type { Core } from '../../../core/index.js'

const queryConcurrency = 16

export const stat: FastifyPluginCallback<GatewayContext> = (app, { core }, done) => {
  app.route({
    method: ['GET', 'HEAD'],
    url: '/stat',
    config: { access: 'admin' },
    handler: async ({ target }) => {
      const shards = chosenShards(core, target.rest)
      const stats = await queryAll(core, [...new Set(shards.flatMap(({ nodes }) => nodes))])
      const buckets = shards.map((shard) => [shard.id, describeBucket(shard, stats)] as const)
      return { Buckets: Object.fromEntries(buckets), StatTime: new Date().toISOString() }
    },
  })
  done()
}

/** Accepts `b1,b2`, with or without brackets. An empty string means all buckets. Throws SHARD_UNKNOWN. */
function chosenShards({ snapshot }: Core, rest: string): Shard[] {
  const { shards } = snapshot()
  const ids = rest
    .replace(/^\[(.*)\]\/?$/, '$1')
    .replace(/\/$/, '')
    .split(',')
    .filter((id) => id !== '')
  if (ids.length === 0) return [...shards.values()]
  return [...new Set(ids)].map((id) => {
    const shard = shards.get(id)
    if (shard === undefined)
      throw new ClusterError('SHARD_UNKNOWN', `There is no bucket ${JSON.stringify(id)}`)
    return shard
  })
}

/** The statistics of each node, or why it did not respond. */
async function queryAll(core: Core, nodes: readonly ServerNode[]): Promise<Map<string, unknown>> {
  const responses = new Map<string, unknown>()
  const waiting = nodes.values()
  const queryRemaining = async () => {
    for (const node of waiting) {
      try {
        responses.set(node.id, await core.replicas.stats(node))
      } catch (error) {
        responses.set(node.id, { error: (error as Error).message })
      }
    }
  }
  await Promise.all(Array.from({ length: queryConcurrency }, queryRemaining))
  return responses
}

function describeBucket(
  { nodes, usedBytesMax, blobsMax, bucketFlags }: Shard,
  stats: ReadonlyMap<string, unknown>,
): object {
  const groups = nodes.map(({ id, host, port }) => {
    const backend = { Address: showAddress({ host, port }), Backend: 0, Stat: stats.get(id) ?? null }
    return [id, { Backends: [backend] }] as const
  })
  return {
    Group: Object.fromEntries(groups),
    Meta: {
      groups: nodes.map(({ id }) => groupOf(id)),
      flags: bucketFlags,
      'max-size': usedBytesMax ?? 0,
      'max-key-num': blobsMax ?? 0,
    },
  }
}
