// GET /-/trash measures the trash of a namespace, POST /-/trash/reclaim compacts what was emptied, and POST /-/trash/hold keeps the store
// from dropping history for a while. The first two can take long, so empty lines may precede their JSON.
import { endUnread } from '@backpack/http-server'
import { isNamespace } from '@backpack/protocol'
import { anySignal } from '@backpack/system'
import type { FastifyInstance, FastifyReply } from 'fastify'
import * as z from 'zod'
import type { TrashReport } from '../../maintenance/compact/empty-trash.js'
import { trashHoldMsMax } from '../../maintenance/compact/trash-holds.js'
import type { Store } from '../../store.js'
import { parsedQuery } from './read-options.js'
import { sendLines, withHeartbeat } from './send-lines.js'

const namespaceSchema = z.string().refine(isNamespace, 'must be a namespace')

const measureQuery = z.strictObject({
  namespace: namespaceSchema,
  minGarbage: z
    .string()
    .regex(/^(?:100|\d\d?)$/, 'must be a percentage')
    .transform(Number)
    .optional(),
})

const reclaimQuery = z.object({ namespace: namespaceSchema.optional() })

const holdQuery = z.strictObject({
  holder: z.string().regex(/^[0-9a-f]{16}$/, 'must be 16 hex digits'),
  ms: z
    .string()
    .regex(/^\d{1,9}$/, 'must be a number of milliseconds')
    .transform(Number)
    .pipe(z.int().max(trashHoldMsMax)),
})

export function registerTrashRoutes(
  app: FastifyInstance,
  { store, drainSignal }: { store: Store; drainSignal: AbortSignal },
): void {
  const sendReport = (reply: FastifyReply, work: (signal: AbortSignal) => Promise<TrashReport>) =>
    sendLines(
      reply,
      withHeartbeat(async function* (signal) {
        yield Buffer.from(`${JSON.stringify(await work(anySignal([signal, drainSignal])))}\n`)
      }),
    )

  app.get('/-/trash', (request, reply) => {
    const { namespace, minGarbage } = parsedQuery(measureQuery, request)
    return sendReport(reply, (signal) => store.trash.measure(namespace, signal, minGarbage))
  })

  app.post('/-/trash/reclaim', (request, reply) => {
    const { namespace } = parsedQuery(reclaimQuery, request)
    endUnread(request.raw, reply.raw)
    return sendReport(reply, (signal) => store.trash.reclaim(signal, namespace))
  })

  app.post('/-/trash/hold', async (request, reply) => {
    const { holder, ms } = parsedQuery(holdQuery, request)
    endUnread(request.raw, reply.raw)
    return { wasHeld: await store.trash.hold(holder, ms) }
  })
}
