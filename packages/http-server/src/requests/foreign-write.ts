// Detects a write that a browser sends for a page of another site. A visitor of that page would unknowingly modify data here, using
// the browser's position in the network. Pure.
import type { IncomingMessage } from 'node:http'

const allowedOriginHeader = 'access-control-allow-origin'

/**
 * Whether the request is a write by a page of another origin. `responseHeaders` are the headers of every response: an origin that they
 * allow to read responses may also write. Clients other than browsers send none of the headers checked here, so they are never
 * foreign.
 */
export function isForeignWrite(
  { method, headers }: Pick<IncomingMessage, 'method' | 'headers'>,
  responseHeaders: readonly (readonly [string, string])[],
): boolean {
  if (method === 'GET' || method === 'HEAD' || method === 'OPTIONS') return false
  const { origin, host, 'sec-fetch-site': site } = headers
  // The browser itself compares the origins, also when a proxy has changed the Host. `same-site` is not enough: every port
  // of a machine is of the same site, and so is every subdomain, whoever owns it. `none` is the user, not a page.
  const isOwn =
    site === undefined
      ? origin === undefined || isOriginOf(origin, host)
      : site === 'same-origin' || site === 'none'
  return !isOwn && !isAllowed(origin, responseHeaders)
}

/** Browsers send Sec-Fetch-Site only over HTTPS and to this machine. The Host has no scheme, so that of the origin is taken. */
function isOriginOf(origin: string, host = ''): boolean {
  const scheme = /^https?:\/\//.exec(origin)?.[0]
  if (scheme === undefined || !URL.canParse(origin) || !URL.canParse(scheme + host)) return false
  return new URL(origin).host === new URL(scheme + host).host
}

function isAllowed(
  origin: string | undefined,
  responseHeaders: readonly (readonly [string, string])[],
): boolean {
  return responseHeaders.some(
    ([name, value]) => name.toLowerCase() === allowedOriginHeader && (value === '*' || value === origin),
  )
}
