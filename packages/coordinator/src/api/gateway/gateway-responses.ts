// A gateway refuses a request with a status and one line of text/plain, as Backrunner did.
import {
  ClusterError,
  type ClusterErrorCode,
  codeOf,
  detailOf,
  type ErrorResponse,
  errorResponseOf,
  missingCacheControl,
} from '@backpack/protocol'
import { endUnread } from '@backpack/http-server'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { logFailure } from '@backpack/system'
import { noteThrown } from '../common/count-traffic.js'
import { kindOfMethod } from '../../core/index.js'
import type { GatewayContext } from './gateway-context.js'

/** Backrunner's statuses that differ from those of the 2013 API. */
const gatewayStatus: Readonly<Partial<Record<ClusterErrorCode, number>>> = {
  NO_NODE_TOOK_IT: 503,
}

const badRequest = { status: 400, code: 'REQUEST_INVALID', error: 'This is no request that is taken here' }

export const plainText = 'text/plain; charset=utf-8'

/** Errors of fastify itself have a status, but no code of ours. */
function isClientError(thrown: unknown): boolean {
  const { statusCode } = (thrown ?? {}) as { statusCode?: unknown }
  return typeof statusCode === 'number' && statusCode >= 400 && statusCode < 500
}

/** If an error has `details.headers`, they are added to the response. */
export function gatewayErrorResponseOf(thrown: unknown): ErrorResponse {
  const response = errorResponseOf(thrown)
  const code = codeOf(thrown)
  if (code === undefined) return isClientError(thrown) ? { ...response, ...badRequest } : response
  const status = gatewayStatus[code] ?? response.status
  const own = detailOf(thrown, 'headers') as Readonly<Record<string, string>> | undefined
  const retry = status === 503 && code !== 'NOT_CONFIGURED' ? { 'Retry-After': '1' } : {}
  return { ...response, status, headers: { ...retry, ...response.headers, ...own } }
}

export function blobMissing(): ClusterError {
  return new ClusterError('BLOB_MISSING', 'There is no blob of this key')
}

/**
 * Responds to a request with the error that was thrown, and records it for /proxy_stat. Sends one line of text. With `fields` it
 * sends JSON: the error, its code and these fields.
 */
export function sendError(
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
  if (status >= 500) core.served.outcomes.noteError(kindOfMethod(method), thrown)
  if (status >= 500) logFailure(core.log, thrown, { method, status }, 'request failed')
  noteThrown(reply.raw, thrown)
  endUnread(raw, reply.raw)
  reply.code(status).headers(headers)
  if (status === 404 && !reply.raw.hasHeader('cache-control'))
    reply.header('Cache-Control', missingCacheControl)
  if (fields !== undefined) return reply.send({ error, code, ...fields })
  return reply.type(plainText).send(`${error}\n`)
}
