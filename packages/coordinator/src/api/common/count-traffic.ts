// Counts a request that node:http carries. The handlers of the fast path count their own.
import type { CountedResponse } from '@backpack/http-server'
import type { ServerResponse } from 'node:http'
import { abandonedStatus, type Core, type TrafficSubject } from '../../core/index.js'
import type { ApiRequest } from './messages.js'

/** Counts when the response has ended, or the client has left. `status` replaces that of the response. */
export function countTraffic(
  { served }: Core,
  sent: ServerResponse,
  subject: TrafficSubject,
  status?: number,
): void {
  // listen() creates no other responses.
  const response = sent as CountedResponse
  const count = () => {
    const { req: request, begunAtMs } = response
    const final = response.isBroken ? 500 : (status ?? response.statusCode)
    served.traffic.count(subject, {
      method: request.method ?? '',
      status: begunAtMs === undefined && !response.isBroken ? abandonedStatus : final,
      waitMs: begunAtMs === undefined ? undefined : begunAtMs - request.startedAtMs,
      bytesIn: request.bodyBytes,
      bytesOut: response.bodyBytes,
    })
  }
  if (response.destroyed) count()
  else response.once('close', count)
}

/** Work for a client that has left is dropped with 503, which is no failure of the server. */
export function countedStatus(request: ApiRequest, status: number): number {
  return status === 503 && request.isAbandoned?.() === true ? abandonedStatus : status
}
