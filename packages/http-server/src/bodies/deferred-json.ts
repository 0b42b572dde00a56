// Responds with JSON that may take long to produce. Empty lines serve as a heartbeat, so that neither the client nor a proxy times
// out. JSON parsers ignore them.
import { within } from '@backpack/system'
import type { ServerResponse } from 'node:http'

const heartbeatMs = 1_000

/** Undefined if the promise does not settle within a second. Then call it again. */
export function withinHeartbeat<T>(promise: Promise<T>): Promise<T | undefined> {
  return within(heartbeatMs, promise)
}

/**
 * For work that did not finish within withinHeartbeat(). The status is always 200, so an error is reported in the body, as formatted
 * by `errorResponseOf`. Resolves when everything was written, or the client is gone. Never rejects.
 */
export async function sendDeferredJson(
  response: ServerResponse,
  work: Promise<object>,
  errorResponseOf: (thrown: unknown) => object,
): Promise<void> {
  const ended = work.catch(errorResponseOf)
  response.writeHead(200, { 'Content-Type': 'application/json; charset=utf-8' })
  let result: object | undefined
  while (result === undefined && !response.destroyed) {
    response.write('\n')
    result = await withinHeartbeat(ended)
  }
  response.end(`${JSON.stringify(result)}\n`)
}
