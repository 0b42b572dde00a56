// Reads many small photos of a store in one request, and stores them in another one with one more. This is for repairs, which know in
// advance what they will copy. The photos stay in the form in which they came.
import {
  batchReadTarget,
  batchRecordsMax,
  batchTarget,
  encodeHeads,
  type PassedOn,
  passOnBatch,
  statusesIn,
} from '@backpack/protocol'
import type { BatchSupport } from './batch-support.js'
import type { StoreNode } from './node-client.js'
import { batchBuffers } from './plain/whole-response.js'
import { requestBatch, damaged } from './send-batch.js'
import type { StoreRequests } from './store-requests.js'

/** For a store that was not asked before. */
const firstAskedMax = 128

/** What one request asks for. */
export interface WantedPhoto {
  readonly name: string
  /** Sixteen hex digits. Nothing older comes. */
  readonly version: string | undefined
}

/** The data is not verified. The store that gets it does that. */
export interface FetchedPhotos extends PassedOn {
  /** Call it when nobody needs the photos any more. */
  release(): void
}

export class PhotoBatches {
  readonly #requests: StoreRequests
  readonly #takers: BatchSupport
  /** By address: how many photos are asked for, so that most of them fit into the answer. */
  readonly #askedMax = new Map<string, number>()

  constructor(requests: StoreRequests, takers: BatchSupport) {
    this.#requests = requests
    this.#takers = takers
  }

  /** Whether the store knows such requests. False if it does not answer. */
  knows(node: StoreNode): Promise<boolean> {
    return this.#takers.find(node)
  }

  /** Gets some of the first ones. Returns undefined if the store does not know this. Throws NODE_AWAY and NODE_REFUSED. */
  async fetch(
    node: StoreNode,
    wanted: readonly WantedPhoto[],
    signal?: AbortSignal,
  ): Promise<FetchedPhotos | undefined> {
    const asked = wanted.slice(0, this.#askedMax.get(node.url) ?? firstAskedMax)
    const records = asked.map(({ name, version }) => ({
      name,
      version: version === undefined ? 0n : BigInt(`0x${version}`),
    }))
    const heads = encodeHeads(records, { buffers: batchBuffers })
    const answer = await requestBatch(this.#requests, {
      node,
      target: batchReadTarget,
      heads,
      mayRepeat: true,
      signal,
    })
    if (answer === undefined) return undefined
    const names = asked.map(({ name }) => name)
    const photos = passOnBatch(answer.body, names, batchBuffers)
    if (typeof photos === 'string') {
      answer.release()
      throw damaged(node)
    }
    this.#noteAnswered(node, asked.length, photos.answered.length)
    return { ...photos, release: () => answer.release() }
  }

  /**
   * Stores photos that were fetched, once. Returns the places of those that the store has now, maybe in a newer version, and otherwise like
   * fetch().
   */
  async store(
    node: StoreNode,
    { heads, data, places }: FetchedPhotos,
    signal?: AbortSignal,
  ): Promise<readonly number[] | undefined> {
    const answer = await requestBatch(this.#requests, {
      node,
      target: batchTarget,
      heads,
      data,
      mayRepeat: true,
      signal,
    })
    if (answer === undefined) return undefined
    const statuses = statusesIn(answer.body)
    answer.release()
    if (typeof statuses === 'string') throw damaged(node)
    return places.filter((_, at) => isThere(statuses[at]))
  }

  /** A store looks up every name before it knows how much fits. */
  #noteAnswered({ url }: StoreNode, asked: number, answered: number): void {
    const next = answered < asked ? Math.ceil(answered * 1.1) : asked * 2
    this.#askedMax.set(url, Math.min(batchRecordsMax, Math.max(1, next)))
  }
}

function isThere(status: number | undefined): boolean {
  return status === 201 || status === 204 || status === 409
}
