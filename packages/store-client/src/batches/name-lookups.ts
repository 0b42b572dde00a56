// Looks up a name on stores. Most of them do not have it, and that result costs far less in a batch than as the response to a HEAD.
// If this process has many stores, each reports it without any request.
import {
  batchHeadTarget,
  formatVersion,
  headersInLines,
  pathOfName,
  type ReceivedRecord,
  withVariantStatus,
} from '@backpack/protocol'
import { BatchedRequests, everyStore, type FencedRecord, sameTurn } from './batched-requests.js'
import { errorIn } from '../node-responses.js'
import type { HeadResult, NodeClient, StoreNode } from '../node-client.js'
import { requestBatched } from './send-batch.js'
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
/** With fewer, asking directly is no faster than a batch. */
const manyStores = 3
const knownMissing = Promise.resolve(missing)

export class NameLookups {
  readonly #requests: StoreRequests
  readonly #client: Pick<NodeClient, 'head'>
  readonly #fences: StoreFences
  readonly #directStores: DirectStores | undefined
  readonly #batched = new BatchedRequests(everyStore, (node, records) => this.#send(node, records), sameTurn)

  constructor(
    requests: StoreRequests,
    client: Pick<NodeClient, 'head'>,
    fences: StoreFences,
    directStores?: DirectStores,
  ) {
    this.#directStores = directStores
    this.#fences = fences
    this.#requests = requests
    this.#client = client
  }

  lookUp(node: StoreNode, name: string, variantKey = ''): Promise<HeadResult> {
    const fence = this.#fences.ofRead(node, `/${name}`)
    const hasMany = (this.#directStores?.size ?? 0) >= manyStores
    if (hasMany && directStoreOf(this.#directStores, node)?.lacks(name, fence) === true) return knownMissing
    const record = { name, contentType: variantKey, checksum: 0, fence }
    const alone = () => this.#lookUpAlone(node, record)
    return this.#batched.request(node, { recordOf: () => record, alone, signal: undefined })
  }

  async #lookUpAlone(node: StoreNode, record: FencedRecord & { name: string }): Promise<HeadResult> {
    const [result] = (await this.#send(node, [record])) ?? []
    if (result instanceof Error) throw result
    return result ?? this.#client.head(node, pathOfName(record.name))
  }

  async #send(
    node: StoreNode,
    records: readonly FencedRecord[],
  ): Promise<(HeadResult | Error)[] | undefined> {
    const results = await requestBatched(this.#requests, node, { target: batchHeadTarget, records })
    return results?.map((record) => resultOf(node, record))
  }
}

function resultOf(node: StoreNode, record: ReceivedRecord): HeadResult | Error {
  const { status, data, expirySeconds } = record
  if (status === 404) return missing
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
