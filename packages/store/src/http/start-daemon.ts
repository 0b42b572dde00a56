// Starts the daemon. A net server accepts the connections, the fast path comes second, and node:http with fastify last.
import { type BodyErrors, BodyReader, listen } from '@backpack/http-server'
import { isReachable } from '@backpack/protocol'
import type { DirectStore } from '@backpack/store-client'
import { type DaemonLog, limitOverridesSchema, parseOptions, silentLog } from '@backpack/system'
import * as z from 'zod'
import { StoreError } from '../errors.js'
import type { Store } from '../store.js'
import { buildApp, storeRules } from './build-app.js'
import { DirectCalls } from './direct/direct-calls.js'
import { FastPath } from './fast-path/fast-path.js'
import { type HttpLimits, httpLimits } from './http-limits.js'
import { DaemonMetrics } from './metrics.js'
import { requestLogOf } from './request-log.js'
import { RequestAccess } from './auth/request-access.js'

export interface DaemonOptions {
  readonly store: Store
  readonly host: string
  /** 0 picks a free port. */
  readonly port: number
  /** A pino logger fits. At its level `debug` it gets every request. Default: none. */
  readonly log?: DaemonLog | undefined
  readonly limits?: Partial<HttpLimits>
  /**
   * The cluster secret, 16 to 4,096 bytes. If it is set, every request except GET and HEAD must be signed with it. Coordinators
   * and replicators that have the secret do this. It is a string here, but it is wrapped at once, so that no log shows it.
   */
  readonly clusterSecret?: string
  /**
   * The secret of the gateway, 16 to 4,096 bytes. Links that are signed with it are served until they expire. No log shows it.
   * Gateways send clients to this daemon, so it needs a clusterSecret too, unless only this machine can reach it.
   */
  readonly redirectToken?: string
  /** Serves blobs and digests only to signed requests and links. This needs one of the two options above. */
  readonly refuseUnsignedReads?: boolean
  /** @internal False sends every request through node:http, so that the two paths can be compared. */
  readonly fastLane?: boolean
  /** @internal For a member, which reports about itself to the other machines through the ports of its stores. */
  readonly describeMachine?: (query: Readonly<Record<string, unknown>>) => Promise<object>
}

export interface Daemon {
  readonly url: string
  readonly port: number
  /** @internal For a coordinator and a replicator in this process. */
  readonly direct: DirectStore
  /** @internal The metrics of the store with the label `node`, for a coordinator in this process to export. */
  metrics(node: string): Promise<string>
  /** Stops accepting, waits for requests in progress (at most drainMs) and closes the rest. The store stays open. */
  drain(): Promise<void>
}

const limitsSchema = z.object({ limits: limitOverridesSchema<HttpLimits>(httpLimits).optional() })

const bodyErrors: BodyErrors = {
  cutShort: (message, cause) => new StoreError('LENGTH_MISMATCH', message, { cause }),
  tooSlow: (message) => new StoreError('BODY_TOO_SLOW', message),
  damaged: (message) => new StoreError('CHECKSUM_MISMATCH', message),
}

/**
 * Resolves when the daemon listens on the port. Rejects with the error of listen(2), such as EADDRINUSE. Rejects with
 * INVALID_OPTIONS if a secret or a limit is not valid, or a secret is missing.
 */
export async function startDaemon(options: DaemonOptions): Promise<Daemon> {
  const { store, host, port, log = silentLog } = options
  const limits = { ...httpLimits, ...parseOptions(limitsSchema, options, StoreError).limits }
  if (options.redirectToken !== undefined && options.clusterSecret === undefined && isReachable(host)) {
    const why = 'redirected clients could overwrite and delete every blob'
    throw new StoreError('INVALID_OPTIONS', `redirectToken needs a clusterSecret: otherwise ${why}`)
  }
  const access = new RequestAccess({ ...options, storeUuid: store.uuid })
  const metrics = new DaemonMetrics(store)
  const logRequest = requestLogOf(log)
  const bodies = new BodyReader(limits, bodyErrors)
  const draining = new AbortController()
  const context = { store, log, logRequest, limits, metrics, bodies, access }
  const app = buildApp({
    ...context,
    openTo: options.clusterSecret !== undefined ? undefined : isReachable(host) ? 'network' : 'machine',
    describeMachine: options.describeMachine,
    draining: () => draining.signal.aborted,
    drainSignal: draining.signal,
  })
  await app.ready()
  const reader = options.fastLane === false ? undefined : store.hotReader
  store.lineage.expectVerdict(limits.firstVerdictMs)
  const direct = new DirectCalls({ ...context, reader, routing: app.routing })
  let directDrained: Promise<void> | undefined
  const listener = await listen(app.routing, {
    endpoints: [{ host, port }],
    limits,
    log,
    rules: storeRules,
    fastPath: reader && (({ server }) => new FastPath({ ...context, reader, server })),
    onRequest: ({ method = '', url: target }, response) => {
      const startedAtMs = performance.now()
      response.once('close', () => {
        const { statusCode: status } = response
        metrics.responses.add(method, status)
        logRequest?.({ method, target, status, ms: performance.now() - startedAtMs }, 'request')
      })
    },
    onDrain: () => {
      draining.abort()
      directDrained = direct.drain()
    },
    onClosed: async () => {
      await directDrained
      bodies.close()
      return app.close()
    },
  })
  metrics.connections = () => listener.connections
  const { url, drain } = listener
  return { url, port: listener.port, direct, metrics: (node) => metrics.renderAsNode(node), drain }
}
