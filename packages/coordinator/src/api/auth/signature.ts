// What access control needs of an S3 signature, be it that of a request, a link or a form, in version 4 or 2.
import type { Secret } from '@backpack/protocol'
import { noteVerdict } from '../../core/index.js'
import { ApiError } from '../common/api-error.js'
import { clientOrigin } from '../common/forwarded.js'
import type { ApiRequest } from '../common/messages.js'

export interface Signature {
  /** What the sender states. Only isMadeWith() proves it. */
  readonly claim: {
    readonly user: string
    readonly isLink: boolean
    readonly payloadHash: string
    /** The expiry of a presigned S3 URL. */
    readonly endsAtMs?: number
  }
  isMadeWith(token: Secret): boolean
  /** See proxyAdviceOf(). A form has none, because its signature covers only its policy. */
  proxyAdvice?(): string
}

/** Verifies each token once. Each access list has its own Secret, and a user may be in a thousand lists. */
export function oncePerToken(verify: (token: Secret) => boolean): Signature['isMadeWith'] {
  const verdicts = new Map<string, boolean>()
  return (token) => {
    const verdict = verdicts.get(token.reveal()) ?? verify(token)
    verdicts.set(token.reveal(), verdict)
    return noteVerdict(token, verdict)
  }
}

export function signatureMismatch(signature?: Signature): ApiError {
  const advice = signature?.proxyAdvice?.() ?? ''
  return new ApiError(
    'SignatureDoesNotMatch',
    `The signature does not match. Check the secret key. ${advice}`.trimEnd(),
  )
}

/**
 * Tells the sender what arrived, so that they can see what a proxy has changed. Of the `signedHeaders`, only Host is quoted: a script
 * could otherwise read the cookies of its browser, or a secret that a proxy adds.
 */
export function proxyAdviceOf(
  { method, headers }: Pick<ApiRequest, 'method' | 'headers'>,
  rawPath: string,
  signedHeaders: readonly string[],
): string {
  const host = headers.get('host') ?? ''
  const addressed = clientOrigin({ headers }).replace(/^\w+:\/\//, '')
  const signsHost = signedHeaders.includes('host')
  const missing = signedHeaders.filter((name) => !headers.has(name))
  const others = signedHeaders.filter((name) => name !== 'host' && headers.has(name))
  const sentences = [
    signsHost && addressed !== host && `A proxy has changed Host from ${addressed} to ${host}.`,
    missing.length > 0 &&
      `The client did not send, or a proxy has removed, the signed header ${missing.join(', ')}.`,
    `A proxy must preserve what is signed. The server received ${method} ${rawPath}${signsHost ? ` with Host ${host}` : ''}.`,
    others.length > 0 && `The signature also covers ${others.join(', ')}.`,
  ]
  return sentences.filter((sentence) => sentence !== false).join(' ')
}

/** Whether an Authorization header has the credentials for a proxy or an application in front of the server. S3 ignores these. */
export function isForeignAuthorization(authorization: string | undefined): boolean {
  return authorization !== undefined && /^(?:basic|bearer|digest|negotiate|ntlm) /i.test(authorization)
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
  return new ApiError(
    'AccessDenied',
    `There were headers present in the request which were not signed: ${name}. Sign it, or keep a proxy from adding it.`,
    {
      HeadersNotSigned: name,
    },
  )
}
