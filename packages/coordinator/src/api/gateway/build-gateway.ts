// Assembles the gateway's routes from fastify plugins, one file each. It never listens.
// fastify's router sees only the name of the handler, never a key.
import { endUnread, makeApp } from '@backpack/http-server'
import { ClusterError } from '@backpack/protocol'
import type { FastifyInstance, FastifyPluginCallback, FastifyReply, FastifyRequest } from 'fastify'
import { registerAccess } from './authorize.js'
import { bulkDelete } from './handlers/bulk-delete.js'
import { deleteBlob } from './handlers/delete.js'
import type { GatewayContext } from './gateway-context.js'
import { handlerOf } from './gateway-request.js'
import type { HandlerName } from './handler-names.js'
import { getBlob } from './handlers/get.js'
import { lookup } from './handlers/lookup.js'
import { nobucketUpload } from './handlers/nobucket-upload.js'
import { ping } from './handlers/ping.js'
import { preflightResponse } from './preflight.js'
import { proxyStat } from './handlers/proxy-stat.js'
import { redirect } from './handlers/redirect.js'
import { refuse } from './refuse.js'
import { stat } from './handlers/stat.js'
import { staticFiles } from './handlers/static-files.js'
import { updateLocalConfig } from './handlers/update-local-config.js'
import { upload } from './handlers/upload.js'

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

export async function buildGateway(context: GatewayContext): Promise<FastifyInstance> {
  const app = makeApp({
    rewriteUrl: ({ url = '/' }) => routeOf(url),
    frameworkErrors: (error, request, reply) => {
      void refuse(context, { request, reply }, error)
    },
    unreadMethods: ['POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS', 'QUERY'],
  })
  app.setErrorHandler((error, request, reply) => refuse(context, { request, reply }, error))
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
  return refuse(context, { request, reply }, error)
}
