// The steps of AWS Signature Version 4 that signing and verifying share, and presigned URLs. Pure.
import { createHmac, hash } from 'node:crypto'
import { HmacKey } from './hmac-key.js'
import type { Secret } from './secret.js'
import { percentEncode } from './signed-text.js'

export const sigV4Algorithm = 'AWS4-HMAC-SHA256'
export const linkSecondsMax = 7 * 86_400

type QueryPairs = readonly (readonly [name: string, value: string])[]

export interface LinkSigner {
  readonly accessKey: string
  readonly secretKey: Secret
  readonly region: string
  readonly signedAtMs: number
  /** Counted from `signedAtMs`, and at most `linkSecondsMax`. */
  readonly validSeconds: number
}

/** A URL for GET whose signature covers `parameters`. `path` is percent-encoded. */
export function presignedUrl(
  { endpoint, path, parameters }: { endpoint: URL; path: string; parameters: QueryPairs },
  { accessKey, secretKey, region, signedAtMs, validSeconds }: LinkSigner,
): string {
  const time = sigV4Time(signedAtMs)
  const scope = sigV4Scope(time, region)
  const query = canonicalQuery([
    ...parameters,
    ['X-Amz-Algorithm', sigV4Algorithm],
    ['X-Amz-Credential', `${accessKey}/${scope}`],
    ['X-Amz-Date', time],
    ['X-Amz-Expires', String(validSeconds)],
    ['X-Amz-SignedHeaders', 'host'],
  ])
  const canonical = `GET\n${path}\n${query}\nhost:${endpoint.host}\n\nhost\nUNSIGNED-PAYLOAD`
  const signature = signingKey(secretKey, scope).sign(stringToSign({ time, scope }, canonical))
  return `${endpoint.origin}${path}?${query}&X-Amz-Signature=${signature}`
}

/** `20130524T000000Z` */
export function sigV4Time(timeMs: number): string {
  return new Date(timeMs).toISOString().replace(/[-:]|\.\d+/g, '')
}

/** `20130524/us-east-1/s3/aws4_request` */
export function sigV4Scope(time: string, region: string): string {
  return `${time.slice(0, 8)}/${region}/s3/aws4_request`
}

export function stringToSign(
  { time, scope }: { readonly time: string; readonly scope: string },
  canonicalRequest: string | Buffer,
): string {
  return `${sigV4Algorithm}\n${time}\n${scope}\n${hash('sha256', canonicalRequest)}`
}

/** Takes decoded names and values, and leaves out the signature. */
export function canonicalQuery(parameters: QueryPairs): string {
  const encoded: (readonly [name: string, value: string])[] = []
  let isSorted = true
  for (const [sent, value] of parameters) {
    if (sent === 'X-Amz-Signature') continue
    const name = percentEncode(sent)
    if (name <= (encoded.at(-1)?.[0] ?? '')) isSorted = false
    encoded.push([name, percentEncode(value)])
  }
  // Most clients send them in this order. A space sorts before every character of a name, which `=` does not.
  if (!isSorted) encoded.sort((one, other) => (one.join(' ') < other.join(' ') ? -1 : 1))
  let query = ''
  for (const [name, value] of encoded) query += `${query === '' ? '' : '&'}${name}=${value}`
  return query
}

/** Links signed on eight different days can be valid at once. Any client can name additional regions. */
const keysPerTokenMax = 32
const signingKeys = new WeakMap<Secret, Map<string, HmacKey>>()

/** A key takes four HMACs to derive, and is good for a day. */
export function signingKey(token: Secret, scope: string): HmacKey {
  const keys = signingKeys.get(token) ?? new Map<string, HmacKey>()
  const known = keys.get(scope)
  if (known !== undefined) return known
  let bytes: Buffer = Buffer.from(`AWS4${token.reveal()}`)
  for (const step of scope.split('/')) bytes = createHmac('sha256', bytes).update(step).digest()
  const key = new HmacKey('sha256', bytes)
  if (keys.size >= keysPerTokenMax) keys.clear()
  signingKeys.set(token, keys.set(scope, key))
  return key
}
