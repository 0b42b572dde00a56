// Knows which stores take many photos in one request. Those of earlier releases do not. They are asked while photos go to them one by
// one, so no upload ever waits for the answer.
import type { StoreNode } from './node-client.js'

/** Such a store may be upgraded at any time. */
const askAgainMs = 5_000

interface Known {
  readonly takes: boolean
  /** On the clock of performance.now(). */
  readonly saidMs: number
}

export class BatchSupport {
  readonly #askStats: (node: StoreNode) => Promise<unknown>
  /** By address. */
  readonly #known = new Map<string, Known>()
  readonly #asked = new Map<string, Promise<void>>()

  constructor(askStats: (node: StoreNode) => Promise<unknown>) {
    this.#askStats = askStats
  }

  /** False also as long as nothing is known. */
  has(node: StoreNode): boolean {
    const known = this.#known.get(node.url)
    if (known?.takes === true) return true
    const isOld = known === undefined || performance.now() - known.saidMs >= askAgainMs
    if (isOld && !this.#asked.has(node.url)) this.#asked.set(node.url, this.#ask(node))
    return false
  }

  /** Like has(), but waits for the node's answer if nothing is known. False if there is none. */
  async find(node: StoreNode): Promise<boolean> {
    if (this.has(node)) return true
    await this.#asked.get(node.url)
    return this.has(node)
  }

  /** Call this when the node did not know what a batch is: another release may run there by now. */
  refused(node: StoreNode): void {
    this.#note(node, false)
  }

  async #ask(node: StoreNode): Promise<void> {
    const stats = await this.#askStats(node).catch(() => undefined)
    this.#asked.delete(node.url)
    this.#note(node, (stats as { takesBatches?: unknown } | null | undefined)?.takesBatches === true)
  }

  #note({ url }: StoreNode, takes: boolean): void {
    this.#known.set(url, { takes, saidMs: performance.now() })
  }
}
