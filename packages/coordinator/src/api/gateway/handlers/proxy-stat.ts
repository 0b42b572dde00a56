// GET /proxy_stat/ shows the configuration, the request rates and the latest errors of this gateway, without secrets.
import type { FastifyPluginCallback } from 'fastify'
import { hostname } from 'node:os'
import { describeConfig } from '../config/gateway-config.js'
import type { GatewayContext } from '../gateway-context.js'
import { packageVersion } from '../../../package-version.js'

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
