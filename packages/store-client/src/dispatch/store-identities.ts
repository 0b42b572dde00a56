// Finds the UUID to sign for while the model has none for a store, as in the first seconds of a new cluster. A signature without a
// UUID is valid at every store and has no body MAC, so only a store that reports having no UUID gets one.
import { parseJson } from '@backpack/system'
import { storeUuidPattern, codeOf, type Secret } from '@backpack/protocol'
import { errorIn } from '../node-responses.js'
import type { StoreNode } from '../node-client.js'
import { Exchange } from './exchange.js'
import { WholeHandler, type WholeResponse } from './handlers.js'
import { UndiciTransport } from '../transports/undici-transport.js'
import { PeerProof } from '../transports/peer-proof.js'
import * as z from 'zod'

/** A store may get a new disk at any time. */
const cacheMs = 1_000
const statsRequest = { method: 'GET', path: '/-/stats', headers: {} } as const
const statsBytesMax = 16 * 1024 * 1024
/** No store has this UUID. Servers that check no signatures accept such a request, and every other one refuses it. */
const nilUuid = '00000000-0000-0000-0000-000000000000'

/** `usedBytes` tells a store without a UUID from another server that responds with JSON. */
const statsSchema = z.object({ usedBytes: z.number(), uuid: z.string().regex(storeUuidPattern).optional() })

export interface StoreIdentity {
  /** Undefined only for a store whose disk was too full to save one. */
  readonly storeUuid?: string | undefined
}

export class StoreIdentities {
  /** Separate connections, because a store's fast path gives up a connection that has requested statistics. */
  readonly #transport: UndiciTransport
  readonly #silenceMsMax: number
  /** By address. */
  readonly #cache = new Map<string, StoreIdentity & { readonly expiresAtMs: number }>()
  readonly #pending = new Map<string, Promise<StoreIdentity>>()

  constructor({ connectMs, silenceMsMax }: { readonly connectMs: number; readonly silenceMsMax: number }) {
    this.#transport = new UndiciTransport({ connectionsPerNodeMax: 1, connectMs })
    this.#silenceMsMax = silenceMsMax
  }

  /** Undefined if the store has to be queried. */
  known(node: StoreNode): StoreIdentity | undefined {
    if (node.storeUuid !== undefined) return node
    const cached = this.#cache.get(node.url)
    return cached !== undefined && performance.now() < cached.expiresAtMs ? cached : undefined
  }

  /** Concurrent callers share one request. Throws NODE_AWAY, NODE_REFUSED for a server error, and the reason of the signal. */
  async query(node: StoreNode, signal?: AbortSignal): Promise<StoreIdentity> {
    signal?.throwIfAborted()
    const { url } = node
    const pending = this.#pending.get(url) ?? this.#request(node).finally(() => this.#pending.delete(url))
    this.#pending.set(url, pending)
    return unlessAborted(pending, signal)
  }

  close(): Promise<void> {
    return this.#transport.close()
  }

  /** The statistics need no signature. */
  async #request(node: StoreNode): Promise<StoreIdentity> {
    const response = await new Promise<WholeResponse>((resolve, reject) => {
      const handler = new WholeHandler({ resolve, reject }, statsBytesMax)
      new Exchange(node, statsRequest, handler, this.#silenceMsMax).send(statsRequest, [this.#transport])
    })
    const { status } = response
    const text = response.body.toString('utf8')
    response.release()
    if (status >= 500) throw errorIn(node, status, text)
    const storeUuid = status === 200 ? uuidIn(text) : nilUuid
    const identity = { storeUuid, expiresAtMs: performance.now() + cacheMs }
    this.#cache.set(node.url, identity)
    return identity
  }
}

/** Stops waiting for shared work when the signal aborts. The work goes on. */
export function unlessAborted<Result>(
  work: Promise<Result>,
  signal: AbortSignal | undefined,
): Promise<Result> {
  return new Promise((resolve, reject) => {
    const onAbort = () => reject(signal?.reason as Error)
    signal?.addEventListener('abort', onAbort, { once: true })
    void work.then(resolve, reject).finally(() => signal?.removeEventListener('abort', onAbort))
  })
}

function uuidIn(stats: string): string | undefined {
  const { success, data } = statsSchema.safeParse(parseJson(stats))
  return success ? data.uuid : nilUuid
}

/**
 * Identifies the store that responds at an address. Only a daemon with the cluster secret can prove its identity.
 * `getJson` queries the store. Returns undefined if it has no UUID, no cluster secret or another one. Throws
 * NODE_AWAY.
 */
export async function identifyStore(
  secret: Secret,
  getJson: (target: string) => Promise<unknown>,
): Promise<string | undefined> {
  const proof = new PeerProof({ secret, storeUuid: undefined })
  try {
    return proof.identityIn(await getJson(proof.target))?.storeUuid
  } catch (error) {
    if (codeOf(error) === 'NODE_REFUSED') return undefined
    throw error
  }
}
