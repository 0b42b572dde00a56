// `GET /-/explain` reports where an upload would go and why, without an upload. It ignores who may write where.
import { problemsOf } from '@backpack/system'
import type { FastifyInstance } from 'fastify'
import type { Server } from 'node:http'
import * as z from 'zod'
import { weighShards } from '../../core/placement/choose-shard.js'
import { explainChoice } from '../../core/placement/explain-choice.js'
import type { CoordinatorContext } from '../../core/context.js'

/** The default size of the upload. */
const photoBytes = 64 * 1024
const copiesMax = 100

export function registerExplainRoute(app: FastifyInstance<Server>, context: CoordinatorContext): void {
  const querySchema = z.strictObject({
    size: z.coerce.number().int().min(1).max(context.limits.blobBytesMax).default(photoBytes),
    copies: z.coerce.number().int().min(1).max(copiesMax).optional(),
  })
  app.get('/-/explain', async (request, reply) => {
    const parsed = querySchema.safeParse(request.query)
    if (!parsed.success)
      return reply
        .code(400)
        .send({ error: problemsOf(parsed.error, 'query').join('; '), code: 'BAD_REQUEST' })
    const { size: sizeBytes, copies = context.copies } = parsed.data
    return explainChoice(weighShards(context, { copies, sizeBytes, tried: new Set() }), { sizeBytes })
  })
}
