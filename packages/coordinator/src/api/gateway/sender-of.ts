import type { BodySender } from '@backpack/http-server'
import type { IncomingMessage } from 'node:http'
import type { GatewayContext } from './gateway-context.js'

/** Who sends the body of a request, and how long it may be idle. */
export function senderOf({ clients, config }: GatewayContext, request: IncomingMessage): BodySender {
  return { client: clients.clientOf(request), silenceMs: config().uploadIdleTimeoutMs }
}
