// POST and PUT /upload/BUCKET/KEY store a blob in the named bucket.
import type { FastifyPluginCallback } from 'fastify'
import { mayWriteWith } from '../../auth/check-access.js'
import type { GatewayContext } from '../gateway-context.js'
import { shardAndKey } from '../gateway-request.js'
import { storeUpload } from './store-upload.js'

export const upload: FastifyPluginCallback<GatewayContext> = (app, context, done) => {
  app.route({
    method: ['POST', 'PUT'],
    url: '/upload',
    config: { access: 'write' },
    handler: (request, reply) =>
      storeUpload(
        context,
        { request, reply },
        { ...shardAndKey(request.target), mayUse: mayWriteWith(request.credentials) },
      ),
  })
  done()
}
