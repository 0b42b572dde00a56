// Describes the requests of the gateway for the request log.
import type { ServerResponse } from 'node:http'
import type { LoggedRequest, RequestLog } from '../../core/index.js'
import { asSignature, senderOf } from '../auth/client-actor.js'
import { readCredentials } from '../auth/read-credentials.js'
import { pathOf } from '../common/target.js'
import type { GatewayContext } from './gateway-context.js'
import { type GatewayTarget, type HandlerName, handlerOf, parseGatewayTarget } from './gateway-request.js'

type Description = Omit<LoggedRequest, 'status'>

/** Statistics, health checks and static files are not logged. */
const operations: ReadonlyMap<string, string> = new Map<HandlerName, string>([
  ['nobucket_upload', 'PutObject'],
  ['upload', 'PutObject'],
  ['get', 'GetObject'],
  ['lookup', 'GetObjectLocation'],
  ['redirect', 'GetObjectLocation'],
  ['delete', 'DeleteObject'],
  ['bulk_delete', 'DeleteObjects'],
  ['update_local_config', 'UpdateLocalConfig'],
])

/** Call it before the router rewrites the target. Writes the line when the response has ended, or the client has left. */
export function logGatewayRequest(context: GatewayContext, log: RequestLog, response: ServerResponse): void {
  const request = describeRequest(context, response, response.req.url ?? '')
  if (request === undefined) return
  response.once('close', () =>
    log.write({ ...request, status: response.headersSent ? response.statusCode : null }),
  )
}

/** Undefined if the request is not for the log. */
export function describeRequest(
  { core, clients }: GatewayContext,
  { req: request }: ServerResponse,
  sent: string,
): Description | undefined {
  const named = operations.get(handlerOf(sent))
  if (named === undefined) return undefined
  const operation = named === 'GetObject' && request.method === 'HEAD' ? 'HeadObject' : named
  const common = { api: 'gateway', operation, address: clients.clientOf(request) } as const
  let target: GatewayTarget
  try {
    target = parseGatewayTarget(sent)
  } catch {
    return { ...common, key: null, path: pathOf(sent) }
  }
  const sender = senderOf(core.snapshot(), asSignature(readCredentials(request, target)))
  if (target.handler === 'nobucket_upload') return { ...common, ...sender, name: target.rest }
  const [shard, ...name] = target.rest.split('/')
  return { ...common, ...sender, shard, name: name.join('/') }
}
