// Puts the routes of the daemon together. It does not listen.
import { type BodyReader, endUnread, type ListenerRules, makeApp } from '@backpack/http-server'
import {
  detailOf,
  modelHeader,
  retentionTarget,
  unverifiedHeader,
  variantsTarget,
  uncached,
} from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import { modelCopyTarget } from '@backpack/store-client'
import type { FastifyError, FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { Server } from 'node:http'
import { StoreError } from '../errors.js'
import { formatVersion } from '../engine/volume/blob-version.js'
import type { Store } from '../store.js'
import { describeOtherProtocol, identityTarget } from '@backpack/protocol'
import { otherProtocolOf } from './request-protocol.js'
import { admitRequest, kindOfRequest, rejectionOf } from './admit-request.js'
import { responseCatalogue, errorJson, errorResponseOf, sendCode, loggedOnce } from './response-codes.js'
import { registerBatchRoute } from './routes/batch-route.js'
import { blobRoute, registerBlobRoutes, versionHeader } from './routes/blob-routes.js'
import { isAboutBlobs, isReservedTarget, undeleteTarget } from './blob-target.js'
import { compactTarget } from '@backpack/store-client'
import { registerCompactRoute } from './routes/compact-route.js'
import { registerDigestRoutes } from './routes/digest-routes.js'
import { CallRequest } from './direct/call-streams.js'
import type { HttpLimits } from './http-limits.js'
import { registerHistoryRoutes } from './routes/history-routes.js'
import { registerLeaseRoutes } from './routes/lease-routes.js'
import { registerLineageRoutes } from './routes/lineage-routes.js'
import { registerLossRoutes } from './routes/loss-routes.js'
import type { DaemonMetrics } from './metrics.js'
import { registerModelRoutes } from './routes/model-routes.js'
import { registerScanRoutes } from './routes/scan-routes.js'
import { registerNamesRoute } from './routes/names-route.js'
import { registerOwnRoutes } from './routes/own-routes.js'
import { registerRetentionRoute } from './routes/retention-route.js'
import { fenceIn } from './request-fence.js'
import type { RequestLog } from './request-log.js'
import type { Permit, RequestAccess } from './auth/request-access.js'
import { registerVariantRoutes, variantsRoute } from './routes/variant-routes.js'
import { registerTrashRoutes } from './routes/trash-routes.js'
import { registerUndeleteRoute, undeleteRoute } from './routes/undelete-route.js'

export interface AppContext {
  readonly store: Store
  readonly log: DaemonLog
  readonly logRequest: RequestLog | undefined
  readonly limits: HttpLimits
  readonly metrics: DaemonMetrics
  readonly bodies: BodyReader
  readonly access: RequestAccess
  /** Who can use the store without a signature. Undefined with a cluster secret. */
  readonly openTo?: 'machine' | 'network' | undefined
  readonly draining: () => boolean
  /** Aborts when the daemon begins to drain. */
  readonly drainSignal: AbortSignal
  readonly describeMachine?: ((query: Readonly<Record<string, unknown>>) => Promise<object>) | undefined
}

export const storeRules: Partial<ListenerRules> = {
  ignoresBody: (method, target) =>
    method === 'POST' &&
    !isAboutBlobs(target) &&
    !target.startsWith(compactTarget) &&
    target !== retentionTarget &&
    target !== modelCopyTarget,
  // A store does not know the coordinators.
  s3Endpoint: () => undefined,
}

export function buildApp(context: AppContext): FastifyInstance<Server> {
  const { log, access, store } = context
  const app = makeApp({
    rewriteUrl: ({ url = '/' }) => routeOf(url),
    frameworkErrors: (error, request, reply) => handleError(error, request, reply, log),
    unreadMethods: ['PUT', 'POST', 'PATCH', 'DELETE', 'OPTIONS'],
  })
  app.setErrorHandler((error: FastifyError, request, reply) => handleError(error, request, reply, log))
  app.setNotFoundHandler((request, reply) => handleUnknown(request, reply))
  app.decorateRequest('permit')
  app.addHook('onRequest', (request, reply, done) => {
    const { method, originalUrl: target, raw } = request
    const protocol = otherProtocolOf((name) => raw.headers[name])
    // From these two responses, the sender learns the number of this store.
    if (protocol !== undefined && target !== '/-/stats' && !target.startsWith(identityTarget))
      return void sendCode(
        reply,
        'PROTOCOL_MISMATCH',
        `The store refuses this request. ${describeOtherProtocol('Its sender', protocol)}`,
      )
    const direct = raw instanceof CallRequest ? raw.direct : undefined
    const permit = access.permit({ method, target, headers: raw.headers, rawHeaders: raw.rawHeaders, direct })
    request.setDecorator<Permit>('permit', permit)
    if (permit.personal === true) reply.header('Cache-Control', uncached)
    admitToRoutes(store, request, permit, done)
  })
  registerOwnRoutes(app, context)
  const { describeMachine } = context
  if (describeMachine !== undefined)
    app.get<{ Querystring: Record<string, unknown> }>('/-/machine', ({ query }) => describeMachine(query))
  registerDigestRoutes(app, context)
  registerNamesRoute(app, context)
  registerScanRoutes(app, context)
  registerLeaseRoutes(app, context)
  registerLineageRoutes(app, context)
  registerLossRoutes(app, context)
  registerModelRoutes(app, context)
  registerRetentionRoute(app, context)
  registerCompactRoute(app, context)
  registerTrashRoutes(app, context)
  registerUndeleteRoute(app, context)
  registerHistoryRoutes(app, context)
  registerVariantRoutes(app, context)
  registerBatchRoute(app, context)
  registerBlobRoutes(app, context)
  return app
}

/** Calls `done` when the request may go to its route, or with the reason why it may not. Throws FENCE_INVALID. */
function admitToRoutes(
  store: Store,
  request: FastifyRequest,
  permit: Permit,
  done: (rejection?: Error) => void,
): void {
  const { method, originalUrl: target, headers } = request
  const kind = kindOfRequest(method, target)
  const fence = fenceIn(headers)
  // The statistics need no signature, but only a signed request may raise the configuration version.
  const isUntrusted = kind === 'statistics' && permit.withoutNames === true
  const admission = admitRequest(
    store,
    kind,
    isUntrusted ? undefined : fence,
    headers[unverifiedHeader] !== undefined,
  )
  if (admission === 'wait')
    void store.lineage.verdictAwaited?.then(() => admitToRoutes(store, request, permit, done))
  else done(rejectionOf(store, admission))
}

/** The router never sees the name of a blob. */
function routeOf(target: string): string {
  if (target.startsWith(undeleteTarget)) return undeleteRoute
  if (target.startsWith(variantsTarget)) return variantsRoute
  return isReservedTarget(target) ? target : blobRoute
}

function handleError(
  thrown: FastifyError,
  request: FastifyRequest,
  reply: FastifyReply,
  log: DaemonLog,
): void {
  const { status, code, error, retryAfterSeconds, version } = errorResponseOf(
    thrown,
    () => thrown.statusCode ?? responseCatalogue.INTERNAL,
  )
  if (status >= 500 && !loggedOnce.has(code))
    log.error({ err: thrown, method: request.method, target: request.originalUrl }, 'request failed')
  if (retryAfterSeconds !== undefined) reply.header('Retry-After', String(retryAfterSeconds))
  if (version !== undefined) reply.header(versionHeader, formatVersion(version))
  if (code === 'MODEL_OUTDATED') reply.header(modelHeader, String(detailOf(thrown, 'model')))
  if (status === 403 || code === 'MODEL_OUTDATED') reply.header('Cache-Control', uncached)
  endUnread(request.raw, reply.raw)
  reply.code(status).send(errorJson({ error, code, version }))
}

function handleUnknown(request: FastifyRequest, reply: FastifyReply): void {
  endUnread(request.raw, reply.raw)
  if (!isReservedTarget(request.originalUrl)) {
    reply.header('Allow', 'GET, HEAD, PUT, DELETE')
    sendCode(reply, 'METHOD_NOT_ALLOWED', 'This method is not served')
  } else if (request.method === 'GET' || request.method === 'HEAD') {
    sendCode(reply, 'NOT_FOUND', 'There is no route at this reserved path')
  } else {
    reply.send(new StoreError('NAME_RESERVED', 'This name is reserved'))
  }
}
