// A daemon that a command sends blobs to or gets them from: a store or a coordinator, at a URL.
import {
  type BatchRecord,
  codeOf,
  formatVersion,
  type ReceivedRecord,
  type Secret,
  versionOfTime,
  retryAfterMs,
} from '@backpack/protocol'
import {
  requestBatched,
  identifyStore,
  type NodeResponse,
  type OpenProxied,
  readText,
  SentBody,
  type StoreNode,
  type StoreRequest,
  StoreRequests,
} from '@backpack/store-client'
import { sleep } from '@backpack/system'
import { Readable } from 'node:stream'

const identityBytesMax = 4096
const connectMs = 10_000
/** A transfer that makes no progress for this long is aborted. */
const silenceMsMax = 60_000
const attemptsMax = 5
const retryAfterMsMax = 5_000
export const errorBodyBytesMax = 64 * 1024
/** The server may close a connection just when it is reused. These are the errors for that. */
const brokenConnection = new Set(['ECONNRESET', 'EPIPE'])

export interface DaemonOptions {
  readonly connectionsMax: number
  /** The cluster secret. Every request is signed with it. */
  readonly secret: Secret | undefined
  /** For a server that speaks another protocol. It gets no headers of Backpack. */
  readonly isForeign?: boolean
  readonly proxy?: OpenProxied | undefined
}

export interface DaemonRequest extends Pick<StoreRequest, 'method' | 'checksum' | 'signal'> {
  readonly target: string
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: { readonly sizeBytes: number; open(): Readable | AsyncIterable<Buffer> | Buffer }
}

export class Daemon implements AsyncDisposable {
  readonly #url: URL
  readonly #secret: Secret | undefined
  readonly #isForeign: boolean
  readonly #requests: StoreRequests
  #storeUuid: Promise<string | undefined> | undefined

  constructor(url: URL, { connectionsMax, secret, isForeign = false, proxy }: DaemonOptions) {
    this.#isForeign = isForeign
    this.#url = url
    this.#secret = secret
    this.#requests = new StoreRequests({
      connectionsPerNodeMax: connectionsMax,
      connectMs,
      silenceMsMax,
      clusterSecret: secret,
      trustsUnidentified: true,
      proxy,
    })
  }

  /**
   * Resolves with the head of the response. Rejects with NODE_AWAY if the daemon is unreachable, stops responding or breaks the
   * connection. The response body fails in the same way. systemErrorOf() tells the reason.
   */
  async request({ target, headers = {}, body, ...request }: DaemonRequest): Promise<NodeResponse> {
    const sized = body === undefined ? headers : { 'Content-Length': String(body.sizeBytes), ...headers }
    const sent = body === undefined ? {} : { body: new SentBody(() => streamOf(body.open()), body.sizeBytes) }
    // A signed upload states its version, so that a later replay cannot restore what has been replaced since. Also, a store accepts an
    // empty body only with a version. Without one, it is most likely a mistake of the sender.
    const version = request.method === 'PUT' ? this.defaultVersion(body?.sizeBytes) : undefined
    const versioned =
      version === undefined ? sized : { 'X-Backpack-Version': formatVersion(version), ...sized }
    return this.#requests.request(await this.#identified(), {
      ...request,
      path: target,
      headers: versioned,
      ...sent,
    })
  }

  /** Retries a few times while the server is busy or if a connection breaks. Returns the last response, or throws the system error. */
  async requestWithRetries(request: DaemonRequest): Promise<NodeResponse> {
    for (let attempt = 1; ; attempt++) {
      const last = attempt === attemptsMax || request.signal?.aborted === true
      let waitMs = 0
      try {
        const response = await this.request(request)
        if (response.status !== 503 || last) return response
        waitMs = Math.min(retryAfterMs(response.headers) ?? 1_000, retryAfterMsMax)
        await readText(response.body, errorBodyBytesMax)
      } catch (thrown) {
        const error = systemErrorOf(thrown)
        if (last || !brokenConnection.has((error as NodeJS.ErrnoException).code ?? '')) throw error
      }
      await sleep(waitMs, { signal: request.signal })
    }
  }

  /** The version that an upload of this size is sent with if its sender gives none. */
  defaultVersion(sizeBytes: number | undefined): bigint | undefined {
    if (this.#isForeign) return undefined
    return this.#secret !== undefined || sizeBytes === 0 ? versionOfTime(Date.now()) : undefined
  }

  /**
   * Sends a batch to a store. Returns the result for each record, or undefined if the store rejects this batch.
   */
  async requestBatched(
    target: string,
    records: readonly BatchRecord[],
  ): Promise<ReceivedRecord[] | undefined> {
    return requestBatched(this.#requests, await this.#identified(), { target, records })
  }

  get #node(): StoreNode {
    return { id: this.#url.host, url: this.#url.origin }
  }

  async #identified(): Promise<StoreNode> {
    this.#storeUuid ??= this.#identify()
    return { ...this.#node, storeUuid: await this.#storeUuid }
  }

  /**
   * Undefined for a coordinator. If the daemon is unreachable, the request itself reports that.
   */
  async #identify(): Promise<string | undefined> {
    if (this.#secret === undefined) return undefined
    try {
      return await identifyStore(this.#secret, async (path) => {
        const { status, body } = await this.#requests.request(this.#node, {
          method: 'GET',
          path,
          headers: {},
        })
        const text = await readText(body, identityBytesMax)
        return status === 200 ? (JSON.parse(text) as unknown) : undefined
      })
    } catch {
      this.#storeUuid = undefined
      return undefined
    }
  }

  /** Closes every connection. */
  close(): Promise<void> {
    return this.#requests.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}

/** Maps the error codes of undici to system error codes. */
const systemCodes: Readonly<Record<string, string>> = {
  UND_ERR_SOCKET: 'ECONNRESET',
  UND_ERR_CONNECT_TIMEOUT: 'ETIMEDOUT',
}

/** The error behind a NODE_AWAY, with a system error code. Returns any other error unchanged. */
export function systemErrorOf(error: unknown): unknown {
  if (codeOf(error) !== 'NODE_AWAY') return error
  const cause = (error as Error).cause as NodeJS.ErrnoException | undefined
  if (cause === undefined) {
    const message = `No progress for ${silenceMsMax / 1000} s`
    return Object.assign(new Error(message, { cause: error }), { code: 'ETIMEDOUT' })
  }
  const code = systemCodes[cause.code ?? '']
  return code === undefined ? cause : Object.assign(new Error(cause.message, { cause }), { code })
}

function streamOf(body: Readable | AsyncIterable<Buffer> | Buffer): Readable {
  return body instanceof Readable ? body : Readable.from(body, { objectMode: false })
}
