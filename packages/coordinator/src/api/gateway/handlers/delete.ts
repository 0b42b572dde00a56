// POST and PUT /delete/BUCKET/KEY.
import type { FastifyPluginCallback } from 'fastify'
import { versionHeader } from '@backpack/protocol'
import { blobMissing, plainText } from '../gateway-responses.js'
import type { GatewayContext } from '../gateway-context.js'
import { shardAndKey } from '../gateway-request.js'

export const deleteBlob: FastifyPluginCallback<GatewayContext> = (app, context, done) => {
  app.route({
    method: ['POST', 'PUT'],
    url: '/delete',
    config: { access: 'write' },
    handler: async (request, reply) => {
      const { shardId, key } = shardAndKey(request.target)
      const version = await context.delete({ shardId, name: key })
      if (version === undefined) throw blobMissing()
      return reply.header(versionHeader, version).type(plainText).send('deleted\n')
    },
  })
  done()
}
