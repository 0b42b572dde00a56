// Sends the small photos of an import together, and asks about many names at once. Whatever does not go well in a batch gets a request of
// its own. So that one decides what is reported, and it is the same as for a store that takes no batches.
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
import type { TargetBlob, TargetPut } from './import-target.js'

const patience = { together: 32, waitMs: 20 }

type Found = TargetBlob | undefined
type Gathered<Result> = Parameters<BatchedRequests<Result>['ask']>[1]

export class ImportBatches {
  readonly #node: StoreNode
  readonly #takers: BatchSupport
  readonly #heads: BatchedRequests<Found>
  readonly #puts: BatchedRequests<number>

  constructor(node: StoreNode, daemon: Daemon) {
    this.#node = node
    this.#takers = new BatchSupport(() => daemon.stats())
    const gather = <Result>(
      target: string,
      resultOf: (said: ReceivedRecord, sent?: BatchRecord) => Result | Error,
    ) => {
      const send = async (_: StoreNode, records: readonly BatchRecord[]) => {
        const said = await daemon.requestBatched(target, records)
        return said?.map((each, place) => resultOf(each, records[place]))
      }
      return new BatchedRequests<Result>(this.#takers, send, patience)
    }
    this.#heads = gather<Found>(batchHeadTarget, foundIn)
    this.#puts = gather(batchTarget, checksumIn)
  }

  /** Whether the store is known to take batches. */
  get areTaken(): boolean {
    return this.#takers.has(this.#node)
  }

  /** `alone` asks for this name alone. */
  head(name: string, alone: () => Promise<Found>): Promise<Found> {
    return this.#ask(this.#heads, { recordOf: () => ({ name }), alone, signal: undefined })
  }

  /** Returns the checksum, as `alone` does, which sends the photo alone. `version` is the one to say. */
  put(put: TargetPut, version: bigint | undefined, alone: () => Promise<number>): Promise<number> {
    return this.#ask(this.#puts, { recordOf: () => recordOfPut(put, version), alone, signal: put.signal })
  }

  async #ask<Result>(gathered: BatchedRequests<Result>, request: Gathered<Result>): Promise<Result> {
    let isAlone = false
    const alone = () => {
      isAlone = true
      return request.alone()
    }
    try {
      return await gathered.ask(this.#node, { ...request, alone })
    } catch (error) {
      if (isAlone || request.signal?.aborted === true) throw error
      return request.alone()
    }
  }
}

/** Undefined if the photo must go alone. */
function recordOfPut(put: TargetPut, version: bigint | undefined): BatchRecord | undefined {
  const { name, sizeBytes, contentType, headers, end, onlyNew, open } = put
  // Only the store knows when it takes the photo, and what it says to an end that has passed.
  const isEndKnown = end === undefined || ('atMs' in end && end.atMs > Date.now())
  if (sizeBytes > batchBlobBytesMax || !isEndKnown) return undefined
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
