// Serves the scan of a bucket: the names in the order of the volumes, and large blobs from the scan's read-ahead. batch-route.ts serves
// the small ones.
import {
  formatVersion,
  scanOrderTarget,
  scanPositionPattern,
  scanReadTarget,
  storedNameBytesMax,
} from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import type { FastifyInstance } from 'fastify'
import * as z from 'zod'
import { StoreError } from '../../errors.js'
import type { Store } from '../../store.js'
import { scansMax } from '../../store-scans.js'
import { blobMissing, sendCode } from '../response-codes.js'
import { readRangePart } from '../send-range.js'
import { sendData } from './blob-routes.js'
import { OpenResponses, whileScanning } from './digest-routes.js'
import { parsedQuery } from './read-options.js'
import { sendLines } from './send-lines.js'

const name = z.string().max(storedNameBytesMax)
const timeMs = z
  .string()
  .regex(/^\d{1,15}$/, 'must be a whole number')
  .transform(Number)

const orderQuery = z.strictObject({
  prefix: name,
  after: z.string().regex(scanPositionPattern, 'must be a position').optional(),
  /** With `after`, the `untilMs` of the first response. Otherwise the present time. */
  until: timeMs,
})

export const scanQuery = z.strictObject({ id: z.string().min(1).max(64) })
const blobQuery = scanQuery.extend({ name, version: z.string() })

export function registerScanRoutes(
  app: FastifyInstance,
  { store, log }: { store: Store; log: DaemonLog },
): void {
  const responses = new OpenResponses(scansMax, 'Too many scans are running')
  app.get(scanOrderTarget, async (request, reply) => {
    const query = parsedQuery(orderQuery, request)
    if (store.lineage.refusesUnverified)
      throw new StoreError('STORE_IN_DOUBT', 'This store was restored from a copy, and is not repaired yet')
    responses.add(reply.raw)
    const progress = { steps: 0 }
    return sendLines(
      reply,
      whileScanning(progress, (signal) => linesOfOrder(store, query, { progress, signal })),
    )
  })

  app.get(scanReadTarget, async (request, reply) => {
    const { id, name, version } = parsedQuery(blobQuery, request)
    const reached = store.ready() && (await store.scans.readsOf(id).openReached(name, store.downloads))
    const blob = reached || (await store.openBlob(name))
    if (blob === undefined || blob.deleted || formatVersion(blob.info.version) !== version)
      return sendCode(reply, 'NOT_FOUND', blobMissing.error)
    const { sizeBytes } = blob.info
    const order = { blob, range: { start: 0, end: sizeBytes - 1 }, memory: store.downloads }
    const first = await readRangePart(order)
    reply.headers({ 'Content-Type': 'application/octet-stream', 'Content-Length': String(sizeBytes) })
    return sendData(reply, { order, first, log })
  })
}

async function* linesOfOrder(
  { scans }: Store,
  { prefix, after, until }: z.output<typeof orderQuery>,
  { progress, signal }: { progress: { steps: number }; signal: AbortSignal },
): AsyncGenerator<Buffer, void, undefined> {
  const head = scans.head(until)
  const untilMs = after === undefined ? head.untilMs : until
  yield linesOf([{ ...head, untilMs }])
  for await (const names of scans.order({ prefix, after, untilMs, signal })) {
    progress.steps++
    if (names.length === 0) continue
    yield linesOf(
      names.map((each) =>
        each.name === undefined ? [each.after] : [each.after, each.name.slice(prefix.length)],
      ),
    )
  }
  yield linesOf(['end'])
}

function linesOf(values: readonly unknown[]): Buffer {
  return Buffer.from(values.map((value) => `${JSON.stringify(value)}\n`).join(''))
}
