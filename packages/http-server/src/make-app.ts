// Makes the fastify app of all daemons. It never listens: its `routing` is the handler for listen().
import fastify, { type FastifyInstance, type FastifyServerOptions } from 'fastify'
import type { Server } from 'node:http'

/** The options that differ from daemon to daemon. */
export type AppOptions = Pick<
  FastifyServerOptions<Server>,
  'exposeHeadRoutes' | 'frameworkErrors' | 'rewriteUrl'
> & {
  /** Routes handle the bodies of these methods. fastify neither reads them nor checks their Content-Type. */
  readonly unreadMethods?: readonly string[]
}

export function makeApp({ unreadMethods = [], ...options }: AppOptions): FastifyInstance<Server> {
  const app = fastify({
    exposeHeadRoutes: false,
    ...options,
    schemaController: withoutSchemas,
    logger: false,
    return503OnClosing: false,
    forceCloseConnections: 'idle',
    // RequestRules responds to requests that could not be read.
    clientErrorHandler: () => undefined,
  })
  for (const method of unreadMethods) app.addHttpMethod(method, { hasBody: false, overrideExisting: true })
  return app
}

/**
 * Input is checked by zod and by hand, so fastify's own schema compilers are not needed. Loading them would take longer than the
 * rest of its start.
 */
const withoutSchemas = {
  compilersFactory: { buildValidator: refuseSchema, buildSerializer: refuseSchema },
}

function refuseSchema(): never {
  throw new TypeError('Routes have no schemas here: check with zod')
}
