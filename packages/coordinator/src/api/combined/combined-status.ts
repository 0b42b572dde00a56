// The status routes of the combined port, whose metrics include those of the images.
import { MetricsRegistry } from '@backpack/http-server'
import { imageMetricsPrefix, renderImageMetrics } from '../images/serve/image-metrics.js'
import type { ImageService } from '../images/serve/image-service.js'
import type { CoordinatorContext } from '../../core/context.js'
import { openStatusRoutes, type StatusRoutes } from '../status/status-routes.js'

export function openCombinedStatus(
  context: CoordinatorContext,
  imageService: () => Promise<ImageService>,
  draining: () => boolean,
): Promise<StatusRoutes> {
  const registry = new MetricsRegistry(imageMetricsPrefix, { withProcess: false })
  const moreMetrics = async () => `\n${await renderImageMetrics(registry, await imageService())}`
  return openStatusRoutes(context, { draining, moreMetrics })
}
