// The argument of every route of the console, and its permissions. All of them follow from the rights that S3 checks.
import { type NamedBucket, programFor } from '@backpack/cluster-model'
import { checkRight, isAdmin, isProtected, may, type Right, verifiedIn } from '../api/auth/bucket-rights.js'
import { keylessRefusalOf } from '../api/auth/keyless-guard.js'
import { hasKeys, isSetupCode, setupCodeHeader } from '../api/auth/setup-code.js'
import type { Signature } from '../api/auth/signature.js'
import type { ConsoleContext } from '../api/combined/server-pages.js'
import { ApiError } from '../api/common/api-error.js'
import type { ApiRequest } from '../api/common/messages.js'
import type { LoggedRequest } from '../core/index.js'

export interface ConsoleCall extends ConsoleContext {
  readonly request: ApiRequest
  /** Undefined if the request is anonymous. */
  readonly signature: Signature | undefined
  readonly query: ReadonlyMap<string, string>
  /** The parsed body of a POST. */
  readonly body: unknown
  /** The checks of access to objects that have passed. They are repeated if the configuration changes. */
  readonly passedChecks: Map<string, () => unknown>
  /** The line of the request in the request log. Undefined if there is no log. */
  readonly logged: Omit<LoggedRequest, 'status'> | undefined
}

/** A request for many objects gets a line for each of them. */
export function logObject(
  { core, logged }: ConsoleCall,
  object: Pick<LoggedRequest, 'name' | 'source' | 'status'> & { readonly operation?: string },
): void {
  if (logged !== undefined) core.requestLog?.write({ ...logged, ...object })
}

/** Throws like checkRight(). As in S3, a bucket without keys is refused to a request that does not come from this machine. */
export function allowedBucket(
  call: ConsoleCall,
  right: Right,
  name = call.query.get('bucket') ?? '',
): NamedBucket {
  const bucket = checkRight(call.core.snapshot(), call.signature, name, right)
  const refusal = refusalOf(call, bucket)
  if (refusal !== undefined) throw new ApiError('AccessDenied', refusal)
  // Whoever manages a bucket may remove it, or their own key.
  if (right !== 'manage') call.passedChecks.set(`${right} ${name}`, () => allowedBucket(call, right, name))
  return bucket
}

/** Why the sender may not use a bucket without keys. Undefined if they may, or if it has keys. */
export function refusalOf(
  { keylessRules, request }: ConsoleCall,
  { access }: NamedBucket,
): string | undefined {
  return access === 'open' ? keylessRefusalOf(keylessRules, request.headers) : undefined
}

/** For the edits by which an admin without access to the objects of a bucket could gain it. */
export function requireOwnAccess(call: ConsoleCall, name: string, access: 'read' | 'write'): void {
  if (may(allowedBucket(call, 'manage', name).access, call.signature, access === 'read' ? 'list' : 'write'))
    return
  throw new ApiError(
    'AccessDenied',
    `Your key cannot ${access} bucket ${name}, so it cannot let others do that: use the command ${programFor(call.core.snapshot())}`,
  )
}

/** The same senders as may read /-/cluster. */
export function maySeeHealth({ core, signature }: ConsoleCall): boolean {
  return !isProtected(core.snapshot()) || isAdmin(core.snapshot(), signature)
}

/** Whether the sender has proven to be an admin. That takes the secret, even if the key's entry has the flag `unsigned`. */
export function isVerifiedAdmin({ core, signature }: ConsoleCall): boolean {
  const snapshot = core.snapshot()
  return isAdmin(snapshot, signature) && verifiedIn(snapshot.adminAccess, signature) !== undefined
}

/** For the edits that S3 lacks. Throws AccessDenied unless the sender is an admin, or has the setup code of a server without keys. */
export function requireOwner(call: ConsoleCall): void {
  if (hasKeys(call.core.snapshot())) return requireAdmin(isVerifiedAdmin(call))
  if (isSetupCode(call.setupCode, call.request.headers.get(setupCodeHeader))) return
  throw new ApiError(
    'AccessDenied',
    'The setup code is missing or wrong. A server without keys prints a new one each time it starts',
  )
}

export function requireAdmin(isAllowed: boolean): void {
  if (!isAllowed) throw new ApiError('AccessDenied', 'This requires an admin key')
}
