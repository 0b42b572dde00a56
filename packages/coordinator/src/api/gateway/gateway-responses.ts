// A gateway refuses a request with a status and one line of text/plain, as Backrunner did.
import {
  ClusterError,
  type ClusterErrorCode,
  codeOf,
  detailOf,
  type ErrorResponse,
  errorResponseOf,
} from '@backpack/protocol'

/** Backrunner's statuses that differ from those of the 2013 API. */
const gatewayStatus: Readonly<Partial<Record<ClusterErrorCode, number>>> = {
  NO_NODE_TOOK_IT: 503,
}

const badRequest = { status: 400, code: 'REQUEST_INVALID', error: 'This is no request that is taken here' }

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

export const plainText = 'text/plain; charset=utf-8'

export function blobMissing(): ClusterError {
  return new ClusterError('BLOB_MISSING', 'There is no blob of this key')
}
