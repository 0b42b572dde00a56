// A bucket of a service that speaks S3. Transient failures are retried with backoff.
import { detailOf, percentEncode, signRequest, type Tags } from '@backpack/protocol'
import { type NodeResponse, readText } from '@backpack/store-client'
import { Backoff } from '@backpack/system'
import { Readable } from 'node:stream'
import { Daemon, type DaemonRequest, errorBodyBytesMax, systemErrorOf } from '../client/daemon.js'
import {
  bareEtag,
  changedMeanwhile,
  type FoundPhoto,
  type GetOptions,
  type ListingEntry,
  type PhotoService,
  type Retries,
} from '../sources/photo-service.js'
import type { SourceRejection } from '../sources/source.js'
import { connectionErrors, hasCode, TransferError } from '../transfer-error.js'
import {
  isListedObject,
  isWebPage,
  looksLikeObject,
  noListing,
  notFromS3,
  propertiesOfObject,
  readS3Page,
  readIsPublic,
  readTags,
  s3Error,
  type S3Page,
} from './s3-responses.js'
import { type S3Address, withPlainSpaces } from './s3-address.js'

const pageBytesMax = 16 * 1024 * 1024
/** These may concern a single object, unlike an endpoint that cannot be connected to. */
const brokenExchange = new Set(['ECONNRESET', 'EPIPE', 'ETIMEDOUT'])
/** The statuses of a service that has no tagging, or does not show tags to this key. */
const noTagsStatuses: readonly unknown[] = [400, 403, 404, 405, 501]
/** How services refuse a prefix that none of their keys can have. */
const invalidKeyCodes =
  /^(?:XMinioInvalid\w+Name|KeyTooLong(?:Error)?|Invalid(?:Argument|URI|Request|ObjectName))$/

type Headers = Readonly<Record<string, string>>

interface S3PhotosOptions {
  readonly connectionsMax: number
  /** How long a request is retried. */
  readonly waitMs: number
  /** Ends the requests that have no signal of their own. */
  readonly signal: AbortSignal
}

export class S3Photos implements PhotoService {
  readonly #address: S3Address
  readonly #options: S3PhotosOptions
  readonly #daemon: Daemon
  /** Until then, a failure to connect is most likely a wrong endpoint. */
  #hasResponded = false
  /** Whether an upload has shown that the bucket keeps versions. Deleting an object then removes no data. */
  isVersioned = false
  /** Whether the ETag of the last upload was its MD5. */
  hasMd5Etags = false
  /** Whether a response has shown that the service is MinIO. */
  isMinio = false

  constructor(address: S3Address, options: S3PhotosOptions) {
    const { connectionsMax } = options
    const { endpoint, proxy } = address
    this.#address = address
    this.#options = options
    this.#daemon = new Daemon(endpoint, { connectionsMax, secret: undefined, isForeign: true, proxy })
  }

  async *list(
    prefix: string,
    signal: AbortSignal,
  ): AsyncGenerator<ListingEntry | SourceRejection, void, undefined> {
    let token: string | undefined
    do {
      const page = await this.page(
        token === undefined ? { prefix } : { prefix, 'continuation-token': token },
        signal,
      )
      yield* page.objects
      if (token !== undefined && page.next === token) throw noListing()
      token = page.next
    } while (token !== undefined)
  }

