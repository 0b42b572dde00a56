// Routes with information about the daemon itself: /stats as in 2013, and everything below /-/.
import type { FastifyInstance } from 'fastify'
import { challengePattern, identityTarget, protocolNumber } from '@backpack/protocol'
import { findShortage } from '@backpack/system'
import type { Store } from '../../store.js'
import { sendCode } from '../response-codes.js'
import type { DaemonMetrics } from '../metrics.js'
import { packageVersion } from '../../package-version.js'
import type { Permit, RequestAccess } from '../auth/request-access.js'

export function registerOwnRoutes(
  app: FastifyInstance,
  context: {
    store: Store
    metrics: DaemonMetrics
    access: RequestAccess
    openTo?: string | undefined
    draining: () => boolean
  },
): void {
  const { store, metrics, access, draining } = context
  const options = { exposeHeadRoute: true }
  const version = packageVersion()
  const isReady = () => store.ready() && !draining()
  app.get('/stats', options, () => {
    const { gets, puts } = store
    return {
      gets: { count: gets.count, bytes: gets.bytes, avg: gets.averageMs },
      puts: { count: puts.count, bytes: puts.bytes, avg: puts.averageMs },
    }
  })

  app.get('/-/live', options, () => ({ live: true }))

  app.get('/-/ready', options, (_request, reply) => {
    const ready = isReady() && findShortage() === undefined
    if (!ready) reply.code(503).header('Retry-After', '1')
    return reply.send({ ready })
  })

  app.get('/-/stats', options, async (request) => {
    await store.fences.saved()
    const { damagedBlobs, rolledBack, ...stats } = await store.stats()
    const { withoutNames = false } = request.getDecorator<Permit>('permit')
    const damaged = withoutNames ? { count: damagedBlobs.count } : damagedBlobs
    // Daemons poll every few seconds, and a large disk has thousands of volumes.
    const isShort = request.headers['prefer'] === 'return=minimal'
    return {
      ...stats,
      volumes: isShort ? stats.volumes.filter(({ sealed }) => sealed) : stats.volumes,
      damagedBlobs: damaged,
      rolledBack: withoutNames ? { count: rolledBack?.count } : rolledBack,
      recovery: isShort ? undefined : store.recovery,
      ready: isReady(),
      ...(await store.diskIdentity()),
      clockMs: Date.now(),
      diskLoad: store.disk.report(),
      fences: store.fences.report(),
      passedMs: store.clock.passedMs,
      needsClusterTime: store.clock.needsConfirmation,
      retention: store.retention.stats,
      openTo: context.openTo,
      protocol: protocolNumber,
      packageVersion: version,
    }
  })

  app.get<{ Querystring: { challenge?: unknown } }>(identityTarget, ({ query: { challenge } }, reply) => {
    if (typeof challenge === 'string' && challengePattern.test(challenge)) return access.identity(challenge)
    return sendCode(reply, 'BAD_REQUEST', `${identityTarget} needs a challenge of 32 hex digits`)
  })

  app.get('/-/metrics', options, async (_request, reply) => {
    const { contentType, text } = await metrics.render()
    return reply.header('Content-Type', contentType).send(text)
  })
}
