// Retries a request a few times while the server is busy or if a connection breaks.
import { retryAfterMs } from '@backpack/protocol'
import { type NodeResponse, readText } from '@backpack/store-client'
import { setTimeout as delay } from 'node:timers/promises'
import { type Daemon, type DaemonRequest, systemErrorOf } from './daemon.js'

const attemptsMax = 5
const retryAfterMsMax = 5_000
export const errorBodyBytesMax = 64 * 1024
/** The server may close a connection just when it is reused. These are the errors for that. */
const brokenConnection = new Set(['ECONNRESET', 'EPIPE'])

/** Returns the last response, or throws the system error. */
export async function requestWithRetries(
  daemon: Daemon,
  request: DaemonRequest,
  busyStatuses: readonly number[] = [503],
): Promise<NodeResponse> {
  for (let attempt = 1; ; attempt++) {
    const last = attempt === attemptsMax || request.signal?.aborted === true
    let waitMs = 0
    try {
      const response = await daemon.ask(request)
      if (!busyStatuses.includes(response.status) || last) return response
      waitMs = Math.min(retryAfterMs(response.headers) ?? 1_000, retryAfterMsMax)
      await readText(response.body, errorBodyBytesMax)
    } catch (thrown) {
      const error = systemErrorOf(thrown)
      if (last || !brokenConnection.has((error as NodeJS.ErrnoException).code ?? '')) throw error
    }
    await delay(waitMs, undefined, { signal: request.signal })
  }
}
