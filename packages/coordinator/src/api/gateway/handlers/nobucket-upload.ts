// POST and PUT /nobucket_upload/KEY: the gateway chooses among the buckets that the user may write.
import { ClusterError } from '@backpack/protocol'
import type { FastifyPluginCallback } from 'fastify'
import { mayWriteWith } from '../../auth/check-access.js'
import type { GatewayContext } from '../gateway-context.js'
import { storeUpload } from './store-upload.js'

export const nobucketUpload: FastifyPluginCallback<GatewayContext> = (app, context, done) => {
  app.route({
    method: ['POST', 'PUT'],
    url: '/nobucket_upload',
    config: { access: 'chooser' },
    handler: (request, reply) => {
      const { credentials, target } = request
      if (target.rest === '')
        throw new ClusterError('REQUEST_INVALID', 'The address is /nobucket_upload/<key>')
      const mayUse = mayWriteWith(credentials)
      return storeUpload(context, { request, reply }, { key: target.rest, shardId: undefined, mayUse })
    },
  })
  done()
}
