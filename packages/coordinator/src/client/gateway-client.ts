// A client of the gateway. It signs its requests, and makes links for others. Use one client per gateway, and close() it.
import {
  type BlobHeaders,
  ClusterError,
  codeOf,
  metadataOfOptions,
  headersOfMetadata,
  pathOfName,
  Secret,
  signedText,
  signText,
  checkName,
  refuseDemands,
} from '@backpack/protocol'
import { exactBody } from '@backpack/store-client'
import type { IncomingHttpHeaders } from 'node:http'
import { Readable } from 'node:stream'
import { Pool } from 'undici'
import { signLink, expiresAtSecondsMax } from './sign-link.js'
import { problemsOf } from '@backpack/system'
import { idTextSchema } from '@backpack/cluster-model'
import * as z from 'zod'

export interface GatewayClientOptions {
  /** The address of the gateway: `http://host:port` or `https://host:port`. */
  readonly url: string
  /** The user who signs requests. Without a user, requests are not signed. */
  readonly user?: string
  /** The user's token in the ACL of the buckets it uses. */
  readonly token?: string
  /** How long its signatures are valid, in whole seconds. Default: 60. */
  readonly validSeconds?: number
  /** A request fails after being idle for this long. Default: 30 s. */
  readonly silenceMs?: number
}

export interface UploadOptions {
  /** If undefined, the gateway chooses the bucket. */
  readonly bucket?: string
  readonly contentType?: string
  /**
   * Cache-Control, Content-Disposition, Content-Encoding, Content-Language, Expires and `x-amz-meta-…`. Readers of the blob receive
   * them with it.
   */
  readonly headers?: BlobHeaders
  /** The expiry, after which the blob counts as deleted. Milliseconds since 1970, rounded up to whole seconds. */
  readonly expiresAtMs?: number
  /** The size of the body. A stream needs it. If it has another size, upload() throws TypeError, and nothing is stored. */
  readonly sizeBytes?: number
}

/** Where a blob is after an upload. */
export interface Uploaded {
  readonly bucket: string
  readonly key: string
  /** Includes the quotes. */
  readonly etag: string
  /** How many copies exist now. The others are queued. */
  readonly copies: number
}

export interface Fetched {
  /** 200, or 206 for a range. */
  readonly status: number
  readonly headers: IncomingHttpHeaders
  /** The caller must read it to its end or destroy it. */
  readonly body: Readable
}

export interface LinkOptions {
  /** Default: GET, which also allows HEAD. */
  readonly method?: 'GET' | 'PUT' | 'POST'
  readonly bucket?: string
  readonly key: string
  /** How long the link is valid from now on: whole seconds, at least 1. */
  readonly validSeconds: number
}

const defaultValidSeconds = 60
const defaultSilenceMs = 30_000
const replySchema = z.object({ bucket: z.string(), key: z.string() })
const errorResponseBytesMax = 64 * 1024
const connectionsMax = 128

// Arguments are validated before anything is signed or sent. The schemas reject what the gateway would refuse, and what would address a
// blob other than the intended one.
const validMessage = 'must be a whole number of seconds, 1 or more'

const validSecondsSchema = z
  .int(validMessage)
  .min(1, validMessage)
  .refine(
    (seconds) => Date.now() / 1000 + seconds <= expiresAtSecondsMax,
    'is larger than the gateway accepts',
  )

const placeShape = { bucket: idTextSchema, key: z.string('must be a string') }

const blobSchema = z.object(placeShape)

const uploadSchema = z.object({
  bucket: placeShape.bucket.optional(),
  key: placeShape.key,
  contentType: z.string('must be a string').optional(),
  sizeBytes: z.int('must be a whole number of bytes').min(0, 'must be 0 or more').optional(),
})

const linkSchema = z
  .strictObject({
    method: z.enum(['GET', 'PUT', 'POST'], 'must be GET (which includes HEAD), PUT or POST').default('GET'),
    bucket: placeShape.bucket.optional(),
    key: placeShape.key,
    validSeconds: validSecondsSchema,
  })
  .refine(({ method, bucket }) => bucket !== undefined || method !== 'GET', {
    path: ['bucket'],
    message: 'is required, except for an upload',
  })

const clientSchema = z.object({ validSeconds: validSecondsSchema.optional() })

export class GatewayClient implements AsyncDisposable {
  readonly #options: GatewayClientOptions
  readonly #token: Secret | undefined
  readonly #pool: Pool

