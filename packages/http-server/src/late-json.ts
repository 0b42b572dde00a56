// Answers with JSON that may take long to make. Lines without content show that the work continues, so that neither the client nor a
// proxy gives up. They do not matter to whoever reads the JSON.
import type { ServerResponse } from 'node:http'

const heartbeatMs = 1_000

/** Undefined if the promise does not settle within a second. Then ask again. */
export async function withinHeartbeat<T>(promise: Promise<T>): Promise<T | undefined> {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<undefined>((resolve) => {
    timer = setTimeout(resolve, heartbeatMs, undefined)
  })
  try {
    return await Promise.race([promise, late])
  } finally {
    clearTimeout(timer)
  }
}

/**
 * For work that withinHeartbeat() did not see end. The status is 200, whatever comes. So an error is in the body, as `errorResponseOf` says it.
 * Resolves when everything was written, or the client is gone. Never rejects.
 */
export async function sendLateJson(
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
