// GET /redirect/BUCKET/KEY responds 302 with a link to a node that has the blob. The link is valid for a limited time.
import { checkName, ClusterError, parseRanges, resolveRanges } from '@backpack/protocol'
import type { FastifyPluginCallback, FastifyRequest } from 'fastify'
import { requireShard } from '../authorize.js'
import type { GatewayContext } from '../gateway-context.js'
import { shardAndKey } from '../gateway-request.js'
import { redirectHeaders } from '../read/redirect-link.js'
import { sliceOfQuery } from '../read/slice.js'

export const redirect: FastifyPluginCallback<GatewayContext> = (app, context, done) => {
  app.route({
    method: ['GET', 'HEAD'],
    url: '/redirect',
    config: { access: 'read' },
    handler: async (request, reply) => {
      const { redirectPort, redirectToken, redirectSignatureTimeoutSeconds } = context.config()
      const { key } = shardAndKey(request.target)
      checkName(key)
      if (key.split('/').some((part) => part === '.' || part === '..')) {
        throw new ClusterError(
          'REQUEST_INVALID',
          'Clients resolve . and .. in a Location: use /get for this key',
        )
      }
      if (redirectPort === undefined || redirectToken === undefined) {
        throw new ClusterError('NOT_CONFIGURED', 'There is no redirect-port, or no redirect-token')
      }
      const requested = rangeCheckOf(request)
      const { node, blob } = await context.core.replicas.locate({ shard: requireShard(request), name: key })
      if (!requested(blob.sizeBytes))
        throw new ClusterError('REQUEST_INVALID', 'The range lies outside of the blob')
      const headers = redirectHeaders({
        node,
        redirectPort,
        name: key,
        blob,
        token: redirectToken,
        // Read from the reply, because the configuration may have changed meanwhile.
        replyHeaders: Object.entries(reply.raw.getHeaders()).map(([name, value]) => [name, String(value)]),
        nowSeconds: Math.floor(Date.now() / 1000),
        validSeconds: redirectSignatureTimeoutSeconds,
      })
      return reply.code(302).headers(headers).send()
    },
  })
  done()
}

/**
 * Returns a check whether a blob of a given size has the requested Range. The client sends its Range to the node again, but
 * not `offset` and `size`, so these are refused.
 */
function rangeCheckOf({ raw, target }: FastifyRequest): (sizeBytes: number) => boolean {
  const slice = sliceOfQuery(target.query)
  if (slice !== undefined) {
    if (slice.offset === 0 && slice.size === undefined) return () => true
    throw new ClusterError(
      'REQUEST_INVALID',
      'A redirect leads to the whole blob, or to the Range that the client sends on: use /get for offset and size',
    )
  }
  const requested = parseRanges(raw.headers.range)
  if (requested === 'malformed') throw new ClusterError('REQUEST_INVALID', 'The Range is none')
  if (requested === undefined) return () => true
  return (sizeBytes) => resolveRanges(requested, sizeBytes) !== 'unsatisfiable'
}
