// The metrics of the image server. Prometheus's client loads with this file.
import { MetricsRegistry, type ResponseCounts } from '@backpack/http-server'
import type { ImageContext } from '../open-images.js'

export class ImageMetrics {
  readonly #registry: MetricsRegistry

  constructor(withProcess: boolean) {
    this.#registry = new MetricsRegistry('backpack_images_', { withProcess })
  }

  async render({ maker: { counts }, pool }: ImageContext, responses: ResponseCounts) {
    const registry = this.#registry
    registry.setRequests(responses)
    registry.total('made_total', 'Variants generated', counts.made)
    registry.total('found_total', 'Variants served from the cache of a store', counts.found)
    registry.total('failed_total', 'Variants that could not be generated', counts.failed)
    registry.total(
      'abandoned_total',
      'Queued jobs that were dropped because their clients had left',
      pool.counts.abandoned,
    )
    registry.total(
      'interrupted_total',
      'Jobs that were stopped to make way for another client, or for lack of memory',
      pool.counts.interrupted,
    )
    registry.total('reused_total', 'Jobs that used the pixels of an earlier decode', pool.counts.reused)
    registry.set('waiting', 'Images waiting for an image process', pool.waiting)
    return { contentType: registry.contentType, text: await registry.render() }
  }
}
