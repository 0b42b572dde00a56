// Tracks which stores support blob metadata and batches. 1.0.0 stores support neither.
import { ClusterError, codeOf, detailOf } from '@backpack/protocol'
import { showNode } from '../node-responses.js'
import type { StoreNode } from '../node-client.js'

/** Such a store may be upgraded at any time. */
const requeryMs = 5_000
const earlierRelease = 'RELEASE_EARLIER'
const dropsMetadata = 'cannot store headers or expiry times'

type QueryStats = (node: StoreNode) => Promise<unknown>

/**
 * 1.0.0 stores drop metadata silently, so that a photo would lose its Content-Encoding, or never expire. A store is
 * therefore queried before it gets the first blob with metadata.
 */
export class MetadataSupport {
  readonly #queryStats: QueryStats
  /** By address. A store that supports metadata always will, because 1.0.0 cannot open its volumes. */
  readonly #supported = new Set<string>()
  /** By address: when the store reported that it does not support metadata, on the clock of performance.now(). */
  readonly #unsupported = new Map<string, number>()

  constructor(queryStats: QueryStats) {
    this.#queryStats = queryStats
  }

  /** Also true for a node that refuses the query. Throws NODE_AWAY. */
  async has(node: StoreNode): Promise<boolean> {
    const { url } = node
    if (this.#supported.has(url)) return true
    const reportedMs = this.#unsupported.get(url)
    if (reportedMs !== undefined && performance.now() - reportedMs < requeryMs) return false
    const keeps = await this.#query(node)
    if (keeps === true) {
      this.#supported.add(url)
      this.#unsupported.delete(url)
    } else if (keeps === false) this.#forget(node)
    return keeps !== false
  }

  /** Whether the node reported that it does not support metadata, however long ago. */
  lacks({ url }: StoreNode): boolean {
    return this.#unsupported.has(url)
  }

  /** Call this before an upload with metadata. Throws NODE_AWAY, and NODE_REFUSED if the node would drop the metadata. */
  async check(node: StoreNode): Promise<void> {
    if (!(await this.has(node))) throw ofEarlierRelease(node, dropsMetadata)
  }

  /** Call this when the node has stored a blob without its metadata. Returns the error for this upload. */
  dropped(node: StoreNode): ClusterError {
    this.#forget(node)
    return ofEarlierRelease(node, dropsMetadata, true)
  }

  #forget({ url }: StoreNode): void {
    this.#supported.delete(url)
    this.#unsupported.set(url, performance.now())
  }

  async #query(node: StoreNode): Promise<boolean | undefined> {
    try {
      const stats = (await this.#queryStats(node)) as { readonly keepsDetails?: unknown } | null
      return stats?.keepsDetails === true
    } catch (error) {
      if (codeOf(error) === 'NODE_REFUSED') return undefined
      throw error
    }
  }
}

/** NODE_REFUSED. `lacks` describes what the store cannot do, and details.stored whether it has stored something anyway. */
export function ofEarlierRelease(node: StoreNode, lacks: string, stored = false): ClusterError {
  const message = `Store ${showNode(node)} runs a version before 1.1.0, which ${lacks}: upgrade it`
  const code = earlierRelease
  return new ClusterError('NODE_REFUSED', message, { nodeId: node.id, status: 501, code, stored })
}

/** Whether a store must be upgraded before it can store this blob. It can still store others. */
export function needsUpgrade(error: unknown): boolean {
  return codeOf(error) === 'NODE_REFUSED' && detailOf(error, 'code') === earlierRelease
}

interface CachedSupport {
  readonly isSupported: boolean
  /** On the clock of performance.now(). */
  readonly reportedMs: number
}

/** A store is queried while photos are sent to it one by one, so no upload ever waits for the response. */
export class BatchSupport {
  readonly #queryStats: (node: StoreNode) => Promise<unknown>
  /** By address. */
  readonly #known = new Map<string, CachedSupport>()
  readonly #pending = new Map<string, Promise<void>>()

  constructor(queryStats: (node: StoreNode) => Promise<unknown>) {
    this.#queryStats = queryStats
  }

  /** Also false while the store's support is unknown. */
  has(node: StoreNode): boolean {
    const known = this.#known.get(node.url)
    if (known?.isSupported === true) return true
    const isOld = known === undefined || performance.now() - known.reportedMs >= requeryMs
    if (isOld && !this.#pending.has(node.url)) this.#pending.set(node.url, this.#query(node))
    return false
  }

  /** Like has(), but waits for the node's response if its support is unknown. False if it does not respond. */
  async find(node: StoreNode): Promise<boolean> {
    if (this.has(node)) return true
    await this.#pending.get(node.url)
    return this.has(node)
  }

  /** Call this when the node did not recognize a batch: it may be running another release by now. */
  refused(node: StoreNode): void {
    this.#record(node, false)
  }

  async #query(node: StoreNode): Promise<void> {
    const stats = await this.#queryStats(node).catch(() => undefined)
    this.#pending.delete(node.url)
    this.#record(node, (stats as { takesBatches?: unknown } | null | undefined)?.takesBatches === true)
  }

  #record({ url }: StoreNode, isSupported: boolean): void {
    this.#known.set(url, { isSupported, reportedMs: performance.now() })
  }
}
