// Coordinators renew their read leases here, and find out how long those of others can last. They also exchange the digests
// of the buckets here.
import { endUnread } from '@backpack/http-server'
import { bucketDigestLength, bucketDigestsTarget, leaseTarget } from '@backpack/protocol'
import type { FastifyInstance } from 'fastify'
import * as z from 'zod'
import type { Store } from '../../store.js'
import type { RequestAccess } from '../auth/request-access.js'
import { parsedQuery } from './read-options.js'

const modelArgument = z
  .string()
  .regex(/^\d{1,15}$/, 'must be a model version')
  .transform(Number)

const grantQuery = z.strictObject({
  after: z
    .string()
    .regex(/^\d{1,15}$/, 'must be the cursor of a lease')
    .transform(Number)
    .optional(),
  /** Only the report is wanted, so no writer has to wait. */
  term: z.literal('0').optional(),
  /** The report includes every write that the store will ever accept with a lower version. */
  model: modelArgument.optional(),
  /** For a store that is about to become current, and may have missed the fence of any name. */
  fence: z.literal('all').optional(),
})

const digestsQuery = z.strictObject({
  model: modelArgument,
  digests: z
    .string()
    .regex(/^[\w-]*$/, 'must be base64url')
    .refine(({ length }) => length % bucketDigestLength === 0, 'must be whole digests'),
})

export function registerLeaseRoutes(
  app: FastifyInstance,
  { store, access }: { store: Store; access: RequestAccess },
): void {
  app.get(leaseTarget, () => ({ remainingMs: store.leases.remainingMs }))

  app.post(leaseTarget, (request, reply) => {
    endUnread(request.raw, reply.raw)
    return grantBody({ store, access }, request.query)
  })

  app.get(bucketDigestsTarget, () => store.fences.digests)

  app.post(bucketDigestsTarget, (request, reply) => {
    store.fences.learnDigests(parsedQuery(digestsQuery, request))
    endUnread(request.raw, reply.raw)
    return { model: store.fences.digests.model }
  })
}

/** For a request that admitRequest() has not rejected. Throws INVALID_OPTIONS and SIGNATURE_REQUIRED. */
export async function grantBody(
  { store, access }: { store: Store; access: RequestAccess },
  query: unknown,
): Promise<object> {
  access.requireReader()
  const { after, term, model, fence } = parsedQuery(grantQuery, { query })
  const { leases, fences } = store
  if (model !== undefined) {
    fences.learn({ model })
    await fences.olderWrites
    await fences.saved()
  }
  if (fence !== undefined) await fences.fenceAllNames()
  const report = term === undefined ? leases.grant(after) : leases.report(after)
  return Object.assign(report, { model: fences.report().model, disk: store.disk.report() })
}
