// A replicator reads the epoch history here to detect a wiped or restored store, and reports its verdict. It also reports here
// which versions the store lacks although it is up to date again.
import { endUnread } from '@backpack/http-server'
import {
  historyGapTarget,
  lineageJsonOf,
  lineageTarget,
  type LineageVerdict,
  lineageVerdicts,
  unverifiedVerdict,
  verifiedVerdict,
} from '@backpack/protocol'
import { type DaemonLog, sleepUnlessAborted } from '@backpack/system'
import type { FastifyInstance } from 'fastify'
import * as z from 'zod'
import type { Store } from '../../store.js'
import { parsedQuery } from './read-options.js'

/** Shorter than a client's response timeout. */
const waitMsMax = 4_000
/** Applies while reads are waiting for the requester's verdict. */
const urgentWaitMs = 100

const reportQuery = z.strictObject({
  wait: z
    .string()
    .regex(/^\d{1,4}$/, 'must be a number of milliseconds')
    .transform(Number)
    .pipe(z.int().max(waitMsMax))
    .optional(),
})

const verdictQuery = z.strictObject({
  node: z.string().min(1).max(100),
  verdict: z.enum(lineageVerdicts),
  run: z.string().max(100).optional(),
})

const time = z
  .string()
  .regex(/^\d{1,15}$/, 'must be a time in ms since 1970')
  .transform(Number)

const gapQuery = z.strictObject({
  nodes: z
    .string()
    .regex(/^[\w-]{1,32}(,[\w-]{1,32}){0,63}$/, 'must be at most 64 ids of servers, separated by commas')
    .optional(),
  from: time.optional(),
  until: time.optional(),
})

const meanings: Readonly<Record<Exclude<LineageVerdict, 'known'>, string>> = {
  [verifiedVerdict]: 'a replicator has repaired this store, which now serves all of its photos',
  [unverifiedVerdict]:
    'this store was restored from a copy. It serves its older photos once a replicator has repaired it',
  alone:
    'this store was restored from a copy. It serves everything, because no other store of its shard is reachable',
  misplaced:
    'this store has the disk of another shard, and serves nothing. Return the disks to their own stores, or keep these files and start it with another, empty directory',
}

export function registerLineageRoutes(
  app: FastifyInstance,
  { store, drainSignal, log }: { store: Store; drainSignal: AbortSignal; log: DaemonLog },
): void {
  let lastVerdict: LineageVerdict = verifiedVerdict
  // With `wait` the response is delayed (long polling). The waiting client notices at once when the process exits.
  app.get(lineageTarget, async (request) => {
    const { wait = 0 } = parsedQuery(reportQuery, request)
    const waitMs = store.lineage.verdictAwaited === undefined ? wait : Math.min(wait, urgentWaitMs)
    if (waitMs > 0) await sleepUnlessAborted(waitMs, { signal: drainSignal, ref: false })
    return lineageJsonOf({ ...store.lineage.report(), uuid: store.uuid })
  })

  app.post(lineageTarget, async (request, reply) => {
    const { node, verdict, run } = parsedQuery(verdictQuery, request)
    if (verdict === 'known') store.lineage.recognize(run)
    else {
      if (verdict !== lastVerdict)
        log[verdict === verifiedVerdict ? 'info' : 'warn']({ node }, meanings[verdict])
      lastVerdict = verdict
      const state = { isAlone: verdict === 'alone', isMisplaced: verdict === 'misplaced' }
      await (verdict === verifiedVerdict
        ? store.lineage.markVerified(node)
        : store.lineage.markUnverified(node, state))
    }
    endUnread(request.raw, reply.raw)
    return lineageJsonOf(store.lineage.report())
  })

  app.post(historyGapTarget, async (request, reply) => {
    const { nodes, from, until } = parsedQuery(gapQuery, request)
    const bounds = store.historyBounds
    await (nodes === undefined ? bounds.noteWiped() : bounds.noteMissed(nodes.split(','), from, until))
    endUnread(request.raw, reply.raw)
    return bounds.report()
  })
}
