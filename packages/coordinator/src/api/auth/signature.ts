// What access control needs of an S3 signature, be it that of a request, a link or a form, in version 4 or 2. Pure.
import type { Secret } from '@backpack/protocol'
import { ApiError } from '../common/api-error.js'

export interface Signature {
  /** What the sender states. Only isMadeWith() proves it. */
  readonly claim: { readonly user: string; readonly isLink: boolean; readonly payloadHash: string }
  isMadeWith(token: Secret): boolean
}

/** Verifies each token once. Each access list has its own Secret, and a user may be in a thousand lists. */
export function oncePerToken(verify: (token: Secret) => boolean): Signature['isMadeWith'] {
  const verdicts = new Map<string, boolean>()
  return (token) => {
    const verdict = verdicts.get(token.reveal()) ?? verify(token)
    verdicts.set(token.reveal(), verdict)
    return verdict
  }
}

export function signatureMismatch(): ApiError {
  return new ApiError(
    'SignatureDoesNotMatch',
    'The signature does not match. Check the secret key, and that no proxy changes the Host or the target.',
  )
}

export function linkExpired(): ApiError {
  return new ApiError('AccessDenied', 'Request has expired')
}

export function signedTwice(): ApiError {
  return new ApiError(
    'InvalidArgument',
    'A request has one signature: in its query, its form or Authorization',
  )
}

export function headerNotSigned(name: string): ApiError {
  return new ApiError('AccessDenied', 'There were headers present in the request which were not signed', {
    HeadersNotSigned: name,
  })
}
