// The argument of every route of the console, and its permissions. All of them follow from the rights that S3 checks.
import type { ClusterSnapshot, NamedBucket } from '@backpack/cluster-model'
import { checkRight, creatorOf, isAdmin, isProtected, type Right } from '../api/auth/bucket-rights.js'
import { foreignHostAdvice, isUntrustedHost } from '../api/auth/foreign-host.js'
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
  if (bucket.access === 'open' && isUntrustedHost(call.core, call.request.headers.get('host')))
    throw new ApiError('AccessDenied', foreignHostAdvice)
  return bucket
}

export function hasRight(call: ConsoleCall, right: Right, name: string): boolean {
  try {
    allowedBucket(call, right, name)
    return true
  } catch (error) {
    if (error instanceof ApiError) return false
    throw error
  }
}

/** The same senders as may read /-/cluster. */
export function maySeeHealth({ core, signature }: ConsoleCall): boolean {
  return !isProtected(core.snapshot()) || isAdmin(core.snapshot(), signature)
}

/** Whoever creates the first key owns the server, so that is allowed only while no other machine can connect. */
export function mayManageKeys({ core, signature, listensOnLoopback }: ConsoleCall): boolean {
  return isAdmin(core.snapshot(), signature) || (listensOnLoopback && !hasKeys(core.snapshot()))
}

export function hasKeys(snapshot: ClusterSnapshot): boolean {
  return isProtected(snapshot) || creatorOf(snapshot, undefined) === undefined
}

export function requireAdmin(isAllowed: boolean): void {
  if (!isAllowed) throw new ApiError('AccessDenied', 'This requires an admin key')
}
