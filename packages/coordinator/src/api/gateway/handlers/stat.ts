// What a gateway reports: /stat about the buckets, /proxy_stat and /ping about itself.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import { ClusterError, showAddress } from '@backpack/protocol'
import type { FastifyPluginCallback } from 'fastify'
import pMap from 'p-map'
import type { GatewayContext } from '../gateway-context.js'
import { groupOf } from './lookup.js'
import type { Core } from '../../../core/index.js'
import { hostname } from 'node:os'
import { describeConfig } from '../config/gateway-config.js'
import { packageVersion } from '../../../package-version.js'
import { plainText } from '../gateway-responses.js'

const queryConcurrency = 16

/** GET /stat/[b1,b2] shows the buckets and the statistics of each of their nodes. */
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
  const query = async (node: ServerNode): Promise<[string, unknown]> => {
    try {
      return [node.id, await core.replicas.stats(node)]
    } catch (error) {
      return [node.id, { error: (error as Error).message }]
    }
  }
  return new Map(await pMap(nodes, query, { concurrency: queryConcurrency }))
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

/** GET /proxy_stat/ shows the configuration, the request rates and the latest errors of this gateway, without secrets. */
export const proxyStat: FastifyPluginCallback<GatewayContext> = (app, context, done) => {
  const startedAtMs = Date.now()
  app.route({
    method: ['GET', 'HEAD'],
    url: '/proxy_stat',
    config: { access: 'admin' },
    handler: () => ({
      BucketCtlStat: describeGateway(context, startedAtMs),
      handlers: context.rates.describe(),
      errors: context.recentErrors.describe(),
    }),
  })
  done()
}

function describeGateway({ core, config, liveConfig }: GatewayContext, startedAtMs: number): object {
  const current = config()
  const nowMs = Date.now()
  return {
    ...timeOf('StartTime', startedAtMs),
    ...timeOf('StatTime', core.status.nodesPolledAtMs),
    ...timeOf('ConfigTime', liveConfig.checkedAtMs),
    ...timeOf('CurrentTime', nowMs),
    BucketNum: core.snapshot().shards.size,
    Hostname: hostname(),
    ConfigUpdateInterval: current.bucketUpdateIntervalMs / 1000,
    StatUpdateInterval: current.statUpdateIntervalMs / 1000,
    Version: packageVersion(),
    ProxyConfig: describeConfig(current),
  }
}

/** The time in Unix seconds and in readable form. */
function timeOf(name: string, atMs: number): object {
  return { [name]: Math.floor(atMs / 1000), [`${name}String`]: new Date(atMs).toISOString() }
}

/** GET /ping/: 200 while the process runs. */
export const ping: FastifyPluginCallback = (app, _context, done) => {
  app.route({
    method: ['GET', 'HEAD'],
    url: '/ping',
    config: { access: 'everyone' },
    handler: (_request, reply) => reply.type(plainText).send('pong\n'),
  })
  done()
}
