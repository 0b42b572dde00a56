// An error response has a status and {"error","code"} as JSON.
import { endUnread, faultStatuses } from '@backpack/http-server'
import type { ServerResponse } from 'node:http'
import { noteThrown } from './count-traffic.js'
import { withoutSignature } from './without-signature.js'
import { missingCacheControl, errorResponseOf } from '@backpack/protocol'
import { type DaemonLog, logFailure } from '@backpack/system'

/** The codes and statuses of the coordinator's own error responses. The errors of the cluster are not in this list. */
export const responseCatalogue = {
  ...faultStatuses,
  /** The route requires an admin key. Remedy: Send one. See docs/server/access.md#access-to-metrics-and-status. */
  KEY_REQUIRED: 401,
  /** The photo or the route does not exist. Remedy: Check the path. */
  NOT_FOUND: 404,
  /** The route does not support this method. Remedy: Use a method that the route supports. */
  METHOD_NOT_ALLOWED: 405,
  /** Backpack has a bug. The log contains the details. Remedy: Report it. */
  INTERNAL: 500,
} as const

export type ResponseCode = keyof typeof responseCatalogue

export function sendJson(
  response: ServerResponse,
  status: number,
  value: unknown,
  headers: Readonly<Record<string, string>> = {},
): void {
  // node:http sends a string in one piece with the headers.
  const body = JSON.stringify(value)
  response.writeHead(status, {
    ...headers,
    'Content-Type': 'application/json; charset=utf-8',
    'Content-Length': Buffer.byteLength(body),
  })
  response.end(response.req.method === 'HEAD' ? undefined : body)
}

export function sendCode(response: ServerResponse, code: ResponseCode, error: string): void {
  endUnread(response.req, response)
  const isCacheable = code === 'NOT_FOUND' && !response.hasHeader('cache-control')
  sendJson(
    response,
    responseCatalogue[code],
    { error, code },
    isCacheable ? { 'Cache-Control': missingCacheControl } : {},
  )
}

export function sendWrongMethod(response: ServerResponse, allowed: string): void {
  response.setHeader('Allow', allowed)
  sendCode(response, 'METHOD_NOT_ALLOWED', 'This method is not served')
}

export const blobMissing: JsonResponse = {
  status: responseCatalogue.NOT_FOUND,
  value: { error: 'There is no blob of this name', code: 'NOT_FOUND' },
  headers: { 'Cache-Control': missingCacheControl },
}

/**
 * Responds with the thrown error and adds `fields`. Logs it unless the client is to blame. If a response has already begun, closes the
 * connection instead.
 */
export function sendThrown(
  response: ServerResponse,
  thrown: unknown,
  log: DaemonLog,
  fields: object = {},
): void {
  const request = response.req
  const { method = '', url = '' } = request
  const { status, value, headers } = responseTo(thrown, { method, target: url, log, fields })
  noteThrown(response, thrown)
  if (response.headersSent) {
    response.destroy()
    return
  }
  endUnread(request, response)
  sendJson(response, status, value, headers)
}

export interface JsonResponse {
  readonly status: number
  readonly value: unknown
  readonly headers: Readonly<Record<string, string>>
}

export interface FailedRequest {
  readonly method: string
  readonly target: string
  readonly log: DaemonLog
  /** For the response. */
  readonly fields?: object
}

/** Logs the error unless the client is to blame. */
export function responseTo(thrown: unknown, { method, target, log, fields }: FailedRequest): JsonResponse {
  const { status, code, error, headers } = errorResponseOf(thrown)
  if (status >= 500) logFailure(log, thrown, { method, target: withoutSignature(target) }, 'request failed')
  return { status, value: { error, code, ...fields }, headers }
}
