// GET /-/names lists names in order, a page at a time. Whoever may not read the digests may not read this either; see request-access.ts.
import type { FastifyInstance } from 'fastify'
import * as z from 'zod'
import { StoreError } from '../../errors.js'
import { listShape, pageLimit } from '../../names/list-options.js'
import type { Store } from '../../store.js'
import { parsedQuery } from './read-options.js'

const namesQuery = z.strictObject({
  ...listShape,
  limit: z
    .string()
    .regex(/^\d{1,9}$/, 'must be a whole number')
    .transform(Number)
    .pipe(pageLimit)
    .optional(),
})

export function registerNamesRoute(app: FastifyInstance, { store }: { store: Store }): void {
  app.get('/-/names', async (request, reply) => {
    const query = parsedQuery(namesQuery, request)
    if (store.lineage.isSilent) {
      throw new StoreError(
        'STORE_IN_DOUBT',
        'This store was restored from a copy and may contain deleted blobs. Use another node until a replicator has repaired it',
      )
    }
    await store.fences.olderWrites
    await store.fences.saved()
    const lines = await store.names.lines(query)
    return reply.header('Content-Type', 'application/x-ndjson').send(Buffer.from(lines))
  })
}
