// Reads many small photos from a store in one request, and writes them to another store in a second one. This is for repairs, which
// know in advance what they will copy. The photos stay in the form in which they were received.
import {
  batchReadTarget,
  batchTarget,
  batchTombstonesTarget,
  type EncodedBatch,
  encodeHeads,
  formatVersion,
  isIntact,
  type PassedOn,
  passOnBatch,
  readBatch,
  type ReceivedRecord,
  scanReadTarget,
  statusesIn,
} from '@backpack/protocol'
import type { ScanBatch, ScannedPhoto, StoreNode } from '../node-client.js'
import { nodeUnreachable } from '../node-responses.js'
import { batchBuffers, type WholeResponse } from '../dispatch/handlers.js'
import { requestBatch, damaged } from './send-batch.js'
import type { StoreRequests } from '../dispatch/store-requests.js'

/** One photo of a read request. */
export interface WantedPhoto {
  readonly name: string
  /** Sixteen hex digits. No older version is returned. */
  readonly version: string | undefined
}

/** The data is not verified. The store that receives it does that. */
export interface FetchedPhotos extends PassedOn {
  /** Call it when the photos are no longer needed. */
  release(): void
}

export class PhotoBatches {
  readonly #requests: StoreRequests
  /** For requests without a fast path, which would cost a connection of the others its fast path. */
  readonly #routed: StoreRequests

  constructor({ requests, routed }: { requests: StoreRequests; routed: StoreRequests }) {
    this.#requests = requests
    this.#routed = routed
  }

  /** Fetches some of up to 1,000 photos. Undefined if the batch is refused. Throws NODE_AWAY and NODE_REFUSED. */
  async fetch(
    node: StoreNode,
    wanted: readonly WantedPhoto[],
    signal?: AbortSignal,
  ): Promise<FetchedPhotos | undefined> {
    const heads = headsOf(wanted)
    const response = await requestBatch(this.#requests, {
      node,
      target: batchReadTarget,
      heads,
      mayRepeat: 'freely',
      signal,
    })
    if (response === undefined) return undefined
    const names = wanted.map(({ name }) => name)
    const photos = passOnBatch(response.body, names, batchBuffers)
    if (typeof photos === 'string') {
      response.release()
      throw damaged(node)
    }
    return { ...photos, release: () => response.release() }
  }

  /** Reads some of the photos for a scan, at least one. Throws NODE_AWAY. */
  async scan(node: StoreNode, { scanId, names }: ScanBatch, signal?: AbortSignal): Promise<ScannedPhoto[]> {
    const heads = headsOf(names.map((name) => ({ name, version: undefined })))
    const target = `${scanReadTarget}?id=${scanId}`
    const response = await requestBatch(this.#routed, { node, target, heads, mayRepeat: 'freely', signal })
    if (response === undefined) throw nodeUnreachable(node, 'it has refused a batch of a scan')
    // The reader keeps the photos for as long as it likes, and the memory of a response is reused.
    const batch = readBatch(Buffer.from(response.body))
    response.release()
    const isValid = (record: ReceivedRecord) => record.place < names.length && isIntact(record)
    if (typeof batch === 'string' || batch.records.length === 0 || !batch.records.every(isValid))
      throw damaged(node)
    return batch.records.map(({ place, status, version, data }) => ({
      place,
      status,
      version: formatVersion(version),
      data: status === 200 ? data : undefined,
    }))
  }

  /**
   * Stores fetched photos, once. Returns the positions of those that the store now has, possibly in a newer version. Otherwise like
   * fetch().
   */
  async store(
    node: StoreNode,
    { heads, data, places }: FetchedPhotos,
    signal?: AbortSignal,
  ): Promise<readonly number[] | undefined> {
    const response = await requestBatch(this.#requests, {
      node,
      target: batchTarget,
      heads,
      data,
      mayRepeat: 'freely',
      signal,
    })
    if (response === undefined) return undefined
    const statuses = statusesOf(node, response)
    return places.filter((_, at) => isThere(statuses[at]))
  }

  /**
   * Stores up to 1,000 tombstones. Returns the positions of those that the store has taken, or does not need. It takes none for a name that
   * it knows. Otherwise like fetch().
   */
  async storeTombstones(
    node: StoreNode,
    tombstones: readonly WantedPhoto[],
    signal?: AbortSignal,
  ): Promise<readonly number[] | undefined> {
    const request = { node, target: batchTombstonesTarget, heads: headsOf(tombstones), signal }
    const response = await requestBatch(this.#routed, request)
    if (response === undefined) return undefined
    const statuses = statusesOf(node, response)
    return [...tombstones.keys()].filter((place) => isThere(statuses[place]) || statuses[place] === 404)
  }
}

function headsOf(photos: readonly WantedPhoto[]): EncodedBatch {
  const records = photos.map(({ name, version }) => ({
    name,
    version: version === undefined ? 0n : BigInt(`0x${version}`),
  }))
  return encodeHeads(records, { buffers: batchBuffers })
}

function statusesOf(node: StoreNode, response: WholeResponse): readonly number[] {
  const statuses = statusesIn(response.body)
  response.release()
  if (typeof statuses === 'string') throw damaged(node)
  return statuses
}

function isThere(status: number | undefined): boolean {
  return status === 201 || status === 204 || status === 409
}
