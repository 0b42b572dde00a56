// Knows which stores keep the details of blobs. Those of earlier releases drop them silently, so that a photo would lose its
// Content-Encoding, or never end. So a store is asked before it gets the first blob with details.
import { ClusterError, codeOf, detailOf } from '@backpack/protocol'
import { showNode } from './node-responses.js'
import type { StoreNode } from './node-client.js'

/** Such a store may be upgraded at any time. */
const askAgainMs = 5_000
const earlierRelease = 'RELEASE_EARLIER'
const dropsDetails = 'keeps no headers and no ends of photos'

type AskStats = (node: StoreNode) => Promise<unknown>

export class MetadataSupport {
  readonly #askStats: AskStats
  /** By address. A store that keeps details always will, because an earlier release cannot open its volumes. */
  readonly #keepers = new Set<string>()
  /** By address: when the store said that it keeps none, on the clock of performance.now(). */
  readonly #others = new Map<string, number>()

  constructor(askStats: AskStats) {
    this.#askStats = askStats
  }

  /** True also for a node that does not say. Throws NODE_AWAY. */
  async has(node: StoreNode): Promise<boolean> {
    const { url } = node
    if (this.#keepers.has(url)) return true
    const saidMs = this.#others.get(url)
    if (saidMs !== undefined && performance.now() - saidMs < askAgainMs) return false
    const keeps = await this.#ask(node)
    if (keeps === true) {
      this.#keepers.add(url)
      this.#others.delete(url)
    } else if (keeps === false) this.#forget(node)
    return keeps !== false
  }

  /** Whether the node said that it keeps none, however long ago. */
  lacks({ url }: StoreNode): boolean {
    return this.#others.has(url)
  }

  /** Call this before an upload with details. Throws NODE_AWAY, and NODE_REFUSED if the node would drop them. */
  async check(node: StoreNode): Promise<void> {
    if (!(await this.has(node))) throw ofEarlierRelease(node, dropsDetails)
  }

  /** Call this when the node has stored a blob without its details. Returns the error of this upload. */
  dropped(node: StoreNode): ClusterError {
    this.#forget(node)
    return ofEarlierRelease(node, dropsDetails, true)
  }

  #forget({ url }: StoreNode): void {
    this.#keepers.delete(url)
    this.#others.set(url, performance.now())
  }

  async #ask(node: StoreNode): Promise<boolean | undefined> {
    try {
      const stats = (await this.#askStats(node)) as { readonly keepsDetails?: unknown } | null
      return stats?.keepsDetails === true
    } catch (error) {
      if (codeOf(error) === 'NODE_REFUSED') return undefined
      throw error
    }
  }
}

/** NODE_REFUSED. `lacks` says what the store cannot do, and details.stored whether it has stored something all the same. */
export function ofEarlierRelease(node: StoreNode, lacks: string, stored = false): ClusterError {
  const message = `Store ${showNode(node)} is of an earlier release, which ${lacks}: upgrade it`
  const code = earlierRelease
  return new ClusterError('NODE_REFUSED', message, { nodeId: node.id, status: 501, code, stored })
}

/** Whether a store cannot have this blob before it is upgraded. It can have others. */
export function needsUpgrade(error: unknown): boolean {
  return codeOf(error) === 'NODE_REFUSED' && detailOf(error, 'code') === earlierRelease
}