  page(query: Readonly<Record<string, string>>, signal: AbortSignal): Promise<S3Page> {
    const given = Object.entries(query).map(([name, value]) => `&${name}=${percentEncode(value)}`)
    const target = `?list-type=2&encoding-type=url${given.join('')}`
    return this.#retried(signal, async () => {
      const { body } = await this.#send({ method: 'GET', target, signal })
      const page = await readS3Page(await readText(body, pageBytesMax))
      // A cache that ignores the query responds with the listing of another prefix.
      if (!page.objects.every((entry) => mayBeginWith(entry, query['prefix']))) throw noListing()
      return page
    })
  }

  /** The entry of exactly this key in a listing. */
  async listed(key: string, signal: AbortSignal): Promise<ListingEntry | undefined> {
    try {
      const { objects, next } = await this.page({ prefix: key, 'max-keys': '1' }, signal)
      // A page may be empty although more follows.
      for await (const first of objects.length === 0 && next !== undefined
        ? this.list(key, signal)
        : objects) {
        if (!('kind' in first)) return first.name === key ? first : undefined
        if (first.origin === key) throw new TransferError('READ_FAILED', first.reason)
      }
    } catch (error) {
      if (!(error instanceof TransferError && invalidKeyCodes.test(error.code))) throw error
    }
    return undefined
  }

  /** Looks for an object that no listing has shown yet. If the response may be that of a proxy, a listing must confirm it. */
  async lookUp(key: string, signal: AbortSignal): Promise<ListingEntry | undefined> {
    let response: NodeResponse
    try {
      response = await this.#retried(signal, () =>
        this.#send({ method: 'HEAD', target: pathOf(key), signal }),
      )
    } catch (error) {
      const status = detailOf(error, 'status')
      if (status === 404 && detailOf(error, 'isFromS3') === true) return undefined
      // MinIO responds with 400 to a key that it could not store, such as one with a segment of 300 characters.
      if (status !== 404 && status !== 400) throw error
      if ((await this.listed(key, signal)) === undefined) return undefined
      throw status === 404 ? notFromS3() : error
    }
    response.body.resume()
    const isClear = looksLikeObject(response) && response.headers['content-length'] !== undefined
    return isClear ? propertiesOfObject(key, response) : this.#confirm(key, response, signal)
  }

  /** Returns the present entry of the key. Throws unless the response is that object. */
  async #confirm(key: string, response: NodeResponse, signal: AbortSignal): Promise<ListingEntry> {
    response.body.on('error', () => undefined)
    try {
      const listed = await this.listed(key, signal)
      if (listed === undefined || !isListedObject(response, listed)) throw notFromS3()
      return listed
    } catch (error) {
      response.body.destroy()
      // The caller must not take a 404 of the listing for that of the object.
      throw detailOf(error, 'status') === 404 ? notFromS3() : error
    }
  }

  /** `md5` is that of the body, in hex. Returns the checksums in the response. */
  async put(
    name: string,
    { md5, ...given }: Omit<DaemonRequest, 'method' | 'target'> & { readonly md5: string },
  ): Promise<Pick<ListingEntry, 'checksum' | 'md5'>> {
    // Object Lock requires a checksum. This is the only one that all services accept, and R2 refuses a second one.
    const headers = { ...given.headers, 'content-md5': Buffer.from(md5, 'hex').toString('base64') }
    const request = { ...given, headers }
    const send = (signedAs?: Headers) =>
      this.#retried(request.signal, async () => {
        const response = await this.#send({ ...request, method: 'PUT', target: pathOf(name) }, signedAs)
        await readText(response.body, errorBodyBytesMax)
        this.isVersioned ||= (response.headers['x-amz-version-id'] ?? 'null') !== 'null'
        const properties = propertiesOfObject(name, response)
        this.hasMd5Etags = properties.md5 === md5
        return properties
      })
    try {
      return await send()
    } catch (error) {
      const signedAs = withPlainSpaces(headers)
      if (signedAs === undefined || !hasCode(error, 'SignatureDoesNotMatch')) throw error
      return send(signedAs)
    }
  }

  async get(name: string, options: GetOptions = {}): Promise<FoundPhoto | undefined> {
    const { method = 'GET', signal = this.#options.signal, listed, range } = options
    const headers =
      range === undefined ? { 'x-amz-checksum-mode': 'ENABLED' } : rangeHeader(range.start, range)
    const request = { method, target: pathOf(name), signal, headers }
    const { retries = () => this.#backoff(signal) } = options
    const ask = () => this.#retried(signal, () => this.#send(request), retries())
    try {
      let response = await ask()
      // Google Cloud Storage unpacks a gzip-encoded object unless the client accepts gzip. The first request does not, because a
      // proxy would then compress other objects.
      if (mayBeUnpacked(response, listed)) {
        response.body.on('error', () => undefined).destroy()
        Object.assign(request.headers, { 'accept-encoding': 'gzip' })
        response = await ask()
      }
      // It differs from its entry if it was replaced since the listing, or if it is the page of a proxy.
      if (listed !== undefined && !isListedObject(response, listed))
        await this.#confirm(name, response, signal)
      const properties = propertiesOfObject(name, response)
      if (method === 'HEAD') return { properties, body: response.body.resume() }
      const { body } = response
      const resumed = Readable.from(this.#resumed(request, response, { wanted: range, retries }), {
        objectMode: false,
      })
      // A generator that is destroyed before its first read does not run, and would leave the connection open.
      body.on('error', () => undefined)
      return { properties, body: resumed.once('close', () => body.destroy()) }
    } catch (error) {
      if (detailOf(error, 'status') === 404) return undefined
      throw error
    }
  }

  /** The object may be missing. */
  async delete(name: string, signal = this.#options.signal): Promise<void> {
    try {
      await this.#retried(signal, async () => {
        const { body } = await this.#send({ method: 'DELETE', target: pathOf(name), signal })
        await readText(body, errorBodyBytesMax)
      })
    } catch (error) {
      if (!hasCode(error, 'NoSuchKey')) throw error
    }
  }

  async tags(name: string, signal = this.#options.signal): Promise<Tags | undefined> {
    try {
      return await this.#retried(signal, async () => {
        const response = await this.#send({ method: 'GET', target: `${pathOf(name)}?tagging=`, signal })
        const tags = await readTags(await readText(response.body, errorBodyBytesMax))
        if (tags === undefined && isWebPage(response)) await this.#confirm(name, response, signal)
        return tags
      })
    } catch (error) {
      if (noTagsStatuses.includes(detailOf(error, 'status'))) return undefined
      throw error
    }
  }

  isPublic(name: string, signal: AbortSignal): Promise<boolean> {
    return this.#retried(signal, async () => {
      const response = await this.#send({ method: 'GET', target: `${pathOf(name)}?acl=`, signal })
      return readIsPublic(await readText(response.body, errorBodyBytesMax))
    })
  }

  close(): Promise<void> {
    return this.#daemon.close()
  }

  /** Yields the body, and requests the rest of the same object whenever the response breaks off. */
  async *#resumed(
    request: DaemonRequest,
    first: NodeResponse,
    { wanted, retries }: { wanted: GetOptions['range']; retries: () => Retries },
  ): AsyncGenerator<Buffer, void, undefined> {
    let backoff = retries()
    let doneBytes = wanted?.start ?? 0
    for (let response: NodeResponse | undefined = first; ; response = undefined) {
      try {
        const range = doneBytes > 0 && rangeHeader(doneBytes, wanted)
        response ??= await this.#send({ ...request, headers: { ...request.headers, ...range } })
        // A service may ignore the range.
        let atBytes = Number(/^bytes (\d+)-/.exec(String(response.headers['content-range']))?.[1] ?? 0)
        if (atBytes > doneBytes || !isSameObject(response, first)) {
          response.body.on('error', () => undefined).destroy()
          throw changedMeanwhile()
        }
        for await (const chunk of response.body as AsyncIterable<Buffer>) {
          const fresh = chunk.subarray(Math.max(0, doneBytes - atBytes))
          atBytes += chunk.length
          if (fresh.length === 0) continue
          doneBytes = atBytes
          backoff = retries()
          yield fresh
        }
        return
      } catch (error) {
        // The response broke off after its last byte. The caller checks the size.
        if (detailOf(error, 'status') === 416) return
        await this.#pauseAfter(error, backoff)
      }
    }
  }

  #backoff(signal = this.#options.signal): Retries {
    return new Backoff({ withinMs: this.#options.waitMs, signal })
  }

  async #retried<Result>(
    signal: AbortSignal | undefined,
    attempt: () => Promise<Result>,
    backoff = this.#backoff(signal),
  ): Promise<Result> {
    for (;;) {
      try {
        return await attempt()
      } catch (error) {
        await this.#pauseAfter(error, backoff)
      }
    }
  }

  /** Throws unless another attempt is due. Only an endpoint that cannot be reached gives a system error, which ends the run. */
  async #pauseAfter(thrown: unknown, backoff: Retries): Promise<void> {
    const error = systemErrorOf(thrown) as NodeJS.ErrnoException
    const { code = '' } = error
    const isBroken = brokenExchange.has(code) || code === 'UND_ERR_RES_CONTENT_LENGTH_MISMATCH'
    const isTransient =
      detailOf(error, 'isTransient') === true ||
      (isBroken && code !== 'ETIMEDOUT') ||
      (this.#hasResponded && connectionErrors.has(code))
    if (isTransient && (await backoff.pause(detailOf(error, 'retryAfterMs') as number | undefined, error)))
      return
    if (!isBroken || !this.#hasResponded) throw error
    throw new TransferError(
      'READ_FAILED',
      `The connection to the S3 service keeps breaking: ${error.message}`,
    )
  }

  /** The target is what follows the bucket. Throws unless the response is a success. */
  async #send(request: DaemonRequest, signedAs = request.headers ?? {}): Promise<NodeResponse> {
    const { endpoint, bucket, isBucketInHost = false } = this.#address
    const base = endpoint.pathname.replace(/\/$/, '') + (isBucketInHost ? '' : `/${bucket}`)
    const target = (base + request.target).replace(/^\?/, '/?')
    const signature = signRequest(this.#address, { method: request.method, target, headers: signedAs })
    const headers = { ...request.headers, ...signature }
    const response = await this.#daemon.request({ ...request, target, headers })
    this.#hasResponded = true
    this.isMinio ||= isFromMinio(response)
    const otherSuccess = 'range' in headers ? 206 : request.method === 'DELETE' ? 204 : 200
    if (response.status === 200 || response.status === otherSuccess) return response
    throw await s3Error(response, await readText(response.body, errorBodyBytesMax))
  }
}

