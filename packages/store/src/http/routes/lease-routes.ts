// Coordinators renew their read leases here, and find out how long those of others can last.
import { endUnread } from '@backpack/http-server'
import { leaseTarget } from '@backpack/protocol'
import type { FastifyInstance } from 'fastify'
import * as z from 'zod'
import type { Store } from '../../store.js'
import type { RequestAccess } from '../auth/request-access.js'
import { parsedQuery } from './read-options.js'

const grantQuery = z.strictObject({
  after: z
    .string()
    .regex(/^\d{1,15}$/, 'must be the cursor of a lease')
    .transform(Number)
    .optional(),
})

export function registerLeaseRoutes(
  app: FastifyInstance,
  { store, access }: { store: Store; access: RequestAccess },
): void {
  app.get(leaseTarget, () => ({ remainingMs: store.leases.remainingMs }))

  app.post(leaseTarget, (request, reply) => {
    access.requireReader()
    const { after } = parsedQuery(grantQuery, request)
    endUnread(request.raw, reply.raw)
    return store.leases.grant(after)
  })
}
