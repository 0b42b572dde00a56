// AWS Signature Version 4. Browsers have Web Crypto only on HTTPS and localhost, so the hashes come from a library. Pure.
import { hmac } from '@noble/hashes/hmac.js'
import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js'

export interface Credentials {
  readonly accessKey: string
  readonly secretKey: string
}

export type Query = Readonly<Record<string, string | undefined>>

export interface SignedRequest {
  readonly method: string
  readonly host: string
  /** Percent-encoded. */
  readonly path: string
  readonly query: Query
  readonly nowMs: number
  /** Sent by the caller. Their names must be in lower case. */
  readonly headers?: Readonly<Record<string, string>> | undefined
}

const algorithm = 'AWS4-HMAC-SHA256'
const unsignedPayload = 'UNSIGNED-PAYLOAD'

export function percentEncode(text: string): string {
  return encodeURIComponent(text).replace(
    /[!'()*]/g,
    (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`,
  )
}

/** A browser would resolve `.` and `..` between slashes, and so reach another object. Encoded slashes prevent that. */
export function pathOf(bucket: string, key: string): string {
  const parts = [bucket, ...key.split('/')]
  const separator = parts.some((part) => part === '.' || part === '..') ? '%2F' : '/'
  return `/${parts.map(percentEncode).join(separator)}`
}

export function targetOf(path: string, query: Query): string {
  const text = canonicalQuery(query)
  return text === '' ? path : `${path}?${text}`
}

/** A body that is not given is not signed. */
export function signedHeaders(
  credentials: Credentials,
  request: SignedRequest,
  body: string | undefined,
): Record<string, string> {
  const payloadHash = body === undefined ? unsignedPayload : hashOf(body)
  const headers = { 'x-amz-content-sha256': payloadHash, 'x-amz-date': timeOf(request) }
  const all = Object.entries({ host: request.host, ...headers, ...request.headers })
  const signed = Object.fromEntries(all.sort(([one], [other]) => (one < other ? -1 : 1)))
  const fields = [
    `Credential=${credentials.accessKey}/${scopeOf(request)}`,
    `SignedHeaders=${Object.keys(signed).join(';')}`,
    `Signature=${signatureOf(credentials, request, signed, payloadHash)}`,
  ]
  return { ...headers, authorization: `${algorithm} ${fields.join(', ')}` }
}

export function presignedTarget(credentials: Credentials, request: SignedRequest, seconds: number): string {
  const query = {
    ...request.query,
    'X-Amz-Algorithm': algorithm,
    'X-Amz-Credential': `${credentials.accessKey}/${scopeOf(request)}`,
    'X-Amz-Date': timeOf(request),
    'X-Amz-Expires': String(seconds),
    'X-Amz-SignedHeaders': 'host',
  }
  const signature = signatureOf(credentials, { ...request, query }, { host: request.host }, unsignedPayload)
  return targetOf(request.path, { ...query, 'X-Amz-Signature': signature })
}

/** The headers must be sorted by name. */
function signatureOf(
  { secretKey }: Credentials,
  request: SignedRequest,
  headers: Record<string, string>,
  payloadHash: string,
): string {
  const lines = Object.entries(headers).map(([name, value]) => `${name}:${value}`)
  const names = Object.keys(headers).join(';')
  const canonical = [
    request.method,
    request.path,
    canonicalQuery(request.query),
    ...lines,
    '',
    names,
    payloadHash,
  ]
  const text = [algorithm, timeOf(request), scopeOf(request), hashOf(canonical.join('\n'))].join('\n')
  let key: Uint8Array = utf8ToBytes(`AWS4${secretKey}`)
  for (const step of [...scopeOf(request).split('/'), text]) key = hmac(sha256, key, utf8ToBytes(step))
  return bytesToHex(key)
}

function canonicalQuery(query: Query): string {
  return Object.entries(query)
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .flatMap(([name, value]) => (value === undefined ? [] : `${name}=${percentEncode(value)}`))
    .join('&')
}

function timeOf({ nowMs }: SignedRequest): string {
  return new Date(nowMs).toISOString().replace(/[-:]|\.\d{3}/g, '')
}

function scopeOf(request: SignedRequest): string {
  return `${timeOf(request).slice(0, 8)}/us-east-1/s3/aws4_request`
}

export function hashOf(text: string): string {
  return bytesToHex(sha256(utf8ToBytes(text)))
}