/** Whether the response lacks a length, or has another one than the listing gives for the same object. */
function mayBeUnpacked({ headers }: NodeResponse, listed: ListingEntry | undefined): boolean {
  const { 'content-length': length, etag } = headers
  if (length === undefined) return true
  if (listed === undefined || Number(length) === listed.sizeBytes) return false
  return etag === undefined || bareEtag(String(etag)) === bareEtag(listed.etag)
}

/** A service may only claim to encode its keys. */
function mayBeginWith(entry: ListingEntry | SourceRejection, prefix = ''): boolean {
  return 'kind' in entry || entry.name.startsWith(prefix) || entry.listedAs?.startsWith(prefix) === true
}

/** A proxy may replace `Server`. The host id of Amazon is in Base64, and that of MinIO in hex. */
function isFromMinio({ headers }: NodeResponse): boolean {
  return /^minio/i.test(String(headers['server'])) || /^[0-9a-f]{64}$/.test(String(headers['x-amz-id-2']))
}

function rangeHeader(start: number, wanted: GetOptions['range']): Headers {
  return { range: `bytes=${start}-${wanted?.end ?? ''}` }
}

function isSameObject(one: NodeResponse, other: NodeResponse): boolean {
  const name = other.headers['etag'] === undefined ? 'last-modified' : 'etag'
  return one.headers[name] === other.headers[name]
}

function pathOf(name: string): string {
  return `/${percentEncode(name).replaceAll('%2F', '/')}`
}
