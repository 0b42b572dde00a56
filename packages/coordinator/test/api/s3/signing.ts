// Signs requests with the signer of the AWS SDK, and frames bodies.
import { SignatureV4 } from '@smithy/signature-v4'
import { createHash, createHmac, hash } from 'node:crypto'
import { crc32 } from 'node:zlib'

export interface RequestToSign {
  /** Default: anonymous. */
  readonly user?: string | undefined
  readonly token?: string
  readonly region?: string
  readonly atMs?: number
  /** Makes it a presigned link. */
  readonly expiresIn?: number
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: Buffer | string
  readonly framing?: keyof typeof framings | undefined
  /** Default: the CRC-32 of the body. */
  readonly trailer?: string
}

export interface Prepared {
  method: string
  target: string
  headers: Record<string, string>
  body: Buffer
}

export const framings = {
  signed: 'STREAMING-AWS4-HMAC-SHA256-PAYLOAD',
  'signed with trailer': 'STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER',
  unsigned: 'STREAMING-UNSIGNED-PAYLOAD-TRAILER',
}

export const tokenOf = (user: string) => `the token of ${user}`

export function crc32Of(body: Buffer | string): string {
  return Buffer.from(crc32(body).toString(16).padStart(8, '0'), 'hex').toString('base64')
}

class Sha256 {
  readonly #hash

  constructor(key?: unknown) {
    this.#hash = key === undefined ? createHash('sha256') : createHmac('sha256', key as Uint8Array)
  }

  update(bytes: unknown): void {
    this.#hash.update(bytes as Uint8Array)
  }

  async digest(): Promise<Uint8Array> {
    return this.#hash.digest()
  }
}

export async function prepare(
  method: string,
  target: string,
  requested: RequestToSign = {},
): Promise<Prepared> {
  const { user, token = tokenOf(user ?? ''), region = 'us-east-1', framing, expiresIn } = requested
  const body = Buffer.from(requested.body ?? '')
  const trailer =
    framing === 'signed' ? undefined : (requested.trailer ?? `x-amz-checksum-crc32:${crc32Of(body)}`)
  const headers = {
    host: 'backpack.test',
    ...(framing && {
      'x-amz-content-sha256': framings[framing],
      'content-encoding': 'aws-chunked',
      'x-amz-decoded-content-length': String(body.length),
      ...(trailer && { 'x-amz-trailer': trailer.split(':')[0]! }),
    }),
    ...requested.headers,
  }
  if (user === undefined)
    return { method, target, headers, body: framing ? await frame(body, trailer) : body }
  const credentials = { accessKeyId: user, secretAccessKey: token }
  const signer = new SignatureV4({ credentials, region, service: 's3', sha256: Sha256, uriEscapePath: false })
  const signingDate = new Date(requested.atMs ?? Date.now())
  const [path = '', search] = target.split('?')
  const query = Object.fromEntries(new URLSearchParams(search))
  const request = { method, protocol: 'http:', hostname: headers.host, path, query, headers, body }
  if (expiresIn !== undefined) {
    const unsigned = { ...request, headers: { ...headers, 'X-Amz-Content-Sha256': 'UNSIGNED-PAYLOAD' } }
    const link = await signer.presign(unsigned, { signingDate, expiresIn })
    return {
      method,
      target: `${path}?${new URLSearchParams(link.query as Record<string, string>)}`,
      headers: link.headers,
      body,
    }
  }
  const { headers: signed } = await signer.sign(request, { signingDate })
  const time = signed['x-amz-date']!
  let previous = signed['authorization']!.slice(-64)
  const signNext: SignNext = async (kind, hashes) => {
    const lines = [
      `AWS4-HMAC-SHA256-${kind}`,
      time,
      `${time.slice(0, 8)}/${region}/s3/aws4_request`,
      previous,
      hashes,
    ]
    return (previous = await signer.sign(lines.join('\n'), { signingDate }))
  }
  const sent = framing ? await frame(body, trailer, framing === 'unsigned' ? undefined : signNext) : body
  return { method, target, headers: signed, body: sent }
}

type SignNext = (kind: string, hashes: string) => Promise<string>

async function frame(body: Buffer, trailer: string | undefined, sign?: SignNext): Promise<Buffer> {
  const headOf = async (data: Buffer) => {
    const signature = await sign?.('PAYLOAD', `${hash('sha256', '')}\n${hash('sha256', data)}`)
    return `${data.length.toString(16)}${signature ? `;chunk-signature=${signature}` : ''}\r\n`
  }
  let text = ''
  for (let at = 0; at < body.length; at += 16_384) {
    const data = body.subarray(at, at + 16_384)
    text += `${await headOf(data)}${data.toString('latin1')}\r\n`
  }
  text += await headOf(Buffer.alloc(0))
  if (trailer) text += `${trailer}\r\n`
  if (trailer && sign)
    text += `x-amz-trailer-signature:${await sign('TRAILER', hash('sha256', `${trailer}\n`))}\r\n`
  return Buffer.from(`${text}\r\n`, 'latin1')
}

/** The request up to its body. */
export function headOf({ method, target, headers, body }: Prepared): string {
  const hasLength = (body.length > 0 || method === 'PUT') && headers['transfer-encoding'] === undefined
  const lines = Object.entries({ ...(hasLength && { 'content-length': body.length }), ...headers })
  return `${method} ${target} HTTP/1.1\r\n${lines.map(([name, value]) => `${name}: ${value}\r\n`).join('')}\r\n`
}

export function bytesOf(request: Prepared): Buffer {
  const { headers, body } = request
  const [before, after] = headers['transfer-encoding']
    ? [`${body.length.toString(16)}\r\n`, '\r\n0\r\n\r\n']
    : ['', '']
  return Buffer.concat([Buffer.from(headOf(request) + before, 'latin1'), body, Buffer.from(after)])
}
