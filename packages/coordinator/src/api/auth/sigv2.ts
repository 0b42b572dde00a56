// Reads and verifies AWS Signature Version 2 of links and form policies, which boto3 produces by default. It covers neither the host
// nor most of the query, so a link is accepted only for one operation on one object. Pure.
import type { Secret } from '@backpack/protocol'
import { createHmac, timingSafeEqual } from 'node:crypto'
import { ApiError } from '../common/api-error.js'
import { type ApiRequest, asHeaderValue, isHeaderLine, type RequestHeaders } from '../common/messages.js'
import { encodePath, type Target } from '../common/target.js'
import {
  headerNotSigned,
  isForeignAuthorization,
  linkExpired,
  oncePerToken,
  proxyAdviceOf,
  type Signature,
  signedTwice,
} from './signature.js'

export const linkParametersV2: ReadonlySet<string> = new Set(['AWSAccessKeyId', 'Expires', 'Signature'])

/** The parameters that signers cover, as far as they apply to an object. */
const signedParameters: ReadonlySet<string> = new Set([
  'acl',
  'partNumber',
  'response-cache-control',
  'response-content-disposition',
  'response-content-encoding',
  'response-content-language',
  'response-content-type',
  'response-expires',
  'restore',
  'select',
  'select-type',
  'tagging',
  'torrent',
  'uploadId',
  'uploads',
  'versionId',
])

/** Signers also copy these headers into the query. */
export const signedHeaderV2 = /^(?:x-amz-|content-(?:md5|type)$)/i

/** The SDK for JavaScript 2 copies these into the query without signing them. As at Amazon, they count only as headers. */
const unsignedMetadata = /^(?:cache-control|content-(?:disposition|encoding|language|length))$/i

export function isLinkV2({ query }: Target): boolean {
  return query.has('AWSAccessKeyId')
}

/**
 * Checks everything about a link that needs no token. A read may have parameters that are not signed, unless they are Backpack's own
 * or `isSubresource`. There is no longest lifetime, because a link does not state when it was signed. Throws ApiError.
 */
export function readLinkV2(
  { method, headers }: Pick<ApiRequest, 'method' | 'headers'>,
  target: Target,
  { nowMs, isSubresource }: { nowMs: number; isSubresource: (name: string) => boolean },
): Signature {
  const { query } = target
  const isSignedInHeader =
    headers.has('authorization') && !isForeignAuthorization(headers.get('authorization'))
  if (isSignedInHeader || query.has('X-Amz-Signature')) throw signedTwice()
  const [user, expires, signature] = [...linkParametersV2].map((name) => query.get(name))
  if (!user || !expires || !signature)
    throw new ApiError('AccessDenied', 'A signed link needs AWSAccessKeyId, Expires and Signature')
  if (!/^\d{1,15}$/.test(expires)) throw new ApiError('AccessDenied', 'Expires must be in seconds since 1970')
  if (nowMs >= Number(expires) * 1000) throw linkExpired()
  if (target.key === '') throw needsVersion4('is valid only for an object')
  const isRead = method === 'GET' || method === 'HEAD'
  refuseUnsigned(target, (name) =>
    isRead ? !/^x-backpack-/i.test(name) && !isSubresource(name) : unsignedMetadata.test(name),
  )
  const signed = signedHeadersOf(headers, target)
  const lines = [method, signed.get('content-md5') ?? '', signed.get('content-type') ?? '', expires]
  for (const name of [...signed.keys()].sort())
    if (name.startsWith('x-amz-')) lines.push(`${name}:${signed.get(name)}`)
  const head = `${lines.join('\n')}\n`
  // Python signs a header as UTF-8 and sends it as Latin-1. Others sign the bytes that they send.
  const heads = [Buffer.from(head, 'latin1'), ...(/[\x80-\xff]/.test(head) ? [Buffer.from(head)] : [])]
  const texts = resourcesOf(target).flatMap((resource) =>
    heads.map((bytes) => Buffer.concat([bytes, Buffer.from(resource)])),
  )
  // Some signers leave the plus signs of base64 unescaped.
  const given = signature.replaceAll(' ', '+')
  return {
    claim: {
      user,
      isLink: true,
      payloadHash: signed.get('x-amz-content-sha256') ?? 'UNSIGNED-PAYLOAD',
      endsAtMs: Number(expires) * 1000,
    },
    isMadeWith: oncePerToken((token) => texts.some((text) => isSignatureOf(token, text, given))),
    proxyAdvice: () => proxyAdviceOf({ method, headers: signed }, target.rawPath, [...signed.keys()]),
  }
}

