// POST and PUT /delete/BUCKET/KEY.
import type { FastifyPluginCallback } from 'fastify'
import { versionHeader } from '@backpack/protocol'
import { blobMissing, plainText } from '../gateway-responses.js'
import type { GatewayContext } from '../gateway-context.js'
import { shardAndKey } from '../gateway-request.js'

export const deleteBlob: FastifyPluginCallback<GatewayContext> = (app, { core }, done) => {
  app.route({
    method: ['POST', 'PUT'],
    url: '/delete',
    config: { access: 'write' },
    handler: async (request, reply) => {
      const { shardId, key } = shardAndKey(request.target)
      const receipt = await core.shard(shardId).delete(key)
      if (receipt.outcome !== 'deleted') throw blobMissing()
      return reply.header(versionHeader, receipt.version).type(plainText).send('deleted\n')
    },
  })
  done()
}
