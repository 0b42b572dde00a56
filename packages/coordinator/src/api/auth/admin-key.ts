// Decides whether a request for metrics or status comes from an administrator. The peer's address never counts: behind a proxy,
// every request comes from this machine.
import { aclFlags, type ShardAccess } from '@backpack/cluster-model'
import { plainRights } from './plain-access.js'
import { codeOf, uncached } from '@backpack/protocol'
import { hash, timingSafeEqual } from 'node:crypto'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { sendCode } from '../common/responses.js'
import { readClaim, SignatureV4 } from './sigv4.js'
import { isAdmin } from './bucket-rights.js'
import { headersOf } from '../common/serve-http.js'
import { ApiError } from '../common/api-error.js'
import { bucketOfHost, type HostRules, parseTarget } from '../common/target.js'

/** Supervisors call these without credentials, and under any host name. */
export function isHealthCheck(target: string): boolean {
  return /^\/-\/(?:live|ready)(?:\?|$)/.test(target)
}

/** Accepts HTTP Basic, AWS Signature Version 4 and the signature of the plain API. False if there is no admin list. */
export function hasAdminKey(core: HostRules, request: IncomingMessage): boolean {
  const { adminAccess } = core.snapshot()
  if (typeof adminAccess === 'string') return false
  const basic = /^basic +(\S+)$/i.exec(request.headers.authorization ?? '')?.[1]
  if (basic !== undefined) return !isSentForOtherOrigin(request) && isAdminPassword(adminAccess, basic)
  try {
    return plainRights(request)('admin', adminAccess) || hasAdminSigV4(core, request)
  } catch (error) {
    // The signature or the target is malformed.
    if (error instanceof ApiError || codeOf(error) !== undefined) return false
    throw error
  }
}

/** Responds with 401 and returns false unless the request has an admin key. Keeps either response out of caches. */
export function requireAdminKey(core: HostRules, response: ServerResponse): boolean {
  response.setHeader('Cache-Control', uncached)
  if (hasAdminKey(core, response.req)) return true
  response.setHeader('WWW-Authenticate', 'Basic realm="Backpack", charset="UTF-8"')
  sendCode(
    response,
    'KEY_REQUIRED',
    'This route requires an admin key. Send its access key and secret key as user and password, or sign the request with it. A proxy must preserve Authorization, and for a signature also Host and the path',
  )
  return false
}

/**
 * A browser adds cached credentials to the requests of any page. An uploaded page is sandboxed, so its origin is another one, too.
 * Following a link is harmless, because the page cannot read the response.
 */
function isSentForOtherOrigin({ method, headers }: IncomingMessage): boolean {
  const { 'sec-fetch-site': site = 'none', 'sec-fetch-dest': destination } = headers
  return site !== 'none' && site !== 'same-origin' && !(method === 'GET' && destination === 'document')
}

/** An access key may contain colons, so every user of the list is compared. Then the time does not reveal who is listed, either. */
function isAdminPassword({ users }: Exclude<ShardAccess, string>, encoded: string): boolean {
  const given = hash('sha256', Buffer.from(encoded, 'base64'), 'buffer')
  const matches = [...users.values()].filter(({ user, token }) =>
    timingSafeEqual(given, hash('sha256', `${user}:${token.reveal()}`, 'buffer')),
  )
  // The token of `*` is usually a placeholder.
  return matches.some(({ user, flags }) => user !== '*' && (flags & aclFlags.admin) !== 0)
}

function hasAdminSigV4(core: HostRules, request: IncomingMessage): boolean {
  const headers = headersOf(request)
  // Such a signature was made for an object of that bucket.
  if (bucketOfHost(core, headers.get('host')) !== undefined) return false
  const target = parseTarget(request.url ?? '')
  const claim = readClaim(headers, target, Date.now())
  const sent = { method: request.method ?? '', headers }
  return claim !== undefined && isAdmin(core.snapshot(), new SignatureV4(claim, sent, target))
}
