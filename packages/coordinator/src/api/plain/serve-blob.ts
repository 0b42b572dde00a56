// GET and HEAD /<shard>:<name> stream a blob from a node of the shard. If that fails or has no such blob, the next node is tried.
import { addressOfTarget, forwardedHeaders, pathOfName } from '@backpack/protocol'
import { proxyRead } from '@backpack/store-client'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { checkPlainRead } from '../auth/plain-access.js'
import type { CoordinatorContext } from '../../core/context.js'
import { shardToRead } from '../../core/read/shard-to-read.js'
import { sendCode } from '../common/responses.js'
import { readFromNodes } from '../../core/read/read-from-nodes.js'

export async function serveBlob(
  context: CoordinatorContext,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { shardId, name } = addressOfTarget(request.url ?? '')
  const shard = shardToRead(context, shardId)
  if (shard === undefined) {
    sendCode(response, 'NOT_FOUND', `There is no shard ${JSON.stringify(shardId)}`)
    return
  }
  checkPlainRead(shard.access, request, response)
  const { reads: stores, limits } = context
  const bufferBytesMax = limits.answerBufferBytesMax
  const method = request.method === 'HEAD' ? 'HEAD' : 'GET'
  const headers = forwardedHeaders(request.headers)
  const read = async (name: string, version?: string) => {
    const path = pathOfName(name)
    const lifetime = { version, maxAgeSeconds: shard.maxAgeSeconds }
    const { outcome } = await readFromNodes(context, { shard, name }, (node) =>
      proxyRead({ stores, node, method, path, headers, bufferBytesMax, lifetime }, response),
    )
    return outcome
  }
  if ((await read(name)) !== 'missing') return
  const bare = withoutQuery(request.url ?? '')
  if (bare !== undefined && (await read(bare.name, bare.version)) !== 'missing') return
  sendCode(response, 'NOT_FOUND', 'There is no blob of this name')
}

/**
 * Third parties add queries to addresses, such as `?fbclid=…`, and pages add the version of a photo, `?v=…`. If there is no blob whose
 * name has this query, the one without it is meant. Undefined if there is no query, or nothing before it.
 */
function withoutQuery(target: string): { name: string; version: string | undefined } | undefined {
  const mark = target.indexOf('?')
  const colon = target.indexOf(':')
  if (mark < 0 || mark <= colon + 1) return undefined
  const { name } = addressOfTarget(target.slice(0, mark))
  return { name, version: new URLSearchParams(target.slice(mark)).get('v') ?? undefined }
}