  /** Throws TypeError for an invalid URL or `validSeconds`, and for a user without a token. Connects at the first request. */
  constructor(options: GatewayClientOptions) {
    if ((options.user === undefined) !== (options.token === undefined)) {
      throw new TypeError('A user and a token must be given together')
    }
    checkClient(options)
    this.#options = options
    this.#token = options.token === undefined ? undefined : new Secret(options.token)
    const silenceMs = options.silenceMs ?? defaultSilenceMs
    const { origin } = new URL(options.url)
    this.#pool = new Pool(origin, {
      connections: connectionsMax,
      allowH2: false,
      headersTimeout: silenceMs,
      bodyTimeout: silenceMs,
    })
  }

  /**
   * Resolves when the blob is safe: one node has it, and each other node has it or a task for it. Like every call, throws
   * REQUEST_REFUSED (details.status, and the gateway's message) and GATEWAY_AWAY. Before anything is sent, throws
   * NAME_INVALID, NAME_RESERVED or NAME_TOO_LONG for the key, HEADERS_INVALID for `headers` and `expiresAtMs`, and TypeError for any
   * other argument.
   */
  async upload(key: string, body: Uint8Array | Readable, options: UploadOptions = {}): Promise<Uploaded> {
    const { bucket, contentType } = options
    checkUpload({ ...options, key })
    refuseDemands(options)
    const sizeBytes = body instanceof Uint8Array ? body.byteLength : options.sizeBytes
    if (!(body instanceof Uint8Array) && !isStream(body)) {
      throw new TypeError(
        'body: must be a Uint8Array, such as a Buffer, or a Readable; for a string, use Buffer.from(text)',
      )
    }
    if (sizeBytes === undefined) throw new TypeError('The size of a stream is required')
    const path = bucket === undefined ? `/nobucket_upload/${key}` : `/upload/${bucket}/${key}`
    const headers = {
      'content-length': String(sizeBytes),
      ...(contentType === undefined ? {} : { 'content-type': contentType }),
      ...headersOfMetadata(metadataOfOptions(options)),
    }
    const sent = body instanceof Uint8Array ? body : exactBody(iterable(body), sizeBytes)
    const pending = this.#request('PUT', path, { headers, body: sent })
    const response = await pending.catch((error: unknown) => {
      if (!(body instanceof Uint8Array)) body.destroy()
      throw error
    })
    if (response.status !== 200) throw await errorResponseOf(response)
    const reply = await this.#parseReply(response)
    const copies = Number(response.headers['x-backpack-copies'] ?? 1)
    return { bucket: reply.bucket, key: reply.key, etag: response.headers.etag ?? '', copies }
  }

  /** Undefined if there is no such blob. `range` is written as in HTTP: `bytes=0-99`. */
  async get(
    bucket: string,
    key: string,
    { range }: { readonly range?: string } = {},
  ): Promise<Fetched | undefined> {
    checkBlob({ bucket, key })
    const headers = range === undefined ? {} : { range }
    const response = await this.#request('GET', `/get/${bucket}/${key}`, { headers })
    if (response.status === 200 || response.status === 206) return response
    const failure = await errorResponseOf(response)
    if (response.status === 404) return undefined
    throw failure
  }

  /** Whether there was such a blob. */
  async delete(bucket: string, key: string): Promise<boolean> {
    checkBlob({ bucket, key })
    const response = await this.#request('POST', `/delete/${bucket}/${key}`, {
      headers: { 'content-length': '0' },
    })
    if (response.status === 200) {
      await textOf(response.body)
      return true
    }
    const failure = await errorResponseOf(response)
    if (response.status === 404) return false
    throw failure
  }

  /**
   * Returns a complete URL that anybody can use until it expires. Sends no request. Throws TypeError if the client has no
   * user or the link would be useless, and NAME_INVALID, NAME_RESERVED or NAME_TOO_LONG for the key.
   */
  sign(options: LinkOptions): string {
    const { user } = this.#options
    if (user === undefined || this.#token === undefined)
      throw new TypeError('Signing a link requires a user and a token')
    const { method, bucket, key, validSeconds } = parseLink(options)
    const handler = method === 'GET' ? 'get' : 'upload'
    const path = bucket === undefined ? `/nobucket_upload/${key}` : `/${handler}/${bucket}/${key}`
    const expiresAtSeconds = Math.floor(Date.now() / 1000) + validSeconds
    return (
      new URL(this.#options.url).origin +
      signLink({ method, path, user, expiresAtSeconds, token: this.#token })
    )
  }

  /** Closes every connection and aborts the requests on it. Idempotent. */
  async close(): Promise<void> {
    if (!this.#pool.destroyed) await this.#pool.destroy()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #parseReply({ body, status }: Fetched): Promise<z.output<typeof replySchema>> {
    const text = await textOf(body)
    try {
      return replySchema.parse(JSON.parse(text))
    } catch (cause) {
      const message = `The server at ${this.#options.url} is not a gateway`
      throw new ClusterError('REQUEST_REFUSED', message, { status, cause })
    }
  }

  async #request(
    method: 'GET' | 'PUT' | 'POST',
    path: string,
    {
      headers,
      body,
    }: { readonly headers: Record<string, string>; readonly body?: Uint8Array | AsyncIterable<Buffer> },
  ): Promise<Fetched> {
    const signed = this.#sign(method, path)
    const target = pathOfName(path.slice(1)) + signed.query
    try {
      const response = await this.#pool.request({
        method,
        path: target,
        headers: { ...headers, ...signed.headers },
        // undici accepts any iterable, although its types do not declare that.
        body: (body ?? null) as Uint8Array | null,
      })
      return { status: response.statusCode, headers: response.headers, body: response.body }
    } catch (cause) {
      // A header has an invalid value, so nothing was sent.
      if ((cause as { code?: unknown }).code === 'UND_ERR_INVALID_ARG') {
        throw new TypeError((cause as Error).message, { cause })
      }
      if (codeOf(cause) === 'COPY_DAMAGED') {
        throw new TypeError(`sizeBytes: ${(cause as Error).message}`, { cause })
      }
      const message = `The gateway at ${this.#options.url} is unreachable: ${(cause as Error).message}`
      throw new ClusterError('GATEWAY_AWAY', message, { cause })
    }
  }

  /** Signs with the Authorization header, because logs of URLs do not show it. The expiry time is in the query. */
  #sign(method: string, path: string): { query: string; headers: Record<string, string> } {
    const { user, validSeconds = defaultValidSeconds } = this.#options
    if (user === undefined || this.#token === undefined) return { query: '', headers: {} }
    const expires = String(Math.floor(Date.now() / 1000) + validSeconds)
    const text = signedText({ method, path, query: [['expires', expires]] })
    const authorization = `Backpack ${Buffer.from(user, 'utf8').toString('latin1')}:${signText(this.#token, text)}`
    return { query: `?expires=${expires}`, headers: { authorization } }
  }
}

/** Legacy streams can only be piped. */
function iterable(body: Readable): AsyncIterable<Buffer> {
  return Symbol.asyncIterator in body ? body : new Readable().wrap(body)
}

/** The class is not checked, because the stream may come from another package than node:stream. */
function isStream(body: unknown): boolean {
  return typeof (body as Partial<Readable> | null | undefined)?.pipe === 'function'
}

async function errorResponseOf({ status, body }: Fetched): Promise<ClusterError> {
  const text = (await textOf(body)).trim()
  return new ClusterError('REQUEST_REFUSED', `The gateway answered ${status}: ${text}`, { status })
}

async function textOf(body: Readable): Promise<string> {
  const chunks: Buffer[] = []
  let bytes = 0
  try {
    for await (const chunk of body as AsyncIterable<Buffer>) {
      chunks.push(chunk)
      bytes += chunk.length
      if (bytes > errorResponseBytesMax) break
    }
  } catch (cause) {
    throw new ClusterError(
      'GATEWAY_AWAY',
      `The gateway's response was interrupted: ${(cause as Error).message}`,
      {
        cause,
      },
    )
  }
  return Buffer.concat(chunks).toString('utf8')
}

/** Throws TypeError. */
function checkClient(options: { readonly validSeconds?: number | undefined }): void {
  parse(clientSchema, options)
}

/** Throws TypeError with every problem. Checks the key like checkName(). */
function checkBlob(place: unknown): void {
  checkName(parse(blobSchema, place).key)
}

/** Like checkBlob(), but the bucket is optional. */
function checkUpload(upload: unknown): void {
  checkName(parse(uploadSchema, upload).key)
}

/** Like checkBlob(). Returns the link with the default method filled in. */
function parseLink(link: unknown): z.output<typeof linkSchema> {
  const parsed = parse(linkSchema, link)
  checkName(parsed.key)
  return parsed
}

function parse<Schema extends z.ZodType>(schema: Schema, value: unknown): z.output<Schema> {
  const parsed = schema.safeParse(value)
  if (parsed.success) return parsed.data
  const problems = problemsOf(parsed.error, 'options')
  throw new TypeError(problems.join('; '))
}
