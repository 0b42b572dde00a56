// GET and HEAD /get/BUCKET/KEY serve the blob from a node that has it.
import type { FastifyPluginCallback } from 'fastify'
import { checkName } from '@backpack/protocol'
import { requireShard } from '../authorize.js'
import type { GatewayContext } from '../gateway-context.js'
import { shardAndKey } from '../gateway-request.js'
import { serveRead } from '../read/serve-read.js'

export const getBlob: FastifyPluginCallback<GatewayContext> = (app, context, done) => {
  app.route({
    method: ['GET', 'HEAD'],
    url: '/get',
    config: { access: 'read' },
    handler: async (request, reply) => {
      const { key } = shardAndKey(request.target)
      checkName(key)
      const order = { shard: requireShard(request), name: key, query: request.target.query }
      await serveRead(context, order, { request: request.raw, response: reply.raw })
      // The response was written directly, bypassing fastify.
      reply.hijack()
    },
  })
  done()
}