/** `policy` is the field of the form, in base64. */
export function policySignatureV2(policy: string, given: { user: string; signature: string }): Signature {
  return {
    claim: { user: given.user, isLink: true, payloadHash: 'UNSIGNED-PAYLOAD' },
    isMadeWith: oncePerToken((token) => isSignatureOf(token, policy, given.signature)),
  }
}

function isSignatureOf(token: Secret, text: Buffer | string, signature: string): boolean {
  if (!/^[A-Za-z0-9+/]{27}=$/.test(signature)) return false
  const expected = createHmac('sha1', token.reveal()).update(text).digest('base64')
  return timingSafeEqual(Buffer.from(expected, 'latin1'), Buffer.from(signature, 'latin1'))
}

function refuseUnsigned({ parameters, query }: Target, isHarmless: (name: string) => boolean): void {
  if (parameters.length > query.size) throw needsVersion4('cannot repeat a parameter')
  for (const name of query.keys()) {
    const isSigned = linkParametersV2.has(name) || signedParameters.has(name) || signedHeaderV2.test(name)
    if (!isSigned && !isHarmless(name)) throw needsVersion4(`does not sign the parameter ${name}`)
  }
}

/** The signed headers of the request and of its query, by lower-case name. */
function signedHeadersOf(headers: RequestHeaders, { query }: Target): Map<string, string> {
  const signed = new Map<string, string>()
  for (const [name, value] of headers) {
    if (name.startsWith('x-backpack-')) throw headerNotSigned(name)
    // CloudFront adds x-amz-cf-id.
    if (signedHeaderV2.test(name) && name !== 'x-amz-cf-id') signed.set(name, value)
  }
  for (const [parameter, text] of query) {
    if (!signedHeaderV2.test(parameter)) continue
    const name = parameter.toLowerCase()
    const value = text.replace(/^[ \t]+/, '').replace(/(?<![ \t])[ \t]+$/, '')
    // With a line break or a colon, one header could pass for two, and so remove the second.
    if (!isHeaderLine(name, value))
      throw new ApiError('InvalidArgument', `${name} contains characters that are not allowed in a header`)
    const bytes = asHeaderValue(value)
    if (![bytes, value].includes(signed.get(name) ?? bytes))
      throw new ApiError('SignatureDoesNotMatch', `The header ${name} differs from its value in the link`)
    signed.set(name, bytes)
  }
  return signed
}

/** One for each way in which signers write the path. It always begins with the bucket, even if that is in the host name. */
function resourcesOf({ rawPath, path, bucket, key, sentKey = key, query }: Target): string[] {
  const parameters: string[] = []
  for (const name of [...query.keys()].filter((each) => signedParameters.has(each)).sort()) {
    const value = query.get(name) ?? ''
    // Values are signed without escapes, so one could swallow the parameters that follow it.
    if (value.split('&').some((rest, at) => at > 0 && signedParameters.has(rest.split('=', 1)[0] ?? '')))
      throw needsVersion4(`cannot sign this value of ${name}`)
    parameters.push(value === '' ? name : `${name}=${value}`)
  }
  // Nor may the end of a file name in response-content-disposition become a subresource.
  const others = parameters.filter((parameter) => !/^(?:response-|partNumber|versionId)/.test(parameter))
  if (others.length > 0 && parameters.some((parameter) => parameter.startsWith('response-')))
    throw needsVersion4('may have response-… parameters only for reading an object')
  const before = path === `/${sentKey}` ? `/${bucket}` : ''
  const after = parameters.length === 0 ? '' : `?${parameters.join('&')}`
  return [...new Set([rawPath, encodePath(path)])].map((each) => before + each + after)
}

function needsVersion4(why: string): ApiError {
  return new ApiError(
    'AccessDenied',
    `A link with Signature Version 2 ${why}. Use Version 4; in boto3, Config(signature_version='s3v4').`,
  )
}
