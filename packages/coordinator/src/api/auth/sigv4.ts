// Reads and verifies AWS Signature Version 4: of a request, of the chunks and the trailer of its body, and of a form's policy. Pure.
import {
  canonicalQuery,
  type HmacKey,
  linkSecondsMax,
  parseHttpDate,
  type Secret,
  signingKey,
  sigV4Algorithm as algorithm,
  sigV4Time,
  stringToSign,
  trimHeaderValue,
} from '@backpack/protocol'
import { hash } from 'node:crypto'
import { ApiError, type ApiCode } from '../common/api-error.js'
import { type ApiRequest, asHeaderValue, isHeaderLine, type RequestHeaders } from '../common/messages.js'
import { encodePath, type Target } from '../common/target.js'
import {
  headerNotSigned,
  isForeignAuthorization,
  linkExpired,
  oncePerToken,
  proxyAdviceOf,
  type Signature,
  signatureMismatch,
  signedTwice,
} from './signature.js'

const emptyHash = hash('sha256', '')
const skewMsMax = 15 * 60_000
/** Clients such as rclone sign them, and proxies replace or remove them. Neither changes what a request does. */
const hopHeaders: readonly string[] = ['accept-encoding', 'expect']
const copiedHeader = /^(?:x-amz-.*|cache-control|content-(?:disposition|encoding|language|md5|type)|expires)$/
const timeAdvice = 'X-Amz-Date must have the form 20130524T000000Z'

/** The signature fields of a request, before verification. */
export interface Claim {
  readonly user: string
  readonly isLink: boolean
  /** `20130524T000000Z` */
  readonly time: string
  /** `20130524/us-east-1/s3/aws4_request` */
  readonly scope: string
  readonly signedHeaders: readonly string[]
  readonly payloadHash: string
  readonly signature: string
  /** The expiry of a link. */
  readonly endsAtMs?: number
}

export class SignatureV4 implements Signature {
  readonly claim: Claim
  readonly isMadeWith = oncePerToken((token) => this.#verify(token))
  readonly #request: Pick<ApiRequest, 'method' | 'headers'>
  readonly #target: Target
  /** By version of the headers: first as they arrived, then those of #headersBeforeProxy(). */
  readonly #stringsToSign: (readonly string[])[] = []

  constructor(claim: Claim, { method, headers }: Pick<ApiRequest, 'method' | 'headers'>, target: Target) {
    this.claim = claim
    this.#request = { method, headers: claim.isLink ? withSignedParameters(headers, claim, target) : headers }
    this.#target = target
  }

  /** The headers of the request. For a link, they include the signed headers that only its query contains. */
  get headers(): RequestHeaders {
    return this.#request.headers
  }

  proxyAdvice(): string {
    const signed = this.claim.signedHeaders.filter((name) => name !== 'expect')
    return proxyAdviceOf(this.#request, this.#target.rawPath, signed)
  }

  #verify(token: Secret): boolean {
    const { scope, signature } = this.claim
    const key = signingKey(token, scope)
    const isSigned = (headers: RequestHeaders, at: number) =>
      (this.#stringsToSign[at] ??= this.#buildStringsToSign(headers)).some((text) =>
        key.hasSigned(text, signature),
      )
    return (
      isSigned(this.headers, 0) || this.#headersBeforeProxy().some((headers, at) => isSigned(headers, at + 1))
    )
  }

  /** The headers as the client may have sent them, if it has signed one of `hopHeaders`. */
  #headersBeforeProxy(): RequestHeaders[] {
    const { signedHeaders } = this.claim
    if (!signedHeaders.some((name) => hopHeaders.includes(name))) return []
    const encodings = signedHeaders.includes('accept-encoding') ? ['identity', 'gzip'] : ['']
    return encodings.map((encoding) =>
      new Map(this.headers).set('accept-encoding', encoding).set('expect', '100-continue'),
    )
  }

  /** One for each way in which clients canonicalise this request. Usually there is only one. */
  #buildStringsToSign(headers: RequestHeaders): string[] {
    const { signedHeaders, payloadHash } = this.claim
    const { method } = this.#request
    const { path, rawPath } = this.#target
    let lines = ''
    for (const name of signedHeaders)
      lines += `${name}:${(headers.get(name) ?? '').replace(/[ \t]+/g, ' ')}\n`
    const rest = `${canonicalQuery(this.#target.parameters)}\n${lines}\n${signedHeaders.join(';')}\n${payloadHash}`
    const encoded = encodePath(path)
    const strings: string[] = []
    const add = (canonical: string | Buffer) => strings.push(stringToSign(this.claim, canonical))
    // curl signs the path as it was typed.
    for (const signedPath of rawPath === encoded ? [encoded] : [encoded, rawPath]) {
      const canonical = `${method}\n${signedPath}\n${rest}`
      add(canonical)
      // The SDKs for JavaScript and Python sign a header as UTF-8 and send it as Latin-1. Others sign the bytes that they send.
      if (/[\x80-\xff]/.test(canonical)) add(Buffer.from(canonical, 'latin1'))
    }
    return strings
  }
}

