// Applies the CORS rules of a bucket: to a preflight, to the headers of an answer, and to changes by pages of other sites. Pure.
import type { CorsRule } from '@backpack/cluster-model'
import { isForeignWrite } from '@backpack/http-server'
import type { ResponseHeaders, RequestHeaders, S3Response, S3Request } from '../wire/messages.js'
import { S3Error } from '../wire/s3-error.js'

type Asking = Pick<S3Request, 'method' | 'headers'>

/** Throws BadRequest or AccessForbidden. addCorsHeaders() adds the rest. */
export function preflightResponse(rules: readonly CorsRule[], headers: RequestHeaders): S3Response {
  const method = headers.get('access-control-request-method')
  if (!headers.has('origin') || method === undefined)
    throw new S3Error('BadRequest', 'A preflight needs Origin and Access-Control-Request-Method')
  if (ruleFor(rules, method, headers) === undefined)
    throw new S3Error('AccessForbidden', 'No CORS rule of the bucket allows this origin, method and headers')
  const asked = askedHeaders(headers).join(', ')
  return { status: 200, headers: asked === '' ? {} : { 'Access-Control-Allow-Headers': asked } }
}

export function addCorsHeaders(
  answer: ResponseHeaders,
  rules: readonly CorsRule[],
  { method, headers }: Asking,
): void {
  if (rules.length === 0) return
  // Also without an Origin. Otherwise a browser gives a script the answer that it has kept for an <img>.
  const varies = 'Origin, Access-Control-Request-Headers, Access-Control-Request-Method'
  answer['Vary'] = answer['Vary'] === undefined ? varies : `${answer['Vary']}, ${varies}`
  const rule = ruleFor(rules, headers.get('access-control-request-method') ?? method, headers)
  if (rule === undefined) return
  const isForAll = rule.origins.includes('*')
  answer['Access-Control-Allow-Origin'] = isForAll ? '*' : (headers.get('origin') ?? '')
  if (!isForAll) answer['Access-Control-Allow-Credentials'] = 'true'
  answer['Access-Control-Allow-Methods'] = rule.methods.join(', ')
  // No upload in parts works without the ETag, and people forget it.
  const hasEtag = rule.exposeHeaders.some((name) => name.toLowerCase() === 'etag')
  answer['Access-Control-Expose-Headers'] = [...rule.exposeHeaders, ...(hasEtag ? [] : ['ETag'])].join(', ')
  if (rule.maxAgeSeconds !== undefined) answer['Access-Control-Max-Age'] = String(rule.maxAgeSeconds)
}

/** Throws AccessForbidden if a page of another site sends this change, and no rule allows it the `needed` method. */
export function refuseForeignPage(
  rules: readonly CorsRule[],
  { method, headers }: Asking,
  needed = method,
): void {
  const said = {
    origin: headers.get('origin'),
    host: headers.get('host'),
    'sec-fetch-site': headers.get('sec-fetch-site'),
  }
  if (!isForeignWrite({ method, headers: said }, []) || ruleFor(rules, needed, headers) !== undefined) return
  throw new S3Error(
    'AccessForbidden',
    `No CORS rule of the bucket allows ${needed} for a page of this origin`,
  )
}

/** The first one that fits. */
function ruleFor(rules: readonly CorsRule[], method: string, headers: RequestHeaders): CorsRule | undefined {
  const origin = headers.get('origin')
  if (origin === undefined) return undefined
  const asked = askedHeaders(headers)
  return rules.find(
    (rule) =>
      rule.methods.includes(method) &&
      rule.origins.some((pattern) => matches(pattern, origin)) &&
      asked.every((name) => rule.headers.some((pattern) => matches(pattern.toLowerCase(), name))),
  )
}

function askedHeaders(headers: RequestHeaders): string[] {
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
