// Decides whether a request may read, write or administer, by the ACL of a shard or of the administrators. The rules are
// Backrunner's; docs/reference/gateway-api.md lists them. Pure, except for the default time.
import { type AclEntry, aclFlags, type ShardAccess } from '@backpack/cluster-model'
import { isSignatureOf, Secret, signedText } from '@backpack/protocol'
import { randomBytes } from 'node:crypto'
import { accessDenied } from '../../core/index.js'

/** The user of a request that names none. */
export const anybody = '*'

export type Right = 'read' | 'write' | 'admin'

/** The identity that a request claims, and what its signature covers. */
export interface Credentials {
  /** The user that the request names. `*` if it names none, or not in a valid form. */
  readonly user: string
  /** Hex digits. Undefined if the request is not signed. */
  readonly signature: string | undefined
  /** Unix seconds. Undefined if the request never expires, NaN if its expiry time is malformed. */
  readonly expiresAtSeconds: number | undefined
  /** Whether the signature is in the query. Then the sender need not be the user. */
  readonly isLink?: boolean
  /** Whether the signature was made with this token. */
  readonly isSignedWith: (token: Secret) => boolean
}

/** Whether the response depends on the sender or the time of the request. It may then differ from what others get. */
export function isPersonal({ signature, expiresAtSeconds }: Credentials): boolean {
  return signature !== undefined || expiresAtSeconds !== undefined
}

/** For users who are not listed. Nobody can sign with it. */
const nobodysToken = new Secret(randomBytes(32).toString('hex'))

const flagOf = { read: 0, write: aclFlags.write, admin: aclFlags.admin } as const satisfies Record<
  Right,
  number
>

export interface AccessRequest {
  readonly credentials: Credentials
  readonly right: Right
  /** ms since 1970; default: now. */
  readonly nowMs?: number
}

/** Throws ACCESS_DENIED. The message does not say what would have been accepted. */
export function checkAccess(access: ShardAccess, request: AccessRequest): void {
  const denial = denialOf(access, request)
  if (denial !== undefined) throw accessDenied(denial)
}

/** Whether checkAccess() would accept the request. */
export function mayAccess(access: ShardAccess, request: AccessRequest): boolean {
  return denialOf(access, request) === undefined
}

/** Whether a listed user signed the request. Only they learn where the stores are, not the holders of their links. */
export function isSignedByUser(access: ShardAccess, { user, isLink, isSignedWith }: Credentials): boolean {
  if (typeof access === 'string' || user === anybody || isLink === true) return false
  const entry = access.users.get(user)
  return entry !== undefined && isSignedWith(entry.token)
}

/**
 * For long uploads: returns a check whether the user may write to a shard. It uses the shard's ACL at the moment of the
 * check, but the expiry time only has to be later than this call.
 */
export function mayWriteWith(credentials: Credentials): (shard: { readonly access: ShardAccess }) => boolean {
  const nowMs = Date.now()
  return ({ access }) => access === 'open' || mayAccess(access, { credentials, right: 'write', nowMs })
}

/** An expired request is refused even if the shard has no ACL, and so is one with a malformed expiry time. */
function denialOf(
  access: ShardAccess,
  { credentials, right, nowMs = Date.now() }: AccessRequest,
): string | undefined {
  const { expiresAtSeconds } = credentials
  if (expiresAtSeconds !== undefined && !(nowMs <= expiresAtSeconds * 1000)) return 'This request has expired'
  if (access === 'open') return undefined
  const entry = access === 'closed' ? undefined : access.users.get(credentials.user)
  if (isAllowed(entry, credentials, right)) return undefined
  const advice =
    credentials.signature === undefined
      ? ''
      : '. A proxy must preserve the method, path, query and x-ell-* headers'
  return `Access denied: the user lacks permission, or the signature is wrong${advice}`
}

/** A user without the flag for this right is refused, even one who needs no signature. */
function isAllowed(entry: AclEntry | undefined, credentials: Credentials, right: Right): boolean {
  const hasRight = entry !== undefined && (entry.flags & flagOf[right]) === flagOf[right]
  if (hasRight && (entry.flags & aclFlags.unsigned) !== 0) return true
  // Every denial checks one signature, so that timing does not reveal who is listed.
  return credentials.isSignedWith(entry?.token ?? nobodysToken) && hasRight
}

/** What the signature of a request covers, decoded. Links are signed for GET, and such a signature also allows HEAD. */
export interface SignedTarget {
  readonly method: string
  readonly path: string
  readonly query: readonly (readonly [string, string])[] | undefined
  readonly headers: readonly (readonly [string, string])[]
}

export function isTargetSigned(target: SignedTarget, signature: string | undefined, token: Secret): boolean {
  if (signature === undefined) return false
  if (isSignatureOf(token, signedText(target), signature)) return true
  return target.method === 'HEAD' && isSignatureOf(token, signedText({ ...target, method: 'GET' }), signature)
}
