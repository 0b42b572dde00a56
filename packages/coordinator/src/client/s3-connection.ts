// Signed requests without a body to the S3 port of Backpack, for the functions of the client.
import {
  bucketNameRule,
  childrenOf,
  ClusterError,
  isBucketName,
  messageOf,
  parseXmlDocument,
  percentEncode,
  Secret,
  signRequest,
} from '@backpack/protocol'
import { within } from '@backpack/system'
import { once } from 'node:events'
import { type IncomingMessage, request as requestHttp } from 'node:http'
import { request as requestHttps } from 'node:https'
import * as z from 'zod'

/** A scan sends something every few seconds, unless a lookup waits for busy disks. */
const silenceMsMax = 120_000
const errorBytesMax = 16 * 1024

/** The first four are named as in the AWS SDK, so one object can configure both. */
export interface BucketAccess {
  /** The address of Backpack, such as `http://127.0.0.1:12002`. */
  readonly endpoint: string
  /** A key that may read the bucket. Only a bucket without any key needs none. */
  readonly credentials?: { readonly accessKeyId: string; readonly secretAccessKey: string } | undefined
  /** Default: `us-east-1`. */
  readonly region?: string | undefined
  /** The bucket is always in the path. */
  readonly forcePathStyle?: boolean | undefined
  readonly bucket: string
  readonly signal?: AbortSignal | undefined
}

export const accessSchema = z.strictObject({
  endpoint: z
    .string()
    .refine(
      (text) => /^https?:\/\/[^/?#@]+\/?$/.test(text) && URL.canParse(text),
      'must be like https://photos.example.com, without a path',
    )
    .transform((text) => new URL(text)),
  credentials: z.object({ accessKeyId: z.string().min(1), secretAccessKey: z.string().min(1) }).optional(),
  region: z
    .string()
    .regex(/^[\w-]{1,64}$/, 'must be like us-east-1')
    .default('us-east-1'),
  forcePathStyle: z.literal(true).optional(),
  bucket: z.string().refine(isBucketName, `must be ${bucketNameRule}`),
  signal: z.instanceof(AbortSignal).optional(),
})

export type ParsedAccess = z.output<typeof accessSchema>

interface Wanted {
  readonly method?: 'GET' | 'POST'
  readonly key?: string
  readonly query?: Readonly<Record<string, string | undefined>>
  readonly headers?: Readonly<Record<string, string>>
}

/** Resolves for a status of 2xx. Throws GATEWAY_AWAY, REQUEST_REFUSED, and the reason of the signal. */
export async function requestBucket(
  { endpoint, credentials, region, bucket, signal }: ParsedAccess,
  { method = 'GET', key, query = {}, headers = {} }: Wanted,
): Promise<ResponseReader> {
  signal?.throwIfAborted()
  const path = [bucket, ...(key?.split('/') ?? [])].map(percentEncode).join('/')
  const pairs = Object.entries(query).flatMap(([name, value]) =>
    value === undefined ? [] : `${name}=${percentEncode(value)}`,
  )
  const target = `/${path}${pairs.length === 0 ? '' : '?'}${pairs.join('&')}`
  const signer = credentials && {
    id: credentials.accessKeyId,
    secret: new Secret(credentials.secretAccessKey),
    token: undefined,
  }
  const signed = signRequest({ endpoint, region, key: signer }, { method, target, headers })
  const send = endpoint.protocol === 'https:' ? requestHttps : requestHttp
  const request = send(endpoint, { method, path: target, headers: { ...headers, ...signed }, signal })
  request.on('error', () => undefined).end()
  let reader: ResponseReader
  try {
    const responded = once(request, 'response') as Promise<[IncomingMessage]>
    const [response] = await unlessSilent(responded, endpoint.origin, signal)
    reader = new ResponseReader(response, endpoint.origin, signal)
  } catch (error) {
    request.destroy()
    throw error
  }
  const { statusCode: status = 0 } = reader.response
  if (status >= 200 && status < 300) return reader
  const text = await reader.text(errorBytesMax).catch(() => '')
  // A proxy may respond with anything.
  const error = await parseXmlDocument(Buffer.from(text), 'Error', (why) => new Error(why)).catch(
    () => undefined,
  )
  const textOf = (name: string) => error && childrenOf(error, name)[0]?.text
  throw refusal({ status, code: textOf('Code'), message: textOf('Message') })
}

/** `code` is that of S3. */
export function refusal({
  status,
  code,
  message,
}: Record<'code' | 'message', string | undefined> & { status: number }): ClusterError {
  const text = `${code ?? `Status ${status}`}: ${message ?? 'The request was refused'}`
  return new ClusterError('REQUEST_REFUSED', text, { status, code })
}

async function unlessSilent<Result>(
  waiting: Promise<Result>,
  origin: string,
  signal: AbortSignal | undefined,
): Promise<Result> {
  try {
    const result = await within(silenceMsMax, waiting)
    if (result === undefined) throw new Error(`nothing has arrived for ${silenceMsMax / 1000} s`)
    return result
  } catch (cause) {
    signal?.throwIfAborted()
    throw new ClusterError('GATEWAY_AWAY', `The connection to ${origin} has failed: ${messageOf(cause)}`, {
      cause,
    })
  }
}

/** One read at a time. Each throws GATEWAY_AWAY and the reason of the signal. */
export class ResponseReader {
  readonly response: IncomingMessage
  readonly #chunks: AsyncIterator<Buffer>
  readonly #origin: string
  readonly #signal: AbortSignal | undefined
  #rest: Buffer = Buffer.alloc(0)

  constructor(response: IncomingMessage, origin: string, signal: AbortSignal | undefined) {
    this.response = response.on('error', () => undefined)
    this.#chunks = response[Symbol.asyncIterator]()
    this.#origin = origin
    this.#signal = signal
  }

  /** At least one byte. The end of the response is an error. */
  async some(bytesMax: number): Promise<Buffer> {
    if (!(await this.#fill()))
      throw new ClusterError('GATEWAY_AWAY', `The response of ${this.#origin} has ended too early`)
    const bytes = this.#rest.subarray(0, bytesMax)
    this.#rest = this.#rest.subarray(bytes.length)
    return bytes
  }

  async exactly(sizeBytes: number): Promise<Buffer> {
    const bytes = Buffer.allocUnsafe(sizeBytes)
    for (let at = 0; at < sizeBytes;) at += (await this.some(sizeBytes - at)).copy(bytes, at)
    return bytes
  }

  /** Closes the response. */
  async text(bytesMax: number): Promise<string> {
    const chunks: Buffer[] = []
    try {
      for (let left = bytesMax; left > 0 && (await this.#fill()); left -= (chunks.at(-1) as Buffer).length)
        chunks.push(await this.some(left))
      return Buffer.concat(chunks).toString()
    } finally {
      this.close()
    }
  }

  close(): void {
    this.response.destroy()
  }

  async #fill(): Promise<boolean> {
    if (this.#rest.length > 0) return true
    const next = await unlessSilent(this.#chunks.next(), this.#origin, this.#signal)
    if (next.done !== true) this.#rest = next.value
    return next.done !== true
  }
}
