// Looks up a name on stores. Most of them do not have it, and that result costs far less in a batch than as the response to a HEAD.
// A store of this process reports it without any request.
//
// A batch is as slow as its slowest lookup. So the first request asks only for what the store has in memory, and lookups that need the
// disk have batches and connections of their own.
import {
  batchHeadTarget,
  fencingStatus,
  formatVersion,
  headersInLines,
  onDiskStatus,
  pathOfName,
  type ReceivedRecord,
  withVariantStatus,
} from '@backpack/protocol'
import { BatchedRequests, type FencedRecord, sameTurn } from './batched-requests.js'
import { errorIn } from '../node-responses.js'
import type { FenceResult, HeadResult, NodeClient, PeekResult, StoreNode } from '../node-client.js'
import { damaged, requestBatched } from './send-batch.js'
import type { StoreFences } from '../dispatch/store-fences.js'
import type { StoreRequests } from '../dispatch/store-requests.js'
import { type DirectStores, directStoreOf } from '../transports/direct-transport.js'

interface BlobFacts {
  readonly sizeBytes: number
  readonly checksum: string
  /** Null if the node does not have the variant. */
  readonly variantType?: string | null
}

const missing: HeadResult = { outcome: 'missing' }
const onDisk: PeekResult = { outcome: 'on disk' }
const beingWritten: FenceResult = { outcome: 'being written' }
const knownMissing = Promise.resolve(missing)

export interface NameLookupsContext {
  /** For lookups in memory, and for those on the disk. */
  readonly requests: { readonly memory: StoreRequests; readonly disk: StoreRequests }
  readonly client: Pick<NodeClient, 'head'>
  readonly fences: StoreFences
  readonly directStores: DirectStores | undefined
}

export class NameLookups {
  readonly #context: NameLookupsContext
  readonly #inMemory = new BatchedRequests((node, records) => this.#send(node, records), { linger: sameTurn })
  readonly #onDisk = new BatchedRequests((node, records) => this.#send(node, records), {
    linger: { ...sameTurn, isUnlimited: true },
  })

  constructor(context: NameLookupsContext) {
    this.#context = context
  }

  isDirect(node: StoreNode): boolean {
    return directStoreOf(this.#context.directStores, node) !== undefined
  }

  lacks(node: StoreNode, name: string, fencesName = false): boolean {
    const { fences, directStores } = this.#context
    return directStoreOf(directStores, node)?.lacks(name, fences.ofLookup(name), fencesName) === true
  }

  peek(node: StoreNode, name: string, variantKey = ''): Promise<PeekResult> {
    if (this.lacks(node, name)) return knownMissing
    return this.#askMemory(node, name, variantKey, onDiskStatus) as Promise<PeekResult>
  }

  fenceName(node: StoreNode, name: string): Promise<FenceResult> {
    return this.lacks(node, name, true) ? knownMissing : this.#askMemory(node, name, '', fencingStatus)
  }

  #askMemory(node: StoreNode, name: string, variantKey: string, status: number): Promise<FenceResult> {
    const fence = this.#context.fences.ofLookup(name)
    const record = { name, contentType: variantKey, checksum: 0, fence, status }
    const alone = () => this.#lookUpAlone(node, record)
    return this.#inMemory.request(node, { recordOf: () => record, alone, signal: undefined })
  }

  async lookUpOnDisk(node: StoreNode, name: string, variantKey = ''): Promise<HeadResult> {
    const fence = this.#context.fences.ofLookup(name)
    const record = { name, contentType: variantKey, checksum: 0, fence, status: 0 }
    const alone = () => this.#lookUpAlone(node, record)
    const result = await this.#onDisk.request(node, { recordOf: () => record, alone, signal: undefined })
    if (result.outcome === 'on disk' || result.outcome === 'being written') throw damaged(node)
    return result
  }

  async #lookUpAlone(node: StoreNode, record: FencedRecord & { name: string }): Promise<FenceResult> {
    const [result] = (await this.#send(node, [record])) ?? []
    if (result instanceof Error) throw result
    if (result !== undefined) return result
    // A HEAD shows why the batch was refused, but fences nothing.
    const found = await this.#context.client.head(node, pathOfName(record.name))
    return record.status === fencingStatus ? beingWritten : found
  }

  async #send(
    node: StoreNode,
    records: readonly FencedRecord[],
  ): Promise<(FenceResult | Error)[] | undefined> {
    const requests = this.#context.requests[records[0]?.status === 0 ? 'disk' : 'memory']
    const results = await requestBatched(requests, node, { target: batchHeadTarget, records })
    return results?.map((record) => resultOf(node, record))
  }
}

function resultOf(node: StoreNode, record: ReceivedRecord): FenceResult | Error {
  const { status, data, expirySeconds } = record
  if (status === 404) return missing
  if (status === onDiskStatus) return onDisk
  if (status === fencingStatus) return beingWritten
  const version = formatVersion(record.version)
  if (status === 410) return { outcome: 'deleted', version }
  if (status !== 200 && status !== withVariantStatus) return errorIn(node, status, data.toString('utf8'))
  const facts = status === 200 ? data.toString('utf8') : record.name
  const { sizeBytes, checksum, variantType } = JSON.parse(facts) as BlobFacts
  const stored =
    typeof variantType === 'string'
      ? { contentType: variantType, data, checksum: record.checksum }
      : undefined
  const blob = {
    version,
    etag: `"${version}-${checksum}"`,
    sizeBytes,
    contentType: record.contentType || 'application/octet-stream',
    lastModified: undefined,
    headers: headersInLines(record.metadata),
    expiresAtMs: expirySeconds === 0 ? undefined : expirySeconds * 1000,
    variant: variantType === undefined ? undefined : { nodeId: node.id, stored },
  }
  return { outcome: 'found', blob }
}
