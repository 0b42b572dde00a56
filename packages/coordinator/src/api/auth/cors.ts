// Applies the CORS rules of a bucket: to a preflight, to the headers of a response, and to cross-site writes. Pure.
import type { CorsRule } from '@backpack/cluster-model'
import { isForeignWrite } from '@backpack/http-server'
import type { ResponseHeaders, RequestHeaders, ApiResponse, ApiRequest } from '../common/messages.js'
import { ApiError } from '../common/api-error.js'

type CorsRequest = Pick<ApiRequest, 'method' | 'headers'>

/**
 * Users forget to expose these. Multipart uploads need the ETag, and form uploads the Location. A viewer that loads a document in
 * ranges needs the other three.
 */
const alwaysExposed = ['ETag', 'Location', 'Accept-Ranges', 'Content-Range', 'Content-Encoding']

/** Throws BadRequest or AccessForbidden. addCorsHeaders() adds the rest. */
export function preflightResponse(rules: readonly CorsRule[], headers: RequestHeaders): ApiResponse {
  const method = headers.get('access-control-request-method')
  if (!headers.has('origin') || method === undefined)
    throw new ApiError('BadRequest', 'A preflight needs Origin and Access-Control-Request-Method')
  if (ruleFor(rules, method, headers) === undefined)
    throw new ApiError('AccessForbidden', 'No CORS rule of the bucket allows this origin, method and headers')
  const requested = requestedHeaders(headers).join(', ')
  return { status: 200, headers: requested === '' ? {} : { 'Access-Control-Allow-Headers': requested } }
}

export function addCorsHeaders(
  responseHeaders: ResponseHeaders,
  rules: readonly CorsRule[],
  { method, headers }: CorsRequest,
): void {
  if (rules.length === 0) return
  // Also without an Origin. Otherwise a browser gives a script the response that it has cached for an <img>.
  const varies = 'Origin, Access-Control-Request-Headers, Access-Control-Request-Method'
  responseHeaders['Vary'] =
    responseHeaders['Vary'] === undefined ? varies : `${responseHeaders['Vary']}, ${varies}`
  const rule = ruleFor(rules, headers.get('access-control-request-method') ?? method, headers)
  if (rule === undefined) return
  const isForAll = rule.origins.includes('*')
  responseHeaders['Access-Control-Allow-Origin'] = isForAll ? '*' : (headers.get('origin') ?? '')
  if (!isForAll) responseHeaders['Access-Control-Allow-Credentials'] = 'true'
  responseHeaders['Access-Control-Allow-Methods'] = rule.methods.join(', ')
  const listed = rule.exposeHeaders.map((name) => name.toLowerCase())
  responseHeaders['Access-Control-Expose-Headers'] = [
    ...rule.exposeHeaders,
    ...alwaysExposed.filter((name) => !listed.includes(name.toLowerCase())),
  ].join(', ')
  if (rule.maxAgeSeconds !== undefined) responseHeaders['Access-Control-Max-Age'] = String(rule.maxAgeSeconds)
}

/** Throws AccessForbidden if a page of another site sends this write, and no rule allows it the `needed` method. */
export function refuseForeignPage(
  rules: readonly CorsRule[],
  { method, headers }: CorsRequest,
  needed = method,
): void {
  const originHeaders = {
    origin: headers.get('origin'),
    host: headers.get('host'),
    'sec-fetch-site': headers.get('sec-fetch-site'),
  }
  if (
    !isForeignWrite({ method, headers: originHeaders }, []) ||
    ruleFor(rules, needed, headers) !== undefined
  )
    return
  // Over plain HTTP, browsers send no Sec-Fetch-Site, so Origin was compared with Host.
  const hint = headers.has('sec-fetch-site')
    ? ''
    : `. The request arrived with Host ${originHeaders.host}: if the page has the server's own address, a proxy must preserve Host`
  throw new ApiError(
    'AccessForbidden',
    `No CORS rule of the bucket allows ${needed} for a page of this origin${hint}`,
  )
}

/** The first matching rule. */
function ruleFor(rules: readonly CorsRule[], method: string, headers: RequestHeaders): CorsRule | undefined {
  const origin = headers.get('origin')
  if (origin === undefined) return undefined
  const requested = requestedHeaders(headers)
  return rules.find(
    (rule) =>
      rule.methods.includes(method) &&
      rule.origins.some((pattern) => matches(pattern, origin)) &&
      requested.every((name) => rule.headers.some((pattern) => matches(pattern.toLowerCase(), name))),
  )
}

function requestedHeaders(headers: RequestHeaders): string[] {
  return [
    ...new Set(
      headers
        .get('access-control-request-headers')
        ?.toLowerCase()
        .match(/[^, \t]+/g),
    ),
  ]
}

/** A pattern has at most one `*`. */
function matches(pattern: string, text: string): boolean {
  const star = pattern.indexOf('*')
  if (star < 0) return pattern === text
  return text.startsWith(pattern.slice(0, star)) && text.slice(star).endsWith(pattern.slice(star + 1))
}
