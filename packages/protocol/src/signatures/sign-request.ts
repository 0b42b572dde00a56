// AWS Signature Version 4 with an unsigned payload. The usual signers hash header values as UTF-8 text, but a stored header is bytes.
import type { Secret } from './secret.js'
import { signingKey, sigV4Algorithm, sigV4Scope, sigV4Time, stringToSign } from './sigv4.js'

const payload = 'UNSIGNED-PAYLOAD'
/** Proxies change these. */
const unsigned = new Set(['accept-encoding', 'range'])

export interface RequestSigner {
  readonly endpoint: URL
  readonly region: string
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
  { endpoint, region, key }: RequestSigner,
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
