// What a daemon counts for its metrics. The Prometheus client is loaded at the first scrape: nobody scrapes the stores of a one-process server.
import { ResponseCounts } from '@backpack/http-server'
import type { Store } from '../store.js'
import type { StoreMetrics } from './store-metrics.js'

export class DaemonMetrics {
  readonly #store: Store
  #metrics: Promise<StoreMetrics> | undefined
  /** The responses of both paths. */
  readonly responses = new ResponseCounts()
  connections = () => 0

  constructor(store: Store) {
    this.#store = store
  }

  async render(): Promise<{ readonly contentType: string; readonly text: string }> {
    this.#metrics ??= import('./store-metrics.js').then(({ StoreMetrics }) => new StoreMetrics(this.#store))
    const metrics = await this.#metrics
    return {
      contentType: metrics.contentType,
      text: await metrics.render(this.responses, this.connections()),
    }
  }
}
