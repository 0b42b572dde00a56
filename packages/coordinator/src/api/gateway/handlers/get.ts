// GET and HEAD /get/BUCKET/KEY serve the blob from a node that has it: the whole blob, one range, or several.
import type { FastifyPluginCallback } from 'fastify'
import {
  checkName,
  ClusterError,
  codeOf,
  detailOf,
  forwardedHeaders,
  pathOfName,
  type RequestedRange,
  parseRanges,
  formatRange,
  rangesMax,
} from '@backpack/protocol'
import { requireShard } from '../authorize.js'
import type { GatewayContext } from '../gateway-context.js'
import { shardAndKey, type GatewayTarget } from '../gateway-request.js'
import type { Shard } from '@backpack/cluster-model'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { forwardRead } from '@backpack/store-client'
import { firstOf } from '../../auth/read-credentials.js'
import {
  type BlobRead,
  errorResponseOfRead,
  shapeFor,
  type RequestedSlice,
  rangeOfSlice,
  sliceOfQuery,
} from '../read/blob-read.js'
import { serveMultipart } from '../read/serve-multipart.js'
import type { Core } from '../../../core/index.js'

interface ReadOrder {
  readonly shard: Shard
  readonly name: string
  readonly query: GatewayTarget['query']
}

interface SingleResponse {
  /** Undefined: the whole blob. */
  readonly range?: RequestedRange | undefined
  readonly slice?: RequestedSlice
  readonly response: ServerResponse
}

export const getBlob: FastifyPluginCallback<GatewayContext> = (app, context, done) => {
  app.route({
    method: ['GET', 'HEAD'],
    url: '/get',
    config: { access: 'read' },
    handler: async (request, reply) => {
      const { key } = shardAndKey(request.target)
      checkName(key)
      const order = { shard: requireShard(request), name: key, query: request.target.query }
      await serveRead(context, order, { request: request.raw, response: reply.raw })
      // The response was written directly, bypassing fastify.
      reply.hijack()
    },
  })
  done()
}

/**
 * Writes to `response`, or throws before anything is sent: REQUEST_INVALID, BLOB_MISSING (also if every copy is damaged),
 * RANGE_INVALID, PRECONDITION_FAILED, NODE_REFUSED or NODES_AWAY.
 */
async function serveRead(
  { core, config }: GatewayContext,
  { shard, name, query }: ReadOrder,
  { request, response }: { request: IncomingMessage; response: ServerResponse },
): Promise<void> {
  const method = request.method === 'HEAD' ? 'HEAD' : 'GET'
  const { range, ...conditions } = forwardedHeaders(request.headers)
  const { contentTypes } = config()
  const lifetime = { version: firstOf(query, 'v'), maxAgeSeconds: shard.maxAgeSeconds }
  const read: BlobRead = { shard, name, method, conditions, contentTypes, lifetime }
  const slice = sliceOfQuery(query)
  try {
    // A HEAD ignores Range (RFC 9110, 14.2).
    if (method === 'HEAD') await serveOne(core, read, { response })
    else if (slice !== undefined) await serveSlice(core, read, { slice, response })
    else await serveRanges(core, read, { requested: parseRanges(range), response })
  } catch (error) {
    if (codeOf(error) !== 'NODES_AWAY' || detailOf(error, 'damaged') !== true) throw error
    throw new ClusterError('BLOB_MISSING', 'Every copy of the blob is damaged', { cause: error })
  }
}

/** Ignores If-Range: a client that asks for a slice has no earlier part of the blob to compare. */
function serveSlice(
  core: Core,
  read: BlobRead,
  { slice, response }: { slice: RequestedSlice; response: ServerResponse },
): Promise<void> {
  const { 'if-range': _, ...conditions } = read.conditions
  return serveOne(core, { ...read, conditions }, { range: rangeOfSlice(slice), slice, response })
}

async function serveRanges(
  core: Core,
  read: BlobRead,
  { requested, response }: { requested: ReturnType<typeof parseRanges>; response: ServerResponse },
): Promise<void> {
  if (requested === undefined || (requested !== 'malformed' && requested.length > rangesMax)) {
    return serveOne(core, read, { response })
  }
  // A malformed Range counts as outside of the blob: the response is 416, as in Backrunner.
  const ranges = requested === 'malformed' ? [] : requested
  const [first, second] = ranges
  if (first !== undefined && second === undefined) return serveOne(core, read, { range: first, response })
  const rest = await serveMultipart(core, read, { requested: ranges, response })
  if (rest !== 'served') await serveOne(core, read, { range: rest === 'whole' ? undefined : rest, response })
}

async function serveOne(
  core: Core,
  read: BlobRead,
  { range, slice, response }: SingleResponse,
): Promise<void> {
  const { method, conditions, name, lifetime } = read
  const path = pathOfName(name)
  const bufferBytesMax = core.limits.answerBufferBytesMax
  const headers = range === undefined ? conditions : { ...conditions, range: formatRange(range) }
  const result = await core.replicas.forward(read, (node, stores) => {
    const shape = shapeFor(read, { stores, node, path }, slice)
    return forwardRead({ stores, node, method, path, headers, shape, bufferBytesMax, lifetime }, response)
  })
  if (result.outcome === 'missing' || result.outcome === 'refused') throw errorResponseOfRead(result)
}
