// Whether the clock is consistent with the photos. A clock that was set back keeps photos from expiring, and makes signatures fail.
import type { Finding } from './finding.js'

/** Coordinators assign versions by their own clocks, which may differ a little. */
const aheadMsMax = 60_000

/** Pure. */
export function judgeClock(times: { nowMs: number; newestAtMs: number | undefined }): Finding {
  const { nowMs, newestAtMs } = times
  const check = 'clock'
  const now = `It is ${showTime(nowMs)}`
  if (newestAtMs === undefined)
    return { check, state: 'ok', says: `${now}; there is no photo to compare with` }
  const says = `${now}, and the newest photo is of ${showTime(newestAtMs)}`
  if (newestAtMs <= nowMs + aheadMsMax) return { check, state: 'ok', says }
  const remedy = 'Let the clock be set over the network: timedatectl set-ntp true'
  return { check, state: 'warn', says: `${says}: the clock is behind, or was ahead`, remedy }
}

function showTime(ms: number): string {
  return new Date(ms).toISOString().replace(/\.\d+Z$/, 'Z')
}
