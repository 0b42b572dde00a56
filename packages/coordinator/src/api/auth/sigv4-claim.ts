// Reads a signature from the Authorization header or from the query of a link, and checks everything about it that needs no token. Pure.
import { parseHttpDate } from '@backpack/protocol'
import type { RequestHeaders } from '../common/messages.js'
import { type ApiCode, ApiError } from '../common/api-error.js'
import type { Target } from '../common/target.js'
import { algorithm, type Claim, emptyHash } from './sigv4.js'

const skewMsMax = 15 * 60_000
const linkSecondsMax = 7 * 86_400

/** Undefined for an anonymous request. Throws ApiError. */
export function readClaim(headers: RequestHeaders, { query }: Target, nowMs: number): Claim | undefined {
  const authorization = headers.get('authorization') ?? ''
  const isLink = query.has('X-Amz-Algorithm') || query.has('X-Amz-Signature') || query.has('X-Amz-Credential')
  if (authorization.startsWith('AWS ') || query.has('AWSAccessKeyId')) {
    // s3cmd looks for the first two sentences, and then switches the signature version automatically.
    throw new ApiError(
      'InvalidRequest',
      `The authorization mechanism you have provided is not supported. Please use ${algorithm}.` +
        (authorization === '' ? " In boto3: Config(signature_version='s3v4')." : ''),
    )
  }
  if (authorization === '' && !isLink) return undefined
  if (authorization !== '' && isLink)
    throw new ApiError('InvalidArgument', 'A request is signed in its query or by Authorization, not by both')
  const claim = isLink ? claimOfLink(query, headers, nowMs) : claimOfHeader(authorization, headers, nowMs)
  refuseUnsigned(headers, claim)
  return claim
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
  const time = compactTime(headers.get('x-amz-date') ?? headers.get('date') ?? '')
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
  if (timeMs === undefined) throw new ApiError(code, 'X-Amz-Date must have the form 20130524T000000Z')
  const seconds = required('X-Amz-Expires')
  if (!/^\d+$/.test(seconds) || Number(seconds) > linkSecondsMax)
    throw new ApiError(code, `X-Amz-Expires must be 0 to ${linkSecondsMax} seconds`)
  const { user, scope } = splitCredential(required('X-Amz-Credential'), time, code)
  const signedHeaders = splitNames(required('X-Amz-SignedHeaders'))
  const signature = required('X-Amz-Signature')
  if (nowMs >= timeMs + Number(seconds) * 1000) throw new ApiError('AccessDenied', 'Request has expired')
  if (timeMs - nowMs > skewMsMax) throw new ApiError('AccessDenied', 'Request is not valid yet')
  const inHeader = signedHeaders.includes('x-amz-content-sha256')
    ? headers.get('x-amz-content-sha256')
    : undefined
  const payloadHash = query.get('X-Amz-Content-Sha256') ?? inHeader ?? 'UNSIGNED-PAYLOAD'
  return { user, isLink: true, time, scope, signedHeaders, payloadHash, signature }
}

/** Any region is accepted. It is part of the signing key, so nobody can change it afterwards. */
function splitCredential(credential: string, time: string, code: ApiCode): { user: string; scope: string } {
  const [, user, scope] = /^(.+?)\/(\d{8}\/[^/]{0,64}\/s3\/aws4_request)$/.exec(credential) ?? []
  if (user === undefined || scope === undefined)
    throw new ApiError(code, 'The credential must have the form KEY/YYYYMMDD/REGION/s3/aws4_request')
  if (!scope.startsWith(time.slice(0, 8)))
    throw new ApiError(code, 'The credential has another date than the request')
  return { user, scope }
}

/** Otherwise whoever has a link for an upload could add x-amz-copy-source, and copy what its signer may read. */
function refuseUnsigned(headers: RequestHeaders, { signedHeaders }: Claim): void {
  for (const name of headers.keys()) {
    if (!/^(?:host$|x-backpack-|x-amz-(?!content-sha256$))/.test(name) || signedHeaders.includes(name))
      continue
    throw new ApiError('AccessDenied', 'There were headers present in the request which were not signed', {
      HeadersNotSigned: name,
    })
  }
}

const timePattern = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/

/** A header may also contain an HTTP date. */
function compactTime(text: string): string {
  if (timePattern.test(text)) return text
  const timeMs = parseHttpDate(text.replace(/[+-]0000$/, 'GMT'))
  return timeMs === undefined ? '' : new Date(timeMs).toISOString().replace(/[-:]|\.\d+/g, '')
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
