// `GET /-/explain` reports where an upload would go and why, without an upload. It ignores who may write where.
import { problemsOf } from '@backpack/system'
import type { FastifyInstance } from 'fastify'
import type { Server } from 'node:http'
import * as z from 'zod'
import { type Core } from '../../core/index.js'

/** The default size of the upload. */
const photoBytes = 64 * 1024
const copiesMax = 100

export function registerExplainRoute(app: FastifyInstance<Server>, core: Core): void {
  const querySchema = z.strictObject({
    size: z.coerce.number().int().min(1).max(core.limits.blobBytesMax).default(photoBytes),
    copies: z.coerce.number().int().min(1).max(copiesMax).optional(),
  })
  app.get('/-/explain', async (request, reply) => {
    const parsed = querySchema.safeParse(request.query)
    if (!parsed.success)
      return reply
        .code(400)
        .send({ error: problemsOf(parsed.error, 'query').join('; '), code: 'BAD_REQUEST' })
    return core.status.explain(parsed.data.size, parsed.data.copies)
  })
}
