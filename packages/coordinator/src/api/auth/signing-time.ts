// The clocks of clients are the evidence that this machine's clock is wrong. Only a correct signature counts, because anybody can send a date.
import { type Core, type RequestKind, skewedCode } from '../../core/index.js'
import { ApiError } from '../common/api-error.js'
import type { ApiRequest } from '../common/messages.js'
import type { Target } from '../common/target.js'
import { senderOf } from './client-actor.js'
import { readClaim, SignatureV4, signingTimeOf } from './sigv4.js'

interface Served {
  readonly request: ApiRequest
  readonly target: Target
  readonly kind: RequestKind
  /** Undefined if the request has succeeded. */
  readonly error: unknown
}

/** Examines every request that was refused as skewed, and one other request in each round. */
export function noteSigningTime(core: Core, { request, target, kind, error }: Served): void {
  const { outcomes } = core.served
  const code = error instanceof ApiError ? error.apiCode : undefined
  if (code !== skewedCode && !outcomes.wantsSigningTime) return
  // A link that is accepted may have been signed days ago.
  if (!request.headers.has('authorization') && code !== 'AccessDenied') return
  const timeMs = signingTimeOf(request.headers, target)
  if (timeMs === undefined) return
  outcomes.wantsSigningTime = false
  try {
    const claim = readClaim(request.headers, target, timeMs)
    if (senderOf(core.snapshot(), claim && new SignatureV4(claim, request, target)).key === null) return
  } catch {
    // The signature is malformed.
    return
  }
  outcomes.signedAheadMs = timeMs - Date.now()
  if (code === skewedCode) outcomes.noteFailure(kind, skewedCode)
}
