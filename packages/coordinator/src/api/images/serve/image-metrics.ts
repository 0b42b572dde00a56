import type { MetricsRegistry } from '@backpack/http-server'
import type { ImageService } from './image-service.js'

export const imageMetricsPrefix = 'backpack_images_'

export function renderImageMetrics(
  metrics: MetricsRegistry,
  { answers, images }: ImageService,
): Promise<string> {
  const { counts } = images.maker
  metrics.setRequests(answers)
  metrics.total('made_total', 'Sizes that were made', counts.made)
  metrics.total('found_total', 'Sizes that a store had kept', counts.found)
  metrics.total('failed_total', 'Sizes that could not be made', counts.failed)
  metrics.set('waiting', 'Pictures that wait for a child process', images.pool.waiting)
  return metrics.render()
}
