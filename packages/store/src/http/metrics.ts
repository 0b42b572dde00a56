// What a daemon counts for its metrics. The Prometheus client is loaded at the first scrape: many servers are never scraped.
import { ResponseCounts } from '@backpack/http-server'
import { lazily } from '@backpack/system'
import type { Store } from '../store.js'

const loadMetrics = lazily(() => import('./store-metrics.js'))

export class DaemonMetrics {
  readonly #store: Store
  readonly #own = lazily(async () => new (await loadMetrics()).StoreMetrics(this.#store))
  /** The responses of both paths. */
  readonly responses = new ResponseCounts()
  connections = () => 0

  constructor(store: Store) {
    this.#store = store
  }

  async render(): Promise<{ readonly contentType: string; readonly text: string }> {
    const metrics = await this.#own()
    return {
      contentType: metrics.contentType,
      text: await metrics.render(this.responses, this.connections()),
    }
  }

  /** With the label `node`, and without the metrics of the process. */
  async renderAsNode(node: string): Promise<string> {
    const { StoreMetrics } = await loadMetrics()
    return new StoreMetrics(this.#store, node).render(this.responses, this.connections())
  }
}
