// Tracks which stores accept batches of photos. Stores of earlier releases do not. A store is queried while photos are sent to it
// one by one, so no upload ever waits for the response.
import type { StoreNode } from './node-client.js'

/** Such a store may be upgraded at any time. */
const requeryMs = 5_000

interface CachedSupport {
  readonly takes: boolean
  /** On the clock of performance.now(). */
  readonly saidMs: number
}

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
    if (known?.takes === true) return true
    const isOld = known === undefined || performance.now() - known.saidMs >= requeryMs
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

  #record({ url }: StoreNode, takes: boolean): void {
    this.#known.set(url, { takes, saidMs: performance.now() })
  }
}
