// POST /-/compact reclaims the space of deleted and overwritten blobs, and reports its progress in lines of JSON. It ends when its
// client disconnects.
import type { BodyReader } from '@backpack/http-server'
import { type CompactLine, compactRequest, type CompactRequest, compactTarget } from '@backpack/store-client'
import { type DaemonLog, within } from '@backpack/system'
import type { FastifyInstance } from 'fastify'
import type { CompactedVolume, CompactProgress } from '../../maintenance/compact/compactor.js'
import { StoreError } from '../../errors.js'
import type { Store } from '../../store.js'
import { errorResponseOf } from '../response-codes.js'
import { readOptions } from './read-options.js'
import { sendLines } from './send-lines.js'

/** How often a client gets a line. Without news it is an empty one, which shows that the work continues. */
const lineEveryMs = 250

interface RouteContext {
  readonly store: Store
  readonly bodies: BodyReader
  readonly log: DaemonLog
  readonly draining: () => boolean
}

export function registerCompactRoute(app: FastifyInstance, context: RouteContext): void {
  app.post(compactTarget, async (request, reply) => {
    const options = await readOptions(compactRequest, { request, reply, bodies: context.bodies })
    return sendLines(reply, compactInLines(context, options))
  })
}

/** Only the latest progress is kept for a client that reads slowly. */
async function* compactInLines(
  { store, log, draining }: RouteContext,
  options: CompactRequest,
): AsyncGenerator<Buffer, void, undefined> {
  const abort = new AbortController()
  let progress: CompactProgress | undefined
  let volumes: CompactedVolume[] = []
  const compacting = store.compact({
    ...options,
    signal: abort.signal,
    onProgress: (latest) => (progress = latest),
    onVolume: (volume) => volumes.push(volume),
  })
  const ended = compacting.then(
    (result) => ({ result }),
    (error: Error) => ({ error }),
  )
  try {
    for (let isFirst = true; ; isFirst = false) {
      const end = await within(lineEveryMs, ended)
      if (end !== undefined && 'error' in end && isFirst) throw end.error
      const lines: CompactLine[] = volumes.map((volume) => ({ volume }))
      if (progress !== undefined) lines.push({ progress })
      volumes = []
      progress = undefined
      if (end !== undefined) lines.push('error' in end ? errorLine(end.error, log) : end)
      yield Buffer.from(lines.length === 0 ? '\n' : lines.map((line) => `${JSON.stringify(line)}\n`).join(''))
      if (end !== undefined) return
      if (draining()) abort.abort(new StoreError('STORE_CLOSED', 'The store is closing'))
    }
  } finally {
    abort.abort(new StoreError('ABORTED', 'The client disconnected'))
    await ended
  }
}

function errorLine(thrown: Error, log: DaemonLog): CompactLine {
  const { status, error, code } = errorResponseOf(thrown)
  if (status >= 500) log.error({ err: thrown }, 'a compaction ended early')
  return { error, code }
}
