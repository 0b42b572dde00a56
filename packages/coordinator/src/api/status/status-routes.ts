// Serves /stats and the routes below /-/ for one listener. They need fastify and prom-client, which load with this file.
import type { IncomingMessage, ServerResponse } from 'node:http'
import { CoordinatorMetrics } from './metrics.js'
import { buildApp } from './own-routes.js'
import type { CoordinatorContext } from '../../core/context.js'
import { hasAdminKey } from '../auth/admin-key.js'

export interface StatusRoutes {
  /** The caller has checked who may read them. */
  serve(request: IncomingMessage, response: ServerResponse): void
  close(): Promise<void>
}

export interface StatusOptions {
  readonly draining: () => boolean
  /** Further metrics, in the text format of Prometheus. */
  readonly moreMetrics?: () => Promise<string>
}

export async function openStatusRoutes(
  context: CoordinatorContext,
  { draining, moreMetrics }: StatusOptions,
): Promise<StatusRoutes> {
  const { watch, served } = context
  const own = new CoordinatorMetrics(context)
  const app = buildApp({
    ...context,
    draining,
    metrics: {
      contentType: own.contentType,
      render: async () => (await own.render()) + ((await moreMetrics?.()) ?? ''),
    },
    hasRequiredKey: (request) => watch.snapshot.requiresKeys && hasAdminKey(watch.snapshot, request),
  })
  await app.ready()
  return {
    serve(request, response) {
      response.once('close', () => served.answers.add(request.method ?? '', response.statusCode))
      app.routing(request, response)
    },
    close: () => app.close(),
  }
}
