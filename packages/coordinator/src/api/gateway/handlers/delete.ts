// POST and PUT /delete/BUCKET/KEY delete one blob, and /bulk_delete/BUCKET many.
import * as z from 'zod'
import type { FastifyPluginCallback, FastifyReply } from 'fastify'
import { versionHeader, ClusterError } from '@backpack/protocol'
import pMap from 'p-map'
import { blobMissing, plainText, gatewayErrorResponseOf } from '../gateway-responses.js'
import { type GatewayContext, senderOf } from '../gateway-context.js'
import { shardAndKey } from '../gateway-request.js'
import type { Shard } from '@backpack/cluster-model'
import { isExpected, logFailure } from '@backpack/system'
import { FairShares, type Requester } from '@backpack/http-server'
import { requireShard } from '../authorize.js'
import { describeRequest } from '../log-gateway-request.js'
import { parseJson, readBody, textOf } from './read-body.js'
import type { Core } from '../../../core/index.js'

const keysMax = 10_000
/** Enough for `keysMax` keys of the greatest length, with some escapes. */
const bodyBytesMax = 12 * 1024 * 1024
const deleteConcurrency = 16
/** How many such requests a gateway serves at once, and a few more for other clients. Each list stays in memory until it is done. */
const requestsMax = 8
const reasonsLoggedMax = 3

const bodySchema = z.object({ keys: z.array(z.string()).min(1).max(keysMax) })

const quote = 0x22
const backslash = 0x5c
const comma = 0x2c
const openingBrace = 0x7b
const openingBracket = 0x5b

export const deleteBlob: FastifyPluginCallback<GatewayContext> = (app, { core }, done) => {
  app.route({
    method: ['POST', 'PUT'],
    url: '/delete',
    config: { access: 'write' },
    handler: async (request, reply) => {
      const { shardId, key } = shardAndKey(request.target)
      const receipt = await core.shard(shardId, core.departures.ofRequest(request.raw)).delete(key)
      if (receipt.outcome !== 'deleted') throw blobMissing()
      return reply.header(versionHeader, receipt.version).type(plainText).send('deleted\n')
    },
  })
  done()
}

/** POST and PUT /bulk_delete/BUCKET with {"keys":[…]}. The response lists the keys that failed, each with its reason. */
export const bulkDelete: FastifyPluginCallback<GatewayContext> = (app, context, done) => {
  const inFlight = new FairShares({ max: requestsMax, spareRatio: context.core.limits.spareRatio })
  app.route({
    method: ['POST', 'PUT'],
    url: '/bulk_delete',
    config: { access: 'write' },
    handler: async (request, reply) => {
      const shard = requireShard(request)
      if (request.target.rest !== shard.id) {
        throw new ClusterError(
          'REQUEST_INVALID',
          'The address is /bulk_delete/<bucket>; the keys go in the body',
        )
      }
      const { client } = senderOf(context, request.raw)
      if (!inFlight.take(client)) {
        throw new ClusterError('COORDINATOR_BUSY', `${requestsMax} lists of keys are being deleted`)
      }
      try {
        const requester = context.core.departures.ofRequest(request.raw)
        const exchange = { request: request.raw, response: reply.raw }
        const keys = parseKeys(await readBody(context, exchange, bodyBytesMax))
        request.raw.socket.setTimeout(0)
        const logged = context.core.requestLog && describeRequest(context, reply.raw, request.originalUrl)
        return await deleteAll(context.core, shard, {
          keys,
          requester,
          gone: disconnectSignal(reply),
          logged,
        })
      } finally {
        inFlight.give(client)
      }
    },
  })
  done()
}

/** Throws REQUEST_INVALID. What cannot be a list of keys is refused before parsing, which can take seconds. */
function parseKeys(body: Buffer): ReadonlySet<string> {
  const text = textOf(body)
  const parsed = isSmallList(Buffer.from(text), keysMax) ? bodySchema.safeParse(parseJson(text)) : undefined
  if (parsed?.success === true) return new Set(parsed.data.keys)
  throw new ClusterError('REQUEST_INVALID', `The body must be {"keys":[…]}, 1 to ${keysMax} of them`)
}

interface BulkDelete {
  readonly keys: ReadonlySet<string>
  readonly requester: Requester
  readonly gone: AbortSignal
  /** Undefined unless the request log is on. */
  readonly logged: ReturnType<typeof describeRequest>
}

/** Returns the keys that were not deleted, with reasons. */
async function deleteAll(
  core: Core,
  { id: shardId }: Shard,
  { keys, requester, gone, logged }: BulkDelete,
): Promise<Record<string, string>> {
  const failed = new Map<string, string>()
  const failures: unknown[] = []
  const deleteOne = async (name: string) => {
    if (gone.aborted) return
    const log = (status: number) => logged && core.requestLog?.write({ ...logged, name, status })
    try {
      const { outcome } = await core.shard(shardId, requester).delete(name)
      if (outcome !== 'deleted') failed.set(name, 'There is no blob of this key')
      log(outcome === 'deleted' ? 200 : 404)
    } catch (error) {
      const response = gatewayErrorResponseOf(error)
      if (response.status >= 500) failures.push(error)
      failed.set(name, response.error)
      log(response.status)
    }
  }
  await pMap(keys, deleteOne, { concurrency: deleteConcurrency })
  if (failures.length > 0) logFailures(core, failures, { shard: shardId, keys: keys.size })
  return Object.fromEntries(failed)
}

/** Logs one line for the whole list. An unexpected error takes precedence over known ones. */
function logFailures({ log }: Core, failures: readonly unknown[], list: object): void {
  const first = failures.find((failure) => !isExpected(failure)) ?? failures[0]
  const reasons = [...new Set(failures.map((failure) => gatewayErrorResponseOf(failure).error))]
  logFailure(
    log,
    first,
    { ...list, failed: failures.length, reasons: reasons.slice(0, reasonsLoggedMax) },
    'keys were not deleted',
  )
}

/** Aborted when the client is gone. Keys that were not deleted by then stay. */
function disconnectSignal({ raw }: FastifyReply): AbortSignal {
  const gone = new AbortController()
  raw.once('close', () => gone.abort())
  return gone.signal
}

/**
 * Checks JSON before it is parsed. From a few megabytes of brackets a parser would make some hundred megabytes of objects, and
 * block the process meanwhile. Whether the text has at most one object with one list of `elementsMax` elements. The parser finds
 * all other errors.
 */
export function isSmallList(json: Uint8Array, elementsMax: number): boolean {
  let isInString = false
  let commas = 0
  let openings = 0
  for (let at = 0; at < json.length; at++) {
    const byte = json[at]
    if (isInString) {
      if (byte === backslash) at++
      else if (byte === quote) isInString = false
    } else if (byte === quote) isInString = true
    else if (byte === comma) commas++
    else if (byte === openingBrace || byte === openingBracket) openings++
    if (commas >= elementsMax || openings > 2) return false
  }
  return true
}
