// Assembles the gateway's routes from fastify plugins. It never listens.
// fastify's router sees only the name of the handler, never a key.
import { endUnread, makeApp } from '@backpack/http-server'
import { ClusterError } from '@backpack/protocol'
import type { FastifyInstance, FastifyPluginCallback, FastifyReply, FastifyRequest } from 'fastify'
import { registerAccess } from './authorize.js'
import { bulkDelete, deleteBlob } from './handlers/delete.js'
import type { GatewayContext } from './gateway-context.js'
import { handlerOf, type HandlerName } from './gateway-request.js'
import { getBlob } from './handlers/get.js'
import { lookup } from './handlers/lookup.js'
import { nobucketUpload, upload } from './handlers/upload.js'
import { ping, proxyStat, stat } from './handlers/stat.js'
import { redirect } from './handlers/redirect.js'
import { sendError } from './gateway-responses.js'
import { staticFiles } from './handlers/static-files.js'
import { updateLocalConfig } from './handlers/update-local-config.js'
import type { IncomingHttpHeaders } from 'node:http'
import type { GatewayConfig } from './config/gateway-config.js'

/** The handlers, by the first segment of their path. */
const handlers = {
  nobucket_upload: nobucketUpload,
  upload,
  get: getBlob,
  lookup,
  redirect,
  delete: deleteBlob,
  bulk_delete: bulkDelete,
  stat,
  proxy_stat: proxyStat,
  ping,
  update_local_config: updateLocalConfig,
} as const satisfies Record<HandlerName, FastifyPluginCallback<GatewayContext>>

/** The route for all paths without a handler. No handler can have this name, because none has a slash. */
const staticRoute = '/static/'

const routes: ReadonlyMap<string, string> = new Map(Object.keys(handlers).map((name) => [name, `/${name}`]))

interface PreflightRequest {
  readonly method?: string | undefined
  readonly headers: IncomingHttpHeaders
}

const originHeader = 'access-control-allow-origin'

export async function buildGateway(context: GatewayContext): Promise<FastifyInstance> {
  const app = makeApp({
    rewriteUrl: ({ url = '/' }) => routeOf(url),
    frameworkErrors: (error, request, reply) => {
      void sendError(context, { request, reply }, error)
    },
    unreadMethods: ['POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS', 'QUERY'],
  })
  app.setErrorHandler((error, request, reply) => sendError(context, { request, reply }, error))
  app.setNotFoundHandler((request, reply) => handleWrongMethod(app, context, request, reply))
  registerAccess(app, context)
  for (const handler of Object.values(handlers)) app.register(handler, context)
  app.register(staticFiles, context)
  await app.ready()
  return app
}

function routeOf(target: string): string {
  return (target.startsWith('/') ? routes.get(handlerOf(target)) : undefined) ?? staticRoute
}

/** Responds with 400, as Backrunner did, and not 405. Also handles a browser's preflight request. */
function handleWrongMethod(
  app: FastifyInstance,
  context: GatewayContext,
  request: FastifyRequest,
  reply: FastifyReply,
): FastifyReply {
  const url = routeOf(request.originalUrl)
  const allowedMethods = ['GET', 'HEAD', 'POST', 'PUT'].filter((method) => app.hasRoute({ method, url }))
  const preflight = preflightResponse(request.raw, { allowedMethods, config: context.config() })
  if (preflight !== undefined) {
    endUnread(request.raw, reply.raw)
    return reply.code(204).headers(preflight).send()
  }
  const headers = { Allow: allowedMethods.join(', ') }
  const error = new ClusterError('REQUEST_INVALID', `This takes ${allowedMethods.join(' and ')}`, { headers })
  return sendError(context, { request, reply }, error)
}

/**
 * Handles the OPTIONS request that a browser sends, without credentials, before a page of another origin may upload or sign by
 * header (Fetch standard, CORS-preflight request). If the configured headers allow other origins, everybody gets a response. It
 * reveals nothing beyond the configuration and the API. The headers of the 204. If a header is also configured, the configured one
 * is sent. Undefined if this is not a preflight request or no Access-Control-Allow-Origin is configured.
 */
function preflightResponse(
  { method, headers }: PreflightRequest,
  { allowedMethods, config }: { readonly allowedMethods: readonly string[]; readonly config: GatewayConfig },
): Record<string, string> | undefined {
  const { origin, 'access-control-request-method': wanted } = headers
  const configured = new Set(config.headers.map(([name]) => name.toLowerCase()))
  if (method !== 'OPTIONS' || origin === undefined || wanted === undefined || !configured.has(originHeader))
    return undefined
  const own = {
    Allow: allowedMethods.join(', '),
    'Access-Control-Allow-Methods': allowedMethods.join(', '),
    // Signed headers can have any name, so all are allowed here. The rights are checked with each request.
    'Access-Control-Allow-Headers':
      headers['access-control-request-headers'] ?? 'Authorization, Content-Type',
  }
  return Object.fromEntries(Object.entries(own).filter(([name]) => !configured.has(name.toLowerCase())))
}
