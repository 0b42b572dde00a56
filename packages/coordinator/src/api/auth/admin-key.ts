// Decides whether a request for metrics or status comes from an administrator. The peer's address never counts: behind a proxy,
// every request comes from this machine.
import { type AclEntry, aclFlags, hasKeyExpired, type ShardAccess } from '@backpack/cluster-model'
import { asSignature } from './client-actor.js'
import { plainCredentials, plainRights } from './plain-access.js'
import { codeOf, uncached } from '@backpack/protocol'
import { hash, timingSafeEqual } from 'node:crypto'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { noteVerdict } from '../../core/index.js'
import { sendCode } from '../common/responses.js'
import { readClaim, SignatureV4 } from './sigv4.js'
import type { Signature } from './signature.js'
import { isAdmin } from './bucket-rights.js'
import { limitedKeyOf } from './key-limits.js'
import { headersOf } from '../common/serve-http.js'
import { ApiError } from '../common/api-error.js'
import { bucketOfHost, type HostRules, parseTarget } from '../common/target.js'

/** Supervisors call these without credentials, and under any host name. */
export function isHealthCheck(target: string): boolean {
  return /^\/-\/(?:live|ready)(?:\?|$)/.test(target)
}

/**
 * Accepts HTTP Basic, AWS Signature Version 4 and the signature of the plain API. False if there is no admin list. A key for metrics counts in a
 * request for metrics.
 */
export function hasAdminKey(core: HostRules, request: IncomingMessage): boolean {
  const { adminAccess } = core.snapshot()
  if (hasMetricsKey(core, request)) return true
  if (typeof adminAccess === 'string') return false
  const basic = basicOf(request)
  if (basic !== undefined) return !isSentForOtherOrigin(request) && isAdminPassword(adminAccess, basic)
  try {
    return plainRights(request)('admin', adminAccess) || hasAdminSigV4(core, request)
  } catch (error) {
    // The signature or the target is malformed.
    if (error instanceof ApiError || codeOf(error) !== undefined) return false
    throw error
  }
}

function hasMetricsKey(core: HostRules, request: IncomingMessage): boolean {
  const { metricsKeys: limitedKeys } = core.snapshot()
  if (limitedKeys === undefined || !/^\/-\/metrics(?:\?|$)/.test(request.url ?? '')) return false
  if (isSentForOtherOrigin(request) || bucketOfHost(core, request.headers.host) !== undefined) return false
  const keys = signaturesOf(request).flatMap((signature) => limitedKeyOf({ limitedKeys }, signature) ?? [])
  return keys.some((key) => !hasKeyExpired(key, Date.now()))
}

/** For the request log: the credentials that hasAdminKey() accepts, whoever they belong to. Malformed ones are left out. */
export function signaturesOf(request: IncomingMessage): (Signature | undefined)[] {
  if (request.headers.authorization === undefined) return []
  const basic = basicOf(request)
  if (basic !== undefined) {
    const [user = ''] = Buffer.from(basic, 'base64').toString().split(':', 1)
    return [
      {
        claim: { user, isLink: false, payloadHash: '' },
        isMadeWith: (token) => isPassword(basic, { user, token }),
      },
    ]
  }
  return [() => asSignature(plainCredentials(request)), () => sigV4Of(request)].map((read) => {
    try {
      return read()
    } catch {
      return undefined
    }
  })
}

/** Responds with 401 and returns false unless the request has an admin key. Keeps either response out of caches. */
export function requireAdminKey(core: HostRules, response: ServerResponse): boolean {
  response.setHeader('Cache-Control', uncached)
  if (hasAdminKey(core, response.req)) return true
  response.setHeader('WWW-Authenticate', 'Basic realm="Backpack", charset="UTF-8"')
  sendCode(
    response,
    'KEY_REQUIRED',
    'This route requires an admin key, or for /-/metrics a key from `backpack key create --metrics`. Send its access key and secret key as user and password, or sign the request with it. A proxy must preserve Authorization, and for a signature also Host and the path',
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
  const matches = [...users.values()].filter((entry) => isPassword(encoded, entry))
  // The token of `*` is usually a placeholder.
  return matches.some(({ user, flags }) => user !== '*' && (flags & aclFlags.admin) !== 0)
}

function basicOf({ headers }: IncomingMessage): string | undefined {
  return /^basic +(\S+)$/i.exec(headers.authorization ?? '')?.[1]
}

function isPassword(encoded: string, { user, token }: Pick<AclEntry, 'user' | 'token'>): boolean {
  const given = hash('sha256', Buffer.from(encoded, 'base64'), 'buffer')
  return noteVerdict(token, timingSafeEqual(given, hash('sha256', `${user}:${token.reveal()}`, 'buffer')))
}

function hasAdminSigV4(core: HostRules, request: IncomingMessage): boolean {
  // Such a signature was made for an object of that bucket.
  if (bucketOfHost(core, headersOf(request).get('host')) !== undefined) return false
  const signature = sigV4Of(request)
  return signature !== undefined && isAdmin(core.snapshot(), signature)
}

function sigV4Of(request: IncomingMessage): Signature | undefined {
  const headers = headersOf(request)
  const target = parseTarget(request.url ?? '')
  const claim = readClaim(headers, target, Date.now())
  return claim && new SignatureV4(claim, { method: request.method ?? '', headers }, target)
}
