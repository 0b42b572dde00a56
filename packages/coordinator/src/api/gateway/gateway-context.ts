// The context of a gateway's handlers: the core, and the gateway's own state.
import type { ClientAddresses } from './client-addresses.js'
import type { GatewayConfig } from './config/gateway-config.js'
import type { LiveConfig } from './config/live-config.js'
import type { RecentErrors } from './recent-errors.js'
import type { RequestRates } from './request-rates.js'
import type { Core } from '../../core/index.js'
import type { BodySender } from '@backpack/http-server'
import type { IncomingMessage } from 'node:http'

export interface GatewayContext {
  readonly core: Core
  /** The current configuration. It may change between two requests. */
  readonly config: () => GatewayConfig
  readonly liveConfig: LiveConfig
  readonly rates: RequestRates
  readonly recentErrors: RecentErrors
  readonly clients: ClientAddresses
}

/** Who sends the body of a request, and how long it may be idle. */
export function senderOf({ clients, config }: GatewayContext, request: IncomingMessage): BodySender {
  return { client: clients.clientOf(request), silenceMs: config().uploadIdleTimeoutMs }
}
