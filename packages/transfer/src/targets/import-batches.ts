// Sends the small photos of an import in batches, and looks up many names at once. Whatever fails in a batch is retried as an
// individual request. That request decides what is reported, so the report is the same as for a store that does not support batches.
import {
  batchBlobBytesMax,
  batchHeadTarget,
  type BatchRecord,
  batchTarget,
  formatVersion,
  headersInLines,
  onlyNewStatus,
  pathOfName,
  type ReceivedRecord,
} from '@backpack/protocol'
import { BatchSupport, BatchedRequests, recordOf, type StoreNode } from '@backpack/store-client'
import type { Daemon } from '../client/daemon.js'
import type { TargetBlob, TargetPut } from './target.js'

const batching = { together: 32, waitMs: 20 }

type Found = TargetBlob | undefined
type BatchedRequest<Result> = Parameters<BatchedRequests<Result>['ask']>[1]

export class ImportBatches {
  readonly #node: StoreNode
  readonly #batchSupport: BatchSupport
  readonly #heads: BatchedRequests<Found>
  readonly #puts: BatchedRequests<number>

  constructor(node: StoreNode, daemon: Daemon) {
    this.#node = node
    this.#batchSupport = new BatchSupport(() => daemon.stats())
    const batcherFor = <Result>(
      target: string,
      resultOf: (results: ReceivedRecord, sent?: BatchRecord) => Result | Error,
    ) => {
      const send = async (_: StoreNode, records: readonly BatchRecord[]) => {
        const results = await daemon.requestBatched(target, records)
        return results?.map((each, place) => resultOf(each, records[place]))
      }
      return new BatchedRequests<Result>(this.#batchSupport, send, batching)
    }
    this.#heads = batcherFor<Found>(batchHeadTarget, foundIn)
    this.#puts = batcherFor(batchTarget, checksumIn)
  }

  /** Whether the store is known to support batches. */
  get areTaken(): boolean {
    return this.#batchSupport.has(this.#node)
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
      return await batched.ask(this.#node, { ...request, alone })
    } catch (error) {
      if (isUnbatched || request.signal?.aborted === true) throw error
      return request.alone()
    }
  }
}

/** Undefined if the photo must be sent unbatched. */
function recordOfPut(put: TargetPut, version: bigint | undefined): BatchRecord | undefined {
  const { name, sizeBytes, contentType, headers, end, onlyNew, open } = put
  // Only the store knows when it accepts the photo, and how it responds to an expiry that has passed.
  const isExpiryKnown = end === undefined || ('atMs' in end && end.atMs > Date.now())
  if (sizeBytes > batchBlobBytesMax || !isExpiryKnown) return undefined
  const body = open()
  if (!Buffer.isBuffer(body)) return undefined
  const expiresAtMs = end && Math.ceil(end.atMs / 1000) * 1000
  const record = recordOf(pathOfName(name), body, {
    sizeBytes,
    contentType,
    version: version === undefined ? undefined : formatVersion(version),
    details: { headers, expiresAtMs },
  })
  return record && { ...record, status: onlyNew ? onlyNewStatus : 0 }
}

function foundIn({ status, contentType, details, endSeconds, data }: ReceivedRecord): Found | Error {
  if (status === 404 || status === 410) return undefined
  if (status !== 200) return new Error(`HTTP ${status}`)
  const { sizeBytes, checksum } = JSON.parse(data.toString()) as { sizeBytes: number; checksum: string }
  return {
    sizeBytes,
    checksum: Number.parseInt(checksum, 16),
    contentType: contentType === '' ? undefined : contentType,
    headers: headersInLines(details),
    expiresAtMs: endSeconds === 0 ? undefined : endSeconds * 1000,
  }
}

function checksumIn({ status }: ReceivedRecord, sent?: BatchRecord): number | Error {
  const isStored = status === 201 || status === 204
  return isStored && sent?.checksum !== undefined ? sent.checksum : new Error(`HTTP ${status}`)
}
