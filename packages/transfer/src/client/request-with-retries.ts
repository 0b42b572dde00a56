// Sends a request again a few times while the server is busy or if a connection breaks.
import { retryAfterMs } from '@backpack/protocol'
import { type NodeResponse, readText } from '@backpack/store-client'
import { setTimeout as delay } from 'node:timers/promises'
import { type Daemon, type DaemonRequest, systemErrorOf } from './daemon.js'

const attemptsMax = 5
const retryAfterMsMax = 5_000
export const errorBodyBytesMax = 64 * 1024
/** The server may close a connection just when it is used again. These are the errors for that. */
const brokenConnection = new Set(['ECONNRESET', 'EPIPE'])

/** Returns the last answer, or throws the error of the system. */
export async function requestWithRetries(
  daemon: Daemon,
  request: DaemonRequest,
  busyStatuses: readonly number[] = [503],
): Promise<NodeResponse> {
  for (let attempt = 1; ; attempt++) {
    const last = attempt === attemptsMax || request.signal?.aborted === true
    let waitMs = 0
    try {
      const answer = await daemon.ask(request)
      if (!busyStatuses.includes(answer.status) || last) return answer
      waitMs = Math.min(retryAfterMs(answer.headers) ?? 1_000, retryAfterMsMax)
      await readText(answer.body, errorBodyBytesMax)
    } catch (thrown) {
      const error = systemErrorOf(thrown)
      if (last || !brokenConnection.has((error as NodeJS.ErrnoException).code ?? '')) throw error
    }
    await delay(waitMs, undefined, { signal: request.signal })
  }
}
