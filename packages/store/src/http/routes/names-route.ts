// GET /-/names lists names in order, a page at a time, and GET /-/bucket-sizes sums them. Whoever may not read the digests may not read
// these either; see request-access.ts.
import { bucketSizesTarget } from '@backpack/protocol'
import type { FastifyInstance } from 'fastify'
import * as z from 'zod'
import { StoreError } from '../../errors.js'
import { defaultPageLimit, listShape, pageLimit } from '../../names/list-options.js'
import { headLine, withoutSum } from '../../names/page-text.js'
import type { Store } from '../../store.js'
import { parsedQuery } from './read-options.js'

const sizesQuery = z.strictObject({ shardBytes: z.coerce.number().min(0).optional() })

const namesQuery = z.strictObject({
  ...listShape,
  limit: z
    .string()
    .regex(/^\d{1,9}$/, 'must be a whole number')
    .transform(Number)
    .pipe(pageLimit)
    .optional(),
})

/** For coordinators. `sum=` requests the version sum. A store that has the given sum sends only the first line of the page. */
const packedQuery = namesQuery.extend({
  format: z.literal('packed'),
  hidden: z.literal('1').optional(),
  sum: z
    .string()
    .regex(/^\d{0,15}$/, 'must be empty or a version sum')
    .optional(),
})

type NamesQuery = z.output<typeof namesQuery> &
  Partial<Pick<z.output<typeof packedQuery>, 'format' | 'hidden' | 'sum'>>

export const namesType = 'application/x-ndjson'

export function registerNamesRoute(app: FastifyInstance, { store }: { store: Store }): void {
  app.get('/-/names', async (request, reply) => {
    const body = await namesBody(store, request.query as object)
    return reply.header('Content-Type', namesType).send(Buffer.from(body))
  })
  app.get(bucketSizesTarget, async (request) => {
    const { shardBytes } = parsedQuery(sizesQuery, request)
    const pressure = shardBytes === undefined ? undefined : await store.trash.pressure(shardBytes)
    return { buckets: store.bucketSizes?.report(), ...pressure }
  })
}

/** For a request that admitRequest() has not rejected. Throws INVALID_OPTIONS, STORE_IN_DOUBT and the errors of the name index. */
export async function namesBody(store: Store, given: object): Promise<string> {
  const request = { query: given }
  const query: NamesQuery =
    'format' in given ? parsedQuery(packedQuery, request) : parsedQuery(namesQuery, request)
  if (store.lineage.refusesUnverified) {
    throw new StoreError(
      'STORE_IN_DOUBT',
      'This store was restored from a copy and may contain deleted blobs. Use another store until a replicator has repaired it',
    )
  }
  await store.fences.olderWrites
  await store.fences.saved()
  return bodyOf(store, query)
}

async function bodyOf({ leases, names, history }: Store, query: NamesQuery): Promise<string> {
  const { prefix, delimiter, after, limit = defaultPageLimit } = query
  const pageQuery = { prefix, delimiter, after, limit, withHidden: query.hidden !== undefined }
  if (query.format === undefined) return names.page(pageQuery, { kind: 'lines' })
  // Only coordinators ask for this format. Their buckets will need the history.
  history.prepareIfLarge()
  const sum = query.sum === undefined ? undefined : leases.totalSum()
  if (sum === undefined || String(sum) !== query.sum) {
    const page = await names.page(pageQuery, { kind: 'packed', sum })
    // A replica with this sum counts as having listed the page, which may show a write that has arrived meanwhile.
    return sum === undefined || sum === leases.totalSum() ? page : withoutSum(page)
  }
  // This node must be able to list when the other one fails.
  names.prepare()
  return headLine({ sum })
}
