// AWS Signature Version 4 with an unsigned payload. The usual signers hash header values as UTF-8 text, but a stored header is bytes.
import {
  type Secret,
  signingKey,
  sigV4Algorithm,
  sigV4Scope,
  sigV4Time,
  stringToSign,
} from '@backpack/protocol'
import type { OpenProxied } from '@backpack/store-client'

const payload = 'UNSIGNED-PAYLOAD'
/** Proxies change these. */
const unsigned = new Set(['accept-encoding', 'range'])

export interface S3Address {
  readonly endpoint: URL
  readonly region: string
  readonly bucket: string
  /** The host of the endpoint names the bucket, so the paths of requests do not. */
  readonly isBucketInHost?: boolean
  readonly proxy?: OpenProxied | undefined
  /** Undefined: requests are not signed. */
  readonly key:
    | { readonly id: string; readonly secret: Secret; readonly token: Secret | undefined }
    | undefined
}

interface UnsignedRequest {
  readonly method: string
  /** Percent-encoded in the canonical way, with `=` after every name in the query. */
  readonly target: string
  /** By lower-case name. Each character of a value is one byte. */
  readonly headers: Readonly<Record<string, string>>
}

/** Returns the headers to add. */
export function signRequest(
  { endpoint, region, key }: S3Address,
  { method, target, headers }: UnsignedRequest,
): Record<string, string> {
  if (key === undefined) return {}
  const time = sigV4Time(Date.now())
  const added = {
    host: endpoint.host,
    'x-amz-content-sha256': payload,
    'x-amz-date': time,
    ...(key.token && { 'x-amz-security-token': key.token.reveal() }),
  }
  const signed = Object.entries({ ...headers, ...added })
    .filter(([name]) => !unsigned.has(name))
    .sort(([one], [other]) => (one < other ? -1 : 1))
  const names = signed.map(([name]) => name).join(';')
  const lines = signed.map(([name, value]) => `${name}:${value.split(/[ \t]/).filter(Boolean).join(' ')}\n`)
  const [path, query = ''] = target.split('?')
  const canonical = [method, path, query.split('&').sort().join('&'), lines.join(''), names, payload]
  const scope = sigV4Scope(time, region)
  const text = stringToSign({ time, scope }, Buffer.from(canonical.join('\n'), 'latin1'))
  const signature = signingKey(key.secret, scope).sign(text)
  const fields = `Credential=${key.id}/${scope}, SignedHeaders=${names}, Signature=${signature}`
  return { ...added, authorization: `${sigV4Algorithm} ${fields}` }
}

/** MinIO also treats the white space of Unicode as spaces when it verifies a signature. Undefined if the headers have none. */
export function withPlainSpaces(headers: UnsignedRequest['headers']): UnsignedRequest['headers'] | undefined {
  const entries = Object.entries(headers).map(([name, value]) => {
    // The UTF-8 of U+0085, U+00A0, U+1680, U+2000 to U+200A, U+2028, U+2029, U+202F, U+205F and U+3000.
    const spaces = /\xc2[\x85\xa0]|\xe1\x9a\x80|\xe2\x80[\x80-\x8a\xa8\xa9\xaf]|\xe2\x81\x9f|\xe3\x80\x80/g
    return [name, value.replace(spaces, ' ')] as const
  })
  return entries.some(([name, value]) => value !== headers[name]) ? Object.fromEntries(entries) : undefined
}
