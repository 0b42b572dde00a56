// Checks redirects from the gateway: a link to a name, or the headers that Backrunner used. Both are signed with the redirect
// token and are valid at one store, for a limited time. A HEAD is signed like a GET. The functions are pure: the caller gives the
// time.
import { derivedKey, isSignatureOf, type Secret, signedText } from '@backpack/protocol'
import { decodeTarget } from '../blob-target.js'

/** Every link ends like this, and no other target does. If the name in a link has a `?`, daemons always escape it. */
const linkEnd = /\?expires=(\d{1,12})&signature=([0-9a-f]{128})$/
const bareSignature = /^[0-9a-f]{128}$/
const seconds = /^\d{1,12}$/

export interface RedirectLink {
  /** The target without the query of the link. */
  readonly target: string
  /** When the link expires, in seconds since 1970. This is the text as it was sent. */
  readonly expires: string
  readonly signature: string
}

/** Returns undefined if the target is not a link. */
export function parseLink(target: string): RedirectLink | undefined {
  const found = linkEnd.exec(target)
  const [, expires, signature] = found ?? []
  if (found === null || expires === undefined || signature === undefined) return undefined
  return { target: target.slice(0, found.index), expires, signature }
}

export type LinkState = 'good' | 'wrong' | 'expired'

/**
 * The keys that a signature may be made with. A gateway that does not know the store's UUID signs with the token itself.
 */
export function linkKeys(token: Secret, storeUuid: string | undefined): readonly Secret[] {
  const own = storeUuid === undefined ? [] : token.all.map((each) => derivedKey(each, 'link', storeUuid))
  return [...own, ...token.all]
}

/** Returns 'expired' only if the signature is right. Throws NAME_INVALID and NAME_TOO_LONG, like decodeTarget(). */
export function checkLink(
  keys: readonly Secret[],
  { target, expires, signature }: RedirectLink,
  nowMs: number,
): LinkState {
  const path = `/${decodeTarget(target)}`
  const text = signedText({ method: 'GET', path, query: [['expires', expires]] })
  if (!keys.some((key) => isSignatureOf(key, text, signature))) return 'wrong'
  return nowMs > Number(expires) * 1000 ? 'expired' : 'good'
}

export interface SignedHeaders {
  readonly target: string
  /** Names and values, in the order in which they came. */
  readonly headers: readonly (readonly [string, string])[]
}

/**
 * Checks the headers that Backrunner used: an Authorization header that is only a signature, over the path and every X-Ell-
 * header. It is valid until X-Ell-Signtime + X-Ell-Signature-Timeout (both in seconds). Returns undefined if the request does not
 * have these headers. Throws the errors of checkLink().
 */
export function checkRedirectHeaders(
  keys: readonly Secret[],
  { target, headers }: SignedHeaders,
  nowMs: number,
): LinkState | undefined {
  const valueOf = (wanted: string) => headers.find(([name]) => name.toLowerCase() === wanted)?.[1] ?? ''
  const signature = valueOf('authorization')
  const signedAt = valueOf('x-ell-signtime')
  const timeout = valueOf('x-ell-signature-timeout')
  if (!bareSignature.test(signature) || !seconds.test(signedAt) || !seconds.test(timeout)) return undefined
  const text = signedText({ method: 'GET', path: `/${decodeTarget(target)}`, headers })
  if (!keys.some((key) => isSignatureOf(key, text, signature))) return 'wrong'
  return nowMs > (Number(signedAt) + Number(timeout)) * 1000 ? 'expired' : 'good'
}
