// Counts a request that node:http carries. The handlers of the fast path count their own.
import type { CountedResponse } from '@backpack/http-server'
import { codeOf, isAbandonment } from '@backpack/protocol'
import type { ServerResponse } from 'node:http'
import { abandonedStatus, type Core, type TrafficSubject } from '../../core/index.js'
import type { ApiRequest, ApiResponse } from './messages.js'

const dropped = new WeakSet<ServerResponse>()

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
    const final = response.isBroken ? 500 : (status ?? countedStatusOf(response))
    served.traffic.count(subject, {
      method: request.method ?? '',
      status: begunAtMs === undefined && !response.isBroken ? abandonedStatus : final,
      referer: request.headers.referer,
      waitMs: begunAtMs === undefined ? undefined : begunAtMs - request.startedAtMs,
      bytesIn: request.bodyBytes,
      bytesOut: response.bodyBytes,
    })
  }
  if (response.destroyed) count()
  else response.once('close', count)
}

/** Work for a client that has left is dropped with 503, which is no failure of the server. */
export function countedStatus(request: ApiRequest, response: ApiResponse): number {
  const { status } = response
  const hasLeft = response.isDropped === true || (status === 503 && request.isAbandoned?.() === true)
  return hasLeft ? abandonedStatus : status
}

/** A client that leaves right after its request looks like one that has half-closed and still waits. So the error decides. */
export function isDropped(request: ApiRequest, thrown: unknown): boolean {
  return (isAbandonment(thrown) || codeOf(thrown) === 'COORDINATOR_BUSY') && request.hasEnded?.() === true
}

/** For the APIs that write their errors to node:http themselves. */
export function noteThrown(response: ServerResponse, thrown: unknown): void {
  if (isAbandonment(thrown)) dropped.add(response)
}

/** Like countedStatus(), after noteThrown(). */
export function countedStatusOf(response: ServerResponse): number {
  return dropped.has(response) ? abandonedStatus : response.statusCode
}