/**
 * The SDKs for PHP and JavaScript 2 sign headers for a link and copy them into its query, so that its holder need not send them. A
 * header that was sent counts instead, and fails the signature if it differs.
 */
function withSignedParameters(
  sent: RequestHeaders,
  { signedHeaders }: Claim,
  { query }: Target,
): RequestHeaders {
  if (signedHeaders.every((name) => sent.has(name))) return sent
  const headers = new Map(sent)
  const signed = new Set(signedHeaders)
  for (const [parameter, text] of query) {
    const name = parameter.toLowerCase()
    if (signed.has(name) && !headers.has(name) && copiedHeader.test(name) && isHeaderLine(name, text))
      headers.set(name, asHeaderValue(trimHeaderValue(text)))
  }
  return headers
}

/** Each signature in a body covers the one before it, so that no chunk can be moved or left out. Both methods throw SignatureDoesNotMatch. */
export class SignatureChain {
  readonly #key: HmacKey
  readonly #timeAndScope: string
  #previous: string

  constructor({ time, scope, signature }: Pick<Claim, 'time' | 'scope' | 'signature'>, token: Secret) {
    this.#key = signingKey(token, scope)
    this.#timeAndScope = `${time}\n${scope}`
    this.#previous = signature
  }

  checkChunk(dataHash: string, signature: string): void {
    this.#check('PAYLOAD', `${emptyHash}\n${dataHash}`, signature)
  }

  checkTrailer(lines: string, signature: string): void {
    this.#check('TRAILER', hash('sha256', lines), signature)
  }

  #check(kind: string, hashes: string, signature: string): void {
    const text = `${algorithm}-${kind}\n${this.#timeAndScope}\n${this.#previous}\n${hashes}`
    if (!this.#key.hasSigned(text, signature)) throw signatureMismatch()
    this.#previous = signature
  }
}

/** `policy` is the field of the form, in base64. Throws InvalidArgument. */
export function policySignatureV4(
  policy: string,
  given: { algorithm: string; credential: string; time: string; signature: string },
): Signature {
  const code = 'InvalidArgument'
  if (given.algorithm !== algorithm) throw new ApiError(code, `X-Amz-Algorithm must be ${algorithm}`)
  if (parseTime(given.time) === undefined) throw new ApiError(code, timeAdvice)
  const { user, scope } = splitCredential(given.credential, given.time, code)
  return {
    claim: { user, isLink: true, payloadHash: 'UNSIGNED-PAYLOAD' },
    isMadeWith: oncePerToken((token) => signingKey(token, scope).hasSigned(policy, given.signature)),
  }
}

/**
 * Reads a signature from the Authorization header or from the query of a link, and checks everything about it that needs no token.
 * Undefined for an anonymous request. Throws ApiError, also for Version 2.
 */
export function readClaim(headers: RequestHeaders, { query }: Target, nowMs: number): Claim | undefined {
  const sent = headers.get('authorization')
  const authorization = isForeignAuthorization(sent) ? '' : (sent ?? '')
  const isLink = query.has('X-Amz-Algorithm') || query.has('X-Amz-Signature') || query.has('X-Amz-Credential')
  if (authorization.startsWith('AWS ') || query.has('AWSAccessKeyId')) {
    // s3cmd looks for the first two sentences, and then switches the signature version automatically.
    throw new ApiError(
      'InvalidRequest',
      `The authorization mechanism you have provided is not supported. Please use ${algorithm}. ` +
        'Signature Version 2 is accepted only in presigned links and POST forms.',
    )
  }
  if (authorization === '' && !isLink) return undefined
  if (authorization !== '' && isLink) throw signedTwice()
  const claim = isLink ? claimOfLink(query, headers, nowMs) : claimOfHeader(authorization, headers, nowMs)
  refuseUnsigned(headers, claim)
  return claim
}

/** The time at which the request claims to have been signed. */
export function signingTimeOf(headers: RequestHeaders, { query }: Target): number | undefined {
  return parseTime(query.get('X-Amz-Date') ?? timeInHeaders(headers))
}

function timeInHeaders(headers: RequestHeaders): string {
  return compactTime(headers.get('x-amz-date') ?? headers.get('date') ?? '')
}

function claimOfHeader(authorization: string, headers: RequestHeaders, nowMs: number): Claim {
  if (!authorization.startsWith(`${algorithm} `))
    throw new ApiError('InvalidArgument', `Authorization must begin with ${algorithm}`)
  const code = 'AuthorizationHeaderMalformed'
  const credential = /[ ,]Credential=([^,]+)/.exec(authorization)?.[1]
  const names = /[ ,]SignedHeaders=([^, ]+)/.exec(authorization)?.[1]
  const signature = /[ ,]Signature=([^, ]+)/.exec(authorization)?.[1]
  if (credential === undefined || names === undefined || signature === undefined)
    throw new ApiError(code, 'Authorization needs Credential, SignedHeaders and Signature')
  const signedHeaders = splitNames(names)
  const time = timeInHeaders(headers)
  const timeMs = parseTime(time)
  if (timeMs === undefined)
    throw new ApiError('AccessDenied', 'A signed request needs a valid x-amz-date or Date')
  if (Math.abs(nowMs - timeMs) > skewMsMax) {
    throw new ApiError(
      'RequestTimeTooSkewed',
      'The clocks of client and server differ by more than 15 minutes',
      {
        RequestTime: time,
        ServerTime: new Date(nowMs).toISOString(),
        MaxAllowedSkewMilliseconds: String(skewMsMax),
      },
    )
  }
  const { user, scope } = splitCredential(credential, time, code)
  return { user, isLink: false, time, scope, signedHeaders, payloadHash: payloadHashOf(headers), signature }
}

