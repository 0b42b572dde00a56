// GET /-/names lists names in order, a page at a time. Whoever may not read the digests may not read this either; see request-access.ts.
import type { PackedHead } from '@backpack/protocol'
import type { FastifyInstance } from 'fastify'
import * as z from 'zod'
import { StoreError } from '../../errors.js'
import { defaultPageLimit, listShape, pageLimit } from '../../names/list-options.js'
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

/** For coordinators; see docs/design/formats/names.md. */
const packedQuery = namesQuery.extend({
  format: z.literal('packed'),
  hidden: z.literal('1').optional(),
  sum: z
    .string()
    .regex(/^\d{0,15}$/, 'must be empty or a version sum')
    .optional(),
})

type PackedQuery = z.output<typeof packedQuery>

export function registerNamesRoute(app: FastifyInstance, { store }: { store: Store }): void {
  app.get('/-/names', async (request, reply) => {
    const isPacked = 'format' in (request.query as object)
    const query = isPacked ? parsedQuery(packedQuery, request) : parsedQuery(namesQuery, request)
    if (store.lineage.isSilent) {
      throw new StoreError(
        'STORE_IN_DOUBT',
        'This store was restored from a copy and may contain deleted blobs. Use another node until a replicator has repaired it',
      )
    }
    await store.fences.olderWrites
    await store.fences.saved()
    const lines = await ('format' in query
      ? packedLines(store, query as PackedQuery)
      : store.names.lines(query))
    return reply.header('Content-Type', 'application/x-ndjson').send(Buffer.from(lines))
  })
}

async function packedLines({ leases, names }: Store, query: PackedQuery): Promise<string> {
  const { prefix, delimiter, after, limit = defaultPageLimit } = query
  // Before the page is read, so that the page reflects every write that the sum counts.
  const sum = query.sum === undefined ? undefined : leases.totalSum()
  if (sum !== undefined && String(sum) === query.sum) {
    // This node must be able to list when the other one fails.
    names.prepare()
    return headLine({ sum })
  }
  const withHidden = query.hidden !== undefined
  const { text, unchangedMs } = await names.packed({ prefix, delimiter, after, limit, withHidden })
  return headLine({ sum, unchangedMs }) + text
}

function headLine(head: PackedHead): string {
  return `${JSON.stringify(head)}\n`
}
