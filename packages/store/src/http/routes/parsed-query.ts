import { problemsOf } from '@backpack/system'
import type { FastifyRequest } from 'fastify'
import type * as z from 'zod'
import { StoreError } from '../../errors.js'

/** Throws INVALID_OPTIONS with every problem. */
export function parsedQuery<Schema extends z.ZodType>(
  schema: Schema,
  { query }: FastifyRequest,
): z.output<Schema> {
  const result = schema.safeParse(query)
  if (result.success) return result.data
  const problems = problemsOf(result.error, 'query')
  throw new StoreError('INVALID_OPTIONS', `This is not answered: ${problems.join('; ')}`)
}