function payloadHashOf(headers: RequestHeaders): string {
  const given = headers.get('x-amz-content-sha256')
  if (given !== undefined) return given
  // Older versions of curl omit it. Without a body, only one value is possible.
  if (!headers.has('transfer-encoding') && (headers.get('content-length') ?? '0') === '0') return emptyHash
  throw new ApiError('InvalidRequest', 'Missing required header for this request: x-amz-content-sha256')
}

function claimOfLink(query: Target['query'], headers: RequestHeaders, nowMs: number): Claim {
  const code = 'AuthorizationQueryParametersError'
  const required = (name: string) => {
    const value = query.get(name)
    if (value === undefined) throw new ApiError(code, `A signed link needs ${name}`)
    return value
  }
  if (required('X-Amz-Algorithm') !== algorithm)
    throw new ApiError(code, `X-Amz-Algorithm must be ${algorithm}`)
  const time = required('X-Amz-Date')
  const timeMs = parseTime(time)
  if (timeMs === undefined) throw new ApiError(code, timeAdvice)
  const seconds = required('X-Amz-Expires')
  if (!/^\d+$/.test(seconds) || Number(seconds) > linkSecondsMax)
    throw new ApiError(code, `X-Amz-Expires must be 0 to ${linkSecondsMax} seconds`)
  const { user, scope } = splitCredential(required('X-Amz-Credential'), time, code)
  const signedHeaders = splitNames(required('X-Amz-SignedHeaders'))
  const signature = required('X-Amz-Signature')
  const endsAtMs = timeMs + Number(seconds) * 1000
  if (nowMs >= endsAtMs) throw linkExpired()
  if (timeMs - nowMs > skewMsMax) throw new ApiError('AccessDenied', 'Request is not valid yet')
  const inHeader = signedHeaders.includes('x-amz-content-sha256')
    ? headers.get('x-amz-content-sha256')
    : undefined
  const payloadHash = query.get('X-Amz-Content-Sha256') ?? inHeader ?? 'UNSIGNED-PAYLOAD'
  return { user, isLink: true, time, scope, signedHeaders, payloadHash, signature, endsAtMs }
}

/** Any region is accepted. It is part of the signing key, so nobody can change it afterwards. */
function splitCredential(credential: string, time: string, code: ApiCode): { user: string; scope: string } {
  const [, user, scope] = /^(.+?)\/(\d{8}\/[^/]{0,64}\/s3\/aws4_request)$/.exec(credential) ?? []
  if (user === undefined || scope === undefined)
    throw new ApiError(code, 'The credential must have the form KEY/YYYYMMDD/REGION/s3/aws4_request')
  if (!scope.startsWith(time.slice(0, 8)))
    throw new ApiError(code, 'The date of the credential differs from the date of the request')
  return { user, scope }
}

/** Otherwise whoever has a link for an upload could add x-amz-copy-source, and copy what its signer may read. CloudFront adds x-amz-cf-id. */
function refuseUnsigned(headers: RequestHeaders, { signedHeaders }: Claim): void {
  for (const name of headers.keys()) {
    if (
      !/^(?:host$|x-backpack-|x-amz-(?!(?:content-sha256|cf-id)$))/.test(name) ||
      signedHeaders.includes(name)
    )
      continue
    throw headerNotSigned(name)
  }
}

const timePattern = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/

/** A header may also contain an HTTP date. */
function compactTime(text: string): string {
  if (timePattern.test(text)) return text
  const timeMs = parseHttpDate(text.replace(/[+-]0000$/, 'GMT'))
  return timeMs === undefined ? '' : sigV4Time(timeMs)
}

const parseTime = memoizeLast((time) => {
  if (!timePattern.test(time)) return undefined
  const timeMs = Date.parse(time.replace(timePattern, '$1-$2-$3T$4:$5:$6Z'))
  return timeMs >= 0 ? timeMs : undefined
})

const splitNames = memoizeLast((text): readonly string[] => {
  const names = text.split(';')
  // Every name puts a header into the signed text. Repeated names would inflate it to megabytes.
  if (new Set(names).size < names.length)
    throw new ApiError('InvalidArgument', 'SignedHeaders names a header twice')
  return names
})

/** Under load, most requests send the same value as the previous one. */
function memoizeLast<Result>(read: (text: string) => Result): (text: string) => Result {
  let last: { readonly text: string; readonly result: Result } | undefined
  return (text) => {
    if (last?.text !== text) last = { text, result: read(text) }
    return last.result
  }
}
