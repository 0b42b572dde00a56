// GET /lookup/BUCKET/KEY queries every node of the bucket for the blob.
import { checkName } from '@backpack/protocol'
import type { FastifyPluginCallback } from 'fastify'
import { isSignedByUser } from '../../auth/check-access.js'
import { requireShard } from '../authorize.js'
import type { GatewayContext } from '../gateway-context.js'
import { shardAndKey } from '../gateway-request.js'
import { lookupResultOf } from '../read/lookup-result.js'

export const lookup: FastifyPluginCallback<GatewayContext> = (app, { core }, done) => {
  app.route({
    method: ['GET', 'HEAD'],
    url: '/lookup',
    config: { access: 'read' },
    handler: async (request, reply) => {
      const { key } = shardAndKey(request.target)
      checkName(key)
      const shard = requireShard(request)
      const findings = await core.replicas.inspect({ shard, name: key })
      const showsAddresses = isSignedByUser(shard.access, request.credentials)
      return reply.send(lookupResultOf(key, findings, { showsAddresses }))
    },
  })
  done()
}
