// POST /-/undelete/<name> restores a deleted or overwritten blob. GET lists the available versions. Both may have to read all index
// logs, and a large blob takes a while to copy, so their responses may be delayed.
import { type BodyReader, clientOfAddress, sendDeferredJson, withinHeartbeat } from '@backpack/http-server'
import type { DaemonLog } from '@backpack/system'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import * as z from 'zod'
import type { Store } from '../../store.js'
import { formatVersion, parseVersion } from '../../engine/volume/blob-version.js'
import { errorResponseOf } from '../response-codes.js'
import { preconditionsOf, requestedVersion } from './blob-routes.js'
import { decodeTarget, undeleteTarget } from '../blob-target.js'
import { fenceIn } from '../request-fence.js'
import { readOptions } from './read-options.js'

/** Every target below /-/undelete/ is routed here. */
export const undeleteRoute = '/-/undelete'

const undeleteOptions = z.strictObject({
  /** The version to restore. Default: the newest that is older than the current one. */
  version: z
    .string('must be 16 hex digits')
    .transform(parseVersion)
    .pipe(z.bigint('must be 16 hex digits'))
    .optional(),
})

interface RouteContext {
  readonly store: Store
  readonly bodies: BodyReader
  readonly log: DaemonLog
}

export function registerUndeleteRoute(app: FastifyInstance, { store, bodies, log }: RouteContext): void {
  app.get(undeleteRoute, (request, reply) => {
    const name = nameIn(request)
    store.history.prepare()
    return sendWhenDone(reply, store.deletedVersions(name), log)
  })

  app.post(undeleteRoute, async (request, reply) => {
    const name = nameIn(request)
    const newVersion = requestedVersion(request)
    const { version } = await readOptions(undeleteOptions, { request, reply, bodies })
    const client = clientOfAddress(request.raw.socket.remoteAddress)
    const checkFence = store.fences.checkOf(fenceIn(request.headers), name, newVersion)
    const conditions = { ...preconditionsOf(request), checkFence }
    return sendWhenDone(reply, store.undelete(name, { version, newVersion, client, ...conditions }), log)
  })
}

function nameIn({ originalUrl }: FastifyRequest): string {
  return decodeTarget(originalUrl.slice(undeleteTarget.length - 1))
}

/** An error that comes early has its own status. */
async function sendWhenDone(
  reply: FastifyReply,
  work: Promise<object>,
  log: DaemonLog,
): Promise<FastifyReply> {
  const result = await withinHeartbeat(work)
  if (result !== undefined) return reply.send(result)
  reply.hijack()
  for (const [name, value] of Object.entries(reply.getHeaders())) reply.raw.setHeader(name, value ?? '')
  await sendDeferredJson(reply.raw, work, (thrown) => {
    const { status, error, code, version } = errorResponseOf(thrown as Error)
    if (status >= 500) log.error({ err: thrown }, 'a blob could not be restored')
    // What would otherwise be in the head.
    return { error, code, status, ...(version !== undefined && { version: formatVersion(version) }) }
  })
  return reply
}
