// POST or PUT /update_local_config/ replaces the configuration of the file by one in JSON, for a while.
import type { FastifyPluginCallback } from 'fastify'
import { configBytesMax } from '../../common/config-text.js'
import { plainText } from '../gateway-responses.js'
import type { GatewayContext } from '../gateway-context.js'
import { parseJson, readBody, textOf } from './read-body.js'

export const updateLocalConfig: FastifyPluginCallback<GatewayContext> = (app, context, done) => {
  app.route({
    method: ['POST', 'PUT'],
    url: '/update_local_config',
    config: { access: 'admin' },
    handler: async (request, reply) => {
      const exchange = { request: request.raw, response: reply.raw }
      const value = parseJson(textOf(await readBody(context, exchange, configBytesMax)))
      const { heldMs, fileReadInMs, ignored } = await context.liveConfig.replace(value)
      const { user } = request.credentials
      context.core.log.warn({ user, heldMs, ignored }, 'the configuration was replaced over HTTP')
      const sooner = heldMs > 0 ? '' : ', or as soon as it changes'
      const lines = [
        `The configuration is in use until the file is reloaded: in ${fileReadInMs / 1000} s${sooner}`,
        ...ignored.map((name) => `${name}: is ignored; addresses are read from the file at startup`),
      ]
      return reply.type(plainText).send(lines.map((line) => `${line}\n`).join(''))
    },
  })
  done()
}
