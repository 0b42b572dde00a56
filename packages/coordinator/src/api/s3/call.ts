// The argument of every operation, and helpers to access its bucket.
import type { LimitedKey, NamedBucket } from '@backpack/cluster-model'
import type { Core, CoreBucket } from '../../core/index.js'
import { checkRight, type Right, verifiedAnywhere } from '../auth/bucket-rights.js'
import { type KeyUse, limitedKeyOf } from '../auth/key-limits.js'
import type { Signature } from '../auth/signature.js'
import { SignatureV4 } from '../auth/sigv4.js'
import { ApiError, noSuchKey } from '../common/api-error.js'
import { clientOrigin } from '../common/forwarded.js'
import type { ApiRequest, ApiResponse } from '../common/messages.js'
import { encodePath, type Target } from '../common/target.js'
import type { LoggedCall } from './logged-call.js'

export interface Call {
  readonly core: Core
  /** Its headers include those that a link has in its query. */
  readonly request: ApiRequest
  readonly target: Target
  /** Undefined if the request is anonymous. */
  readonly signature: Signature | undefined
  /** The permission that the operation needs on the bucket. Undefined if it checks access itself. */
  readonly right: Right | undefined
  /** Undefined if limited keys may not use the operation. */
  readonly use?: KeyUse | undefined
  /** Set if the request was made from an HTML form. */
  readonly isForm?: true
  /** Undefined unless the request log is on. */
  readonly logged?: LoggedCall | undefined
}

/** Carries out another request, with the checks of its route. */
export type Perform = (call: Call) => Promise<ApiResponse>

/** Checks the sender's permission against the current model. Throws like checkRight(). */
export function allowedBucket({
  core,
  signature,
  target,
  right = 'manage',
  use,
}: Omit<Call, 'request'>): NamedBucket {
  const subject = use === 'list' ? target.query.get('prefix') : target.key
  return checkRight(core.snapshot(), signature, target.bucket, right, subject, use)
}

/** The limited key of the bucket that has signed the request. */
export function limitsOf({ core, signature, target }: Omit<Call, 'request'>): LimitedKey | undefined {
  return limitedKeyOf(core.snapshot().buckets.get(target.bucket), signature)
}

export function bucketOf({ core, request, target }: Call): CoreBucket {
  return core.bucket(target.bucket, request.requester)
}

type Reader = Pick<Call, 'core' | 'target' | 'right'>

/** The objects that the sender may read. */
export function readableObjects({ core, target, right }: Reader): ReturnType<Core['publicObjects']> {
  return right === 'getPublicObject' ? core.publicObjects(target.bucket) : core.bucket(target.bucket)
}

/** Throws NoSuchKey. A sender who may read only public objects gets AccessDenied instead, as for a private one. */
export function found<Found>(value: Found | undefined, { target, right }: Reader): Found {
  if (value !== undefined) return value
  throw right === 'getPublicObject' ? new ApiError('AccessDenied', 'Access Denied') : noSuchKey(target.key)
}

/** Libraries store this as the address of an upload. Only its sender gets it, so the headers can be trusted. */
export function urlOf({ core, request, target, signature }: Call): string {
  const isHostExact =
    signature instanceof SignatureV4 && verifiedAnywhere(core.snapshot(), signature) !== undefined
  return clientOrigin(request, { isHostExact }) + encodePath(target.path)
}
