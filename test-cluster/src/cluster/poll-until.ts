import { setTimeout as delay } from 'node:timers/promises'
import { until } from '../helpers/until.js'

const pauseMsMax = 500
const pauseRatio = 0.2

/**
 * Like until(), for conditions that cost requests. The interval grows with the time waited, so that a long wait does not take
 * CPU time from the servers.
 */
export function pollUntil(
  holds: () => boolean | Promise<boolean>,
  what: string,
  limitMs?: number,
): Promise<void> {
  const startedAtMs = performance.now()
  let isFirst = true
  const pauseAndCheck = async () => {
    if (!isFirst) await delay(Math.min(pauseMsMax, (performance.now() - startedAtMs) * pauseRatio))
    isFirst = false
    return holds()
  }
  return until(pauseAndCheck, what, limitMs)
}
