// The metrics of the image server. prom-client loads with this file.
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
    registry.total('made_total', 'Sizes that were made', counts.made)
    registry.total('found_total', 'Sizes that a store had kept', counts.found)
    registry.total('failed_total', 'Sizes that could not be made', counts.failed)
    registry.set('waiting', 'Pictures that wait for a child process', pool.waiting)
    return { contentType: registry.contentType, text: await registry.render() }
  }
}
