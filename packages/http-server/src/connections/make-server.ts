// Makes a node:http server with limits. It leaves every response to its handler, and never listens.
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { CountedRequest, CountedResponse } from '../metrics/counted-messages.js'
import type { ServerLimits } from '../server-limits.js'

export type RequestHandler = (request: IncomingMessage, response: ServerResponse) => void

export function makeServer(handler: RequestHandler, limits: ServerLimits): Server {
  const server = createServer<typeof IncomingMessage, typeof ServerResponse>(
    {
      IncomingMessage: CountedRequest,
      ServerResponse: CountedResponse,
      headersTimeout: limits.headersMs,
      requestTimeout: 0,
      keepAliveTimeout: limits.keepAliveMs,
      connectionsCheckingInterval: limits.checkEveryMs,
      maxHeaderSize: limits.headerBytesMax,
      noDelay: true,
      // faultOfRequest() checks the Host. node:http would respond without an explanation.
      requireHostHeader: false,
    },
    handler,
  )
  server.timeout = limits.stalledMs
  // A client may end its side after its request and still gets the response.
  Object.assign(server, { httpAllowHalfOpen: true })
  server.maxHeadersCount = limits.headersCountMax + 1
  // The route of an upload sends 100 Continue when it knows that it wants the body.
  server.on('checkContinue', handler)
  // faultOfRequest() checks this too. node:http would respond without a message, and ahead of the responses to earlier requests.
  server.on('checkExpectation', handler)
  return server
}
