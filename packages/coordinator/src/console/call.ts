// The argument of every route of the console, and its permissions. All of them follow from the rights that S3 checks.
import type { ClusterSnapshot, NamedBucket } from '@backpack/cluster-model'
import {
  checkRight,
  creatorOf,
  isAdmin,
  isProtected,
  may,
  type Right,
  verifiedIn,
} from '../api/auth/bucket-rights.js'
import { foreignHostAdvice, isForeignHost, isUntrustedHost } from '../api/auth/foreign-host.js'
import type { Signature } from '../api/auth/signature.js'
import type { ConsoleContext } from '../api/combined/start-combined.js'
import { ApiError } from '../api/common/api-error.js'
import type { ApiRequest } from '../api/common/messages.js'

export interface ConsoleCall extends ConsoleContext {
  readonly request: ApiRequest
  /** Undefined if the request is anonymous. */
  readonly signature: Signature | undefined
  readonly query: ReadonlyMap<string, string>
  /** The parsed body of a POST. */
  readonly body: unknown
}

/** Throws like checkRight(). As in S3, a bucket without keys is refused under an untrusted host name. */
export function allowedBucket(
  call: ConsoleCall,
  right: Right,
  name = call.query.get('bucket') ?? '',
): NamedBucket {
  const bucket = checkRight(call.core.snapshot(), call.signature, name, right)
  if (isOutOfReach(call, bucket)) throw new ApiError('AccessDenied', foreignHostAdvice)
  return bucket
}

export function isOutOfReach({ core, request }: ConsoleCall, { access }: NamedBucket): boolean {
  return access === 'open' && isUntrustedHost(core, request.headers.get('host'))
}

/** For the edits by which an admin without access to the objects of a bucket could gain it. */
export function requireOwnAccess(call: ConsoleCall, name: string, access: 'read' | 'write'): void {
  if (may(allowedBucket(call, 'manage', name).access, call.signature, access === 'read' ? 'list' : 'write'))
    return
  throw new ApiError(
    'AccessDenied',
    `Your key cannot ${access} bucket ${name}, so it cannot let others do that: use backpack-cluster`,
  )
}

/** The same senders as may read /-/cluster. */
export function maySeeHealth({ core, signature }: ConsoleCall): boolean {
  return !isProtected(core.snapshot()) || isAdmin(core.snapshot(), signature)
}

/**
 * Whether the sender may make the edits that S3 lacks. That takes the secret of an admin, even if its entry has the flag `unsigned`.
 * Whoever creates the first key owns the server, so a server without keys allows them only from its own machine. A configured domain
 * as Host indicates a proxy.
 */
export function mayAdminister({ core, request, signature, listensOnLoopback }: ConsoleCall): boolean {
  const snapshot = core.snapshot()
  if (!hasKeys(snapshot)) return listensOnLoopback && !isForeignHost(request.headers.get('host'))
  return isAdmin(snapshot, signature) && verifiedIn(snapshot.adminAccess, signature) !== undefined
}

export function hasKeys(snapshot: ClusterSnapshot): boolean {
  return isProtected(snapshot) || creatorOf(snapshot, undefined) === undefined
}

export function requireAdmin(isAllowed: boolean): void {
  if (!isAllowed) throw new ApiError('AccessDenied', 'This requires an admin key')
}
