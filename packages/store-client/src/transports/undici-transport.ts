// Keeps one connection pool per store node. Pools that were unused for a while are closed.
/// <reference path="./undici-pool.d.ts" />
import type { Dispatcher } from 'undici'
import Pool from 'undici/lib/dispatcher/pool.js'

const unusedMs = 60_000

export interface NodePoolsOptions {
  readonly connectionsPerNodeMax: number
  readonly connectMs: number
}

interface UsedPool {
  readonly pool: Pool
  usedAtMs: number
}

export class NodePools {
  readonly #options: NodePoolsOptions
  readonly #pools = new Map<string, UsedPool>()
  #checkedAtMs = performance.now()

  constructor(options: NodePoolsOptions) {
    this.#options = options
  }

  /** How many nodes have a pool. */
  get size(): number {
    return this.#pools.size
  }

  /** The pool of a node. `url` has no trailing slash. */
  get(url: string, nowMs = performance.now()): Dispatcher {
    if (nowMs - this.#checkedAtMs > unusedMs) this.#closeUnused(nowMs)
    const used = this.#pools.get(url) ?? { pool: this.#open(url), usedAtMs: nowMs }
    used.usedAtMs = nowMs
    this.#pools.set(url, used)
    return used.pool
  }

  #open(url: string): Pool {
    const { connectionsPerNodeMax, connectMs } = this.#options
    // node-exchange.ts enforces the response deadlines, to the millisecond. undici is only accurate to a second.
    return new Pool(url, {
      connections: connectionsPerNodeMax,
      connect: { timeout: connectMs },
      headersTimeout: 0,
      bodyTimeout: 0,
    })
  }

  /** A closed pool finishes its requests. The next request to the node opens a new pool. */
  #closeUnused(nowMs: number): void {
    this.#checkedAtMs = nowMs
    for (const [url, { pool, usedAtMs }] of this.#pools) {
      if (nowMs - usedAtMs <= unusedMs) continue
      this.#pools.delete(url)
      pool.close().catch(() => undefined)
    }
  }

  /** Closes every connection and aborts the requests on it. */
  async close(): Promise<void> {
    const pools = [...this.#pools.values()]
    this.#pools.clear()
    await Promise.all(pools.map(({ pool }) => pool.destroy()))
  }
}
