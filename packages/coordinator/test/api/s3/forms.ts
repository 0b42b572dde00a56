// Builds POST forms, and signs forms and links as Amazon documents it for Signature Version 4 and 2.
import { createHmac } from 'node:crypto'
import { tokenOf } from './signing.js'

export type Fields = Readonly<Record<string, string>>
export type Part = readonly [name: string, value: Buffer | string, fileName?: string]

export const formType = 'multipart/form-data; boundary=--cut'

export function formOf(parts: readonly Part[]): Buffer {
  const pieces = parts.flatMap(([name, value, fileName]) => [
    `----cut\r\nContent-Disposition: form-data; name="${name}"`,
    fileName === undefined ? '' : `; filename="${fileName}"\r\nContent-Type: text/html`,
    '\r\n\r\n',
    value,
    '\r\n',
  ])
  return Buffer.concat([...pieces, '----cut--\r\n'].map((piece) => Buffer.from(piece)))
}

export const base64Of = (document: unknown) => Buffer.from(JSON.stringify(document)).toString('base64')

interface Signer {
  readonly user?: string
  readonly token?: string
}

export interface PolicyOptions extends Signer {
  readonly version?: 2 | 4
  readonly expiresAtMs?: number
}

/** The fields with the policy and its signature. */
export function signPolicy(conditions: readonly unknown[], options: PolicyOptions = {}): Fields {
  const { version = 4, user = 'wendy', token = tokenOf(user), expiresAtMs = Date.now() + 600_000 } = options
  const expiration = new Date(expiresAtMs).toISOString()
  if (version === 2) {
    const policy = base64Of({ expiration, conditions })
    return { AWSAccessKeyId: user, policy, signature: signV2(policy, token) }
  }
  const scope = ['20260101', 'us-east-1', 's3', 'aws4_request']
  const fields = {
    'X-Amz-Algorithm': 'AWS4-HMAC-SHA256',
    'X-Amz-Credential': [user, ...scope].join('/'),
    'X-Amz-Date': '20260101T000000Z',
  }
  const own = Object.entries(fields).map(([name, value]) => ({ [name]: value }))
  const Policy = base64Of({ expiration, conditions: [...conditions, ...own] })
  let key = Buffer.from(`AWS4${token}`)
  for (const text of [...scope, Policy]) key = createHmac('sha256', key).update(text).digest()
  return { ...fields, Policy, 'X-Amz-Signature': key.toString('hex') }
}

export interface LinkOptions extends Signer {
  readonly md5?: string
  readonly type?: string
  /** Each ends with a line break. */
  readonly amzLines?: string
  readonly expiresAtMs?: number
}

/** The parameters that sign `line`, a method and a resource, with Version 2. */
export function signLinkV2(line: string, options: LinkOptions = {}): string {
  const { user = 'wendy', token = tokenOf(user), md5 = '', type = '', amzLines = '' } = options
  const [method, ...resource] = line.split(' ')
  const Expires = String(Math.floor((options.expiresAtMs ?? Date.now() + 600_000) / 1000))
  const Signature = signV2([method, md5, type, Expires, amzLines + resource.join(' ')].join('\n'), token)
  return new URLSearchParams({ AWSAccessKeyId: user, Expires, Signature }).toString()
}

function signV2(text: string, token: string): string {
  return createHmac('sha1', token).update(text).digest('base64')
}
