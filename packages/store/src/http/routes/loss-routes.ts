// GET /-/losses lists the names whose newest version the store cannot serve. POST marks a version as lost, so that the store no longer
// serves an older one. Pages follow the order of the volumes, so a name that compaction moves may appear twice.
import { endUnread } from '@backpack/http-server'
import { expirySecondsMax, lossesPerPageMax, lossesTarget, versionPattern } from '@backpack/protocol'
import type { FastifyInstance } from 'fastify'
import * as z from 'zod'
import type { Store } from '../../store.js'
import { parsedQuery } from './read-options.js'

const digits = z
  .string()
  .regex(/^\d{1,10}$/, 'must be a number')
  .transform(Number)

const listQuery = z.strictObject({
  after: z.string().optional(),
  limit: digits.pipe(z.int().min(1).max(lossesPerPageMax)).optional(),
})

const recordQuery = z.strictObject({
  name: z.string(),
  version: z.string().regex(versionPattern, 'must be 16 hex digits'),
  expiry: digits.pipe(z.int().max(expirySecondsMax)).optional(),
})

export function registerLossRoutes(app: FastifyInstance, { store }: { store: Store }): void {
  app.get(lossesTarget, (request) => store.losses.page(parsedQuery(listQuery, request)))

  // The marker is synced before the response. None is written if the name has that version or a newer one.
  app.post(lossesTarget, async (request, reply) => {
    const { name, version, expiry } = parsedQuery(recordQuery, request)
    endUnread(request.raw, reply.raw)
    return { isRecorded: await store.losses.record(name, BigInt(`0x${version}`), expiry) }
  })
}
