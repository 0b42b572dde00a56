// Assembles the HTTP server, but does not open its port. Plain node:http serves blobs, because there the CPU time per
// request matters. fastify serves everything below /-/, so its router never sees names.
import { makeApp, makeServer, type RequestHandler, RequestRules } from '@backpack/http-server'
import type { FastifyInstance } from 'fastify'
import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import { checkPlainAccess, withoutSignature } from '@backpack/gateway'
import { addressOfTarget, refusalOf, refuseConditions, versionHeader } from '@backpack/protocol'
import { handleDelete } from '../delete/handle-delete.js'
import { sendCode, sendThrown } from './answers.js'
import { type AppParts, registerOwnRoutes } from './own-routes.js'
import { serveBlob } from './serve-blob.js'
import { servePut } from './serve-put.js'
import { serveUndelete, undeleteTarget } from './serve-undelete.js'

export function buildApp(parts: AppParts, rules = new RequestRules(parts.limits)): FastifyInstance<Server> {
  const { limits, log } = parts
  const app = makeApp({
    serverFactory: (handler) => makeServer(frontOf(parts, rules, handler), limits),
    exposeHeadRoutes: true,
  })
  rules.watch(app.server)
  app.setErrorHandler((error: Error & { statusCode?: number }, request, reply) => {
    const own = refusalOf(error)
    // Errors of fastify itself, such as for an invalid JSON body, have a status but no code of ours.
    const { status, code, headers } =
      own.code === 'INTERNAL' && (error.statusCode ?? 500) < 500
        ? { status: error.statusCode as number, code: 'BAD_REQUEST', headers: {} }
        : own
    if (status >= 500)
      log.error(
        { err: error, method: request.method, target: withoutSignature(request.url ?? '') },
        'request failed',
      )
    return reply
      .code(status)
      .headers(headers)
      .send({ error: status < 500 ? error.message : own.error, code })
  })
  app.setNotFoundHandler((_request, reply) => {
    return reply.code(404).send({ error: 'There is nothing at this reserved target', code: 'NOT_FOUND' })
  })
  registerOwnRoutes(app, parts)
  return app
}

/** The coordinator answers these targets itself. */
function isReservedTarget(target: string): boolean {
  return target === '/stats' || target.startsWith('/-/') || target.startsWith('/stats?')
}

function frontOf(parts: AppParts, rules: RequestRules, fastifyHandler: RequestHandler): RequestHandler {
  const { served, log, draining } = parts
  return (request, response) => {
    if (draining()) response.setHeader('Connection', 'close')
    rules.admit(request, response, () => {
      const { url = '' } = request
      if (isReservedTarget(url) && !url.startsWith(undeleteTarget)) {
        response.once('close', () => served.answers.add(request.method ?? '', response.statusCode))
        fastifyHandler(request, response)
        return
      }
      serve(parts, request, response)
        .catch((error: unknown) => sendThrown(response, error, log))
        .finally(() => served.countPhotoAnswer(request.method ?? '', response.statusCode))
        // Reached only if answering itself fails.
        .catch(() => response.destroy())
    })
  }
}

async function serve(parts: AppParts, request: IncomingMessage, response: ServerResponse): Promise<void> {
  if (request.url?.startsWith(undeleteTarget) === true) return serveUndelete(parts, request, response)
  switch (request.method) {
    case 'PUT':
      return servePut(parts, request, response)
    case 'GET':
    case 'HEAD':
      return serveBlob(parts, request, response)
    case 'DELETE':
      return serveDelete(parts, request, response)
    default:
      response.setHeader('Allow', 'GET, HEAD, PUT, DELETE')
      sendCode(response, 'METHOD_NOT_ALLOWED', 'This method is not served')
  }
}

async function serveDelete(
  parts: AppParts,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  refuseConditions(request.headers)
  const address = addressOfTarget(request.url ?? '')
  const access = parts.watch.snapshot.shards.get(address.shardId)?.access ?? 'open'
  checkPlainAccess(access, request, 'write')
  const receipt = await handleDelete(parts, address)
  if (receipt.outcome === 'missing') {
    sendCode(response, 'NOT_FOUND', 'There is no blob of this name')
    return
  }
  response.writeHead(204, { [versionHeader]: receipt.version })
  response.end()
}
