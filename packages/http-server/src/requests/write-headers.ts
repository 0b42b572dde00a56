// Finds write headers that request unsupported behaviour. Ignoring them would report success and store something other than the client
// meant. Each daemon decides for itself which conditions, such as If-Match, it can check.
import type { IncomingHttpHeaders } from 'node:http'
import { digestHeaders, digestsIn } from '../bodies/body-digests.js'
import type { Fault } from './request-fault.js'

/** Gets the value without surrounding spaces. */
type Rule = (value: string, method: string) => Fault | undefined

const whole = 'a blob must be uploaded whole, in one request'
const condition = 'this condition is not supported'

const rules: ReadonlyMap<string, Rule> = new Map<string, Rule>([
  ['content-range', () => notTaken('Content-Range', whole)],
  ['upload-offset', only(/^0$/, notTaken('Upload-Offset', whole))],
  ['upload-complete', only(/^\?1$/, notTaken('Upload-Complete', whole))],
  ['upload-incomplete', only(/^\?0$/, notTaken('Upload-Incomplete', whole))],
  // A blob keeps the other codings. This one has signatures between the bytes, and must be decoded by the receiver.
  ['content-encoding', only(/^(?!.*aws-chunked)/i, encoded('Content-Encoding: aws-chunked'))],
  ['content-transfer-encoding', only(/^(?:binary|7bit|8bit)?$/i, encoded('Content-Transfer-Encoding'))],
  [
    'transfer-encoding',
    only(/^chunked$/i, {
      code: 'TRANSFER_CODING_UNKNOWN',
      error: 'The only supported transfer coding is "chunked"',
    }),
  ],
  ['content-type', (value, method) => (method === 'POST' ? undefined : formInstead(value))],
  ['if', () => notTaken('If', condition)],
  ['if-schedule-tag-match', () => notTaken('If-Schedule-Tag-Match', condition)],
  [
    'trailer',
    only(/^(?!.*(?:digest|md5))/i, notTaken('Trailer', 'send the digest in a header, before the body')),
  ],
  ['x-http-method', sameMethod],
  ['x-http-method-override', sameMethod],
  ['x-method-override', sameMethod],
  ...digestHeaders.map((name): [string, Rule] => [
    name,
    (value) => (digestsIn(name, value) === undefined ? unknownDigest : undefined),
  ]),
])

/** Only the S3 API evaluates these protections and checks. */
const demandOfS3 =
  /^x-(?:backpack-if-(?:none-)?match$|amz-(?:server-side-encryption|object-lock-|checksum-|grant-|if-match-|expected-bucket-owner$|mfa$))/
const noDemand = /^(?:off|false|)$/i

const unknownDigest: Fault = {
  code: 'BAD_REQUEST',
  error: 'The digest of the body is malformed, or its algorithm is not MD5, SHA-256 or SHA-512',
}

/** Undefined if all headers of the write are supported. */
export function faultOfWrite(method: string, headers: IncomingHttpHeaders): Fault | undefined {
  for (const name in headers) {
    const value = String(headers[name]).trim()
    if (demandOfS3.test(name) && !noDemand.test(value))
      return notTaken(name, 'leave it out, or use the S3 API')
    const fault = rules.get(name)?.(value, method)
    if (fault !== undefined) return fault
  }
  return undefined
}

/** The same for one header of an S3 request. Its name is in lower case. */
export function faultOfWriteHeader(method: string, name: string, value: string): Fault | undefined {
  return rules.get(name)?.(value.trim(), method)
}

function only(accepted: RegExp, fault: Fault): Rule {
  return (value) => (accepted.test(value) ? undefined : fault)
}

function notTaken(header: string, why: string): Fault {
  return { code: 'BAD_REQUEST', error: `${header} is not supported: ${why}` }
}

function encoded(header: string): Fault {
  const error = `${header} is not decoded by this server, so the blob would be unreadable: send the bytes without it`
  return { code: 'MEDIA_TYPE_REFUSED', error }
}

function formInstead(contentType: string): Fault | undefined {
  if (!/^multipart\/form-data/i.test(contentType)) return undefined
  const error = 'The body of a PUT must be the file itself, not a form: use curl -T FILE instead of curl -F'
  return { code: 'MEDIA_TYPE_REFUSED', error }
}

function sameMethod(value: string, method: string): Fault | undefined {
  if (value.toUpperCase() === method) return undefined
  return notTaken('A method override header', 'send the request with that method')
}
