// A running store as the target of a copy.
import {
  checkName,
  checksumOfBytes,
  formatVersion,
  type Secret,
  batchBlobBytesMax,
  batchHeadTarget,
  type BatchRecord,
  batchTarget,
  headersInLines,
  onlyNewStatus,
  pathOfName,
  type ReceivedRecord,
} from '@backpack/protocol'
import {
  metadataOfResponse,
  type NodeResponse,
  readText,
  BatchedRequests,
  recordOf,
  type StoreNode,
} from '@backpack/store-client'
import { blobAddress } from '../client/blob-address.js'
import { Daemon, type DaemonRequest, errorBodyBytesMax, systemErrorOf } from '../client/daemon.js'
import { headersOf } from '../photo-metadata.js'
import { checksumIn } from '../sources/photo-service.js'
import { statusError, TransferError } from '../transfer-error.js'
import type { BlobTarget, StoredBlob, TargetBlob, TargetPut } from './target.js'

/** Large enough for the next batch to fill while one or two are in flight. */
const smallInFlightMax = 128
const batching = { linger: { requestsMin: 32, waitMs: 20 }, pausesAfterRefusal: true }

type Found = TargetBlob | undefined
type BatchedRequest<Result> = Parameters<BatchedRequests<Result>['request']>[1]

interface HttpTargetOptions {
  readonly connectionsMax: number
  /** The cluster secret. Every request is signed with it. */
  readonly secret?: Secret | undefined
  /** Throws for names that are not to be sent. Default: those that the store reserves. */
  readonly checkName?: (name: string) => void
}

export class HttpTarget implements BlobTarget {
  readonly checkName: (name: string) => void
  readonly #url: URL
  readonly #daemon: Daemon
  readonly #signs: boolean
  readonly #batches: Batches | undefined

  /** If `url` has a path, it comes before every name. */
  constructor(url: URL, { connectionsMax, secret, checkName: check = checkName }: HttpTargetOptions) {
    this.checkName = check
    this.#url = url
    this.#daemon = new Daemon(url, { connectionsMax, secret })
    this.#signs = secret !== undefined
    // Below a path there may be another store, behind a proxy.
    const hasPath = blobAddress(url, '').target !== '/'
    if (!hasPath) this.#batches = new Batches({ id: url.host, url: url.origin }, this.#daemon)
  }

  get smallInFlightMax(): number {
    return this.#batches === undefined ? 0 : smallInFlightMax
  }

  head(name: string): Promise<TargetBlob | undefined> {
    return this.#batches?.head(name, () => this.#headUnbatched(name)) ?? this.#headUnbatched(name)
  }

  async #headUnbatched(name: string): Promise<TargetBlob | undefined> {
    const response = await this.#send(name, { method: 'HEAD' })
    await readText(response.body, errorBodyBytesMax)
    const { status, headers } = response
    if (status === 404 || status === 410) return undefined
    if (status !== 200) throw await this.#fetchError(name, status)
    return {
      sizeBytes: Number(headers['content-length']),
      checksum: checksumOf(response),
      contentType: headers['content-type'] as string | undefined,
      ...metadataOfResponse(headers),
    }
  }

  async put(put: TargetPut): Promise<StoredBlob> {
    const unbatched = () => this.#putUnbatched(put)
    const version = put.version ?? this.#daemon.defaultVersion(put.sizeBytes)
    return { checksum: await (this.#batches?.put(put, version, unbatched) ?? unbatched()) }
  }

  async #putUnbatched(put: TargetPut): Promise<number> {
    const { name, sizeBytes, contentType, version, onlyNew, signal, open } = put
    const headers = {
      ...headersOf(put),
      ...(contentType !== undefined && { 'Content-Type': contentType }),
      ...(version !== undefined && { 'X-Backpack-Version': formatVersion(version) }),
      ...(onlyNew && { 'If-None-Match': '*' }),
    }
    // The signature needs the checksum before the first byte is sent. So a body that is streamed is read twice.
    const checksum = this.#signs ? await checksumOfBytes(open()) : undefined
    const body = { sizeBytes, open }
    const response = await this.#send(name, { method: 'PUT', headers, body, checksum, signal })
    const text = await readText(response.body, errorBodyBytesMax)
    if (response.status !== 201 && response.status !== 204) throw statusError(response.status, text)
    return checksumOf(response)
  }

  async *read(name: string): AsyncIterable<Buffer> {
    const { status, body } = await this.#send(name, { method: 'GET' })
    if (status !== 200) throw statusError(status, await readText(body, errorBodyBytesMax))
    try {
      yield* body as AsyncIterable<Buffer>
    } catch (error) {
      throw systemErrorOf(error)
    }
  }

  close(): Promise<void> {
    return this.#daemon.close()
  }

  /** The response to a HEAD has no body. So this sends the same request as a GET, to learn the reason. */
  async #fetchError(name: string, headStatus: number): Promise<TransferError> {
    const { status, body } = await this.#send(name, { method: 'GET' })
    if (status === headStatus) return statusError(status, await readText(body, errorBodyBytesMax))
    body.destroy()
    return statusError(headStatus, '')
  }

  #send(name: string, request: Omit<DaemonRequest, 'target'>): Promise<NodeResponse> {
    return this.#daemon.requestWithRetries({ ...request, target: blobAddress(this.#url, name).target })
  }
}

