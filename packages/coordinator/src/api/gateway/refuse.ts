// Responds to a request with the error that was thrown, and records it for /proxy_stat.
import { endUnread } from '@backpack/http-server'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { missingCacheControl } from '@backpack/protocol'
import { logFailure } from '@backpack/system'
import { gatewayErrorResponseOf, plainText } from './gateway-responses.js'
import type { GatewayContext } from './gateway-context.js'

/** Sends one line of text. With `fields` it sends JSON: the error, its code and these fields. */
export function refuse(
  { recentErrors, clients, core }: GatewayContext,
  { request, reply }: { readonly request: FastifyRequest; readonly reply: FastifyReply },
  thrown: unknown,
  fields?: object,
): FastifyReply {
  const { raw, originalUrl } = request
  const { status, code, error, headers } = gatewayErrorResponseOf(thrown)
  const method = raw.method ?? ''
  recentErrors.add({
    method,
    remoteAddress: clients.addressOf(raw.socket),
    url: originalUrl,
    error,
    status,
  })
  if (status >= 500) logFailure(core.log, thrown, { method, status }, 'request failed')
  endUnread(raw, reply.raw)
  reply.code(status).headers(headers)
  if (status === 404 && !reply.raw.hasHeader('cache-control'))
    reply.header('Cache-Control', missingCacheControl)
  if (fields !== undefined) return reply.send({ error, code, ...fields })
  return reply.type(plainText).send(`${error}\n`)
}
