// Handles the OPTIONS request that a browser sends, without credentials, before a page of another origin may upload or sign
// by header (Fetch standard, CORS-preflight request). If the configured headers allow other origins, everybody gets a
// response. It reveals nothing beyond the configuration and the API. Pure functions.
import type { IncomingHttpHeaders } from 'node:http'
import type { GatewayConfig } from './config/gateway-config.js'

export interface PreflightRequest {
  readonly method?: string | undefined
  readonly headers: IncomingHttpHeaders
}

const originHeader = 'access-control-allow-origin'

/**
 * The headers of the 204. If a header is also configured, the configured one is sent. Undefined if this is not a preflight
 * request or no Access-Control-Allow-Origin is configured.
 */
export function preflightResponse(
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
