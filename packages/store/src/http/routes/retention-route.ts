// Coordinators offer the cluster's retention setting here. See docs/design/formats/retention.md.
import type { BodyReader } from '@backpack/http-server'
import { retentionTarget } from '@backpack/protocol'
import { retentionSchema } from '@backpack/system'
import type { FastifyInstance } from 'fastify'
import * as z from 'zod'
import { writeError } from '../../engine/disk/disk-errors.js'
import { StoreError } from '../../errors.js'
import type { Store } from '../../store.js'
import type { Permit } from '../auth/request-access.js'
import { readOptions } from './read-options.js'

/** Null confirms that the cluster has no setting. */
const offerSchema = z.strictObject({
  retention: retentionSchema.nullable(),
  /** Whether each bucket of the store's shard has another shard with room. The trash then does not yield. It is kept only in memory. */
  hasRoomElsewhere: z.boolean().optional(),
})
const offerBytesMax = 256 * 1024

export function registerRetentionRoute(
  app: FastifyInstance,
  { store, bodies }: { store: Store; bodies: BodyReader },
): void {
  app.post(retentionTarget, async (request, reply) => {
    const { retention, hasRoomElsewhere } = await readOptions(offerSchema, {
      request,
      reply,
      bodies,
      bytesMax: offerBytesMax,
    })
    if (store.writablePath === undefined) throw new StoreError('READ_ONLY', 'The store was opened read-only')
    // Anybody can write to a store that has no secret. Its --keep-deleted is the protection against that, and must hold.
    const { isAnonymous = false } = request.getDecorator<Permit>('permit')
    if (isAnonymous && retention !== null && store.retention.wouldShortenOwn(retention))
      throw new StoreError(
        'SIGNATURE_REQUIRED',
        'This would shorten the --keep-deleted of the store, which needs a cluster secret for that',
      )
    if (hasRoomElsewhere !== undefined) store.retention.hasRoomElsewhere = hasRoomElsewhere
    await store.retention.offer(retention ?? undefined).catch((cause: unknown) => {
      throw writeError(cause, 'The retention setting cannot be saved')
    })
    return { retention: store.retention.setting ?? null }
  })
}