function checksumOf({ headers }: NodeResponse): number {
  const checksum = checksumIn(headers['etag'] as string | undefined)
  if (checksum !== undefined) return checksum
  throw new TransferError('READ_FAILED', 'The response is not from a Backpack store: it has no Backpack ETag')
}

/**
 * Sends small photos in batches, and looks up many names at once. Whatever fails in a batch is retried as an individual request. That
 * request decides what is reported, so the report is the same as without batches.
 */
class Batches {
  readonly #node: StoreNode
  readonly #heads: BatchedRequests<Found>
  readonly #puts: BatchedRequests<number>

  constructor(node: StoreNode, daemon: Daemon) {
    this.#node = node
    const batcherFor = <Result>(
      target: string,
      resultOf: (results: ReceivedRecord, sent?: BatchRecord) => Result | Error,
    ) => {
      const send = async (_: StoreNode, records: readonly BatchRecord[]) => {
        const results = await daemon.requestBatched(target, records)
        return results?.map((each, place) => resultOf(each, records[place]))
      }
      return new BatchedRequests<Result>(send, batching)
    }
    this.#heads = batcherFor<Found>(batchHeadTarget, foundIn)
    this.#puts = batcherFor(batchTarget, storedChecksum)
  }

  /** `alone` sends an individual request for this name. */
  head(name: string, alone: () => Promise<Found>): Promise<Found> {
    return this.#request(this.#heads, { recordOf: () => ({ name }), alone, signal: undefined })
  }

  /** Returns the checksum, as `alone` does, which sends the photo unbatched. `version` is the version to send. */
  put(put: TargetPut, version: bigint | undefined, alone: () => Promise<number>): Promise<number> {
    return this.#request(this.#puts, { recordOf: () => recordOfPut(put, version), alone, signal: put.signal })
  }

  async #request<Result>(batched: BatchedRequests<Result>, request: BatchedRequest<Result>): Promise<Result> {
    let isUnbatched = false
    const alone = () => {
      isUnbatched = true
      return request.alone()
    }
    try {
      return await batched.request(this.#node, { ...request, alone })
    } catch (error) {
      if (isUnbatched || request.signal?.aborted === true) throw error
      return request.alone()
    }
  }
}

/** Undefined if the photo must be sent unbatched. */
function recordOfPut(put: TargetPut, version: bigint | undefined): BatchRecord | undefined {
  const { name, sizeBytes, contentType, headers, expiry, onlyNew, open } = put
  // Only the store knows when it accepts the photo, and how it responds to an expiry that has passed.
  const isExpiryKnown = expiry === undefined || ('atMs' in expiry && expiry.atMs > Date.now())
  if (sizeBytes > batchBlobBytesMax || !isExpiryKnown) return undefined
  const body = open()
  if (!Buffer.isBuffer(body)) return undefined
  const expiresAtMs = expiry && Math.ceil(expiry.atMs / 1000) * 1000
  const record = recordOf(pathOfName(name), body, {
    sizeBytes,
    contentType,
    version: version === undefined ? undefined : formatVersion(version),
    metadata: { headers, expiresAtMs },
  })
  return record && { ...record, status: onlyNew ? onlyNewStatus : 0 }
}

function foundIn({ status, contentType, metadata, expirySeconds, data }: ReceivedRecord): Found | Error {
  if (status === 404 || status === 410) return undefined
  if (status !== 200) return new Error(`HTTP ${status}`)
  const { sizeBytes, checksum } = JSON.parse(data.toString()) as { sizeBytes: number; checksum: string }
  return {
    sizeBytes,
    checksum: Number.parseInt(checksum, 16),
    contentType: contentType === '' ? undefined : contentType,
    headers: headersInLines(metadata),
    expiresAtMs: expirySeconds === 0 ? undefined : expirySeconds * 1000,
  }
}

function storedChecksum({ status }: ReceivedRecord, sent?: BatchRecord): number | Error {
  const isStored = status === 201 || status === 204
  return isStored && sent?.checksum !== undefined ? sent.checksum : new Error(`HTTP ${status}`)
}
