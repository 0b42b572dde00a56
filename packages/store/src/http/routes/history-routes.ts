// Serves the history of the store to coordinators. The routes change nothing, but show what was
// deleted. They are POSTs, so that whoever may only read, for example through a proxy, cannot use them.
import { historyPageBytesMax, historyTargets } from '@backpack/store-client'
import type { DaemonLog } from '@backpack/system'
import type { FastifyInstance } from 'fastify'
import * as z from 'zod'
import { checkRange } from '../../engine/blob/blob-handle.js'
import { parseVersion } from '../../engine/volume/blob-version.js'
import { parseHint } from '../../maintenance/history/location-hint.js'
import { scopeOf } from '../../changes/change-entry.js'
import type { Store } from '../../store.js'
import type { RequestAccess } from '../auth/request-access.js'
import { defaultContentType } from '../response-head.js'
import { readRangePart } from '../send-range.js'
import { sendData } from './blob-routes.js'
import { OpenResponses } from './digest-routes.js'
import { parsedQuery } from './read-options.js'
import { sendLines, withHeartbeat } from './send-lines.js'

/** Most of them wait for their turn, and hold no memory. */
const pagesMax = 64
const newestMax = 10_000

const wholeNumber = z
  .string()
  .regex(/^\d{1,15}$/, 'must be a whole number')
  .transform(Number)
const positive = wholeNumber.pipe(z.int().min(1))

const pageQuery = z
  .strictObject({
    prefix: z.string().default(''),
    after: z.string().optional(),
    /** ms since 1970 */
    since: wholeNumber,
    bytes: wholeNumber.pipe(z.int().min(1).max(historyPageBytesMax)).default(historyPageBytesMax),
    count: z.literal('1').optional(),
    trash: z.literal('1').optional(),
    until: wholeNumber.optional(),
    sample: positive.optional(),
    limit: positive.optional(),
    latest: positive.optional(),
    before: wholeNumber.optional(),
    newest: positive.pipe(z.int().max(newestMax)).optional(),
  })
  .refine(({ newest, prefix }) => newest === undefined || (prefix !== '' && prefix === scopeOf(prefix)), {
    path: ['newest'],
    error: 'needs the prefix of a whole bucket',
  })

const findQuery = z.strictObject({
  name: z.string(),
  version: z.string().transform(parseVersion).pipe(z.bigint('must be 16 hex digits')),
  hint: z
    .string()
    .transform(parseHint)
    .refine((hint) => hint !== undefined, 'must be a hint from a page of the history')
    .optional(),
})

const readQuery = findQuery.extend({ start: wholeNumber.default(0) })

export function registerHistoryRoutes(
  app: FastifyInstance,
  { store, access, log }: { store: Store; access: RequestAccess; log: DaemonLog },
): void {
  const responses = new OpenResponses(pagesMax)

  app.post(historyTargets.page, (request, reply) => {
    access.requireReader()
    const { since, until, before, bytes, count, trash, ...rest } = parsedQuery(pageQuery, request)
    const query = {
      ...rest,
      sinceMs: since,
      untilMs: until,
      beforeMs: before,
      bytesMax: bytes,
      countsOlder: count !== undefined,
      isTrashOnly: trash !== undefined,
    }
    responses.add(reply.raw)
    return sendLines(
      reply,
      withHeartbeat((signal) => store.history.page(query, signal)),
    )
  })

  app.post(historyTargets.find, (request, reply) => {
    access.requireReader()
    const wanted = parsedQuery(findQuery, request)
    async function* found() {
      yield Buffer.from(`${JSON.stringify({ hint: await store.history.find(wanted) })}\n`)
    }
    return sendLines(reply, withHeartbeat(found))
  })

  app.post(historyTargets.read, async (request, reply) => {
    access.requireReader()
    const { start, ...wanted } = parsedQuery(readQuery, request)
    const blob = await store.history.open(wanted)
    const { sizeBytes, etag } = blob.info
    const range = { start, end: sizeBytes - 1 }
    if (start > 0) checkRange(range, sizeBytes)
    const order = { blob, range, memory: store.downloads }
    const first = await readRangePart(order)
    reply.headers({
      'Content-Type': defaultContentType,
      ETag: etag,
      'Content-Length': String(sizeBytes - start),
    })
    return sendData(reply, { order, first, log })
  })
}
