// Test files share their process, so whatever one of them leaves running would disturb the next.
import { vi } from 'vitest'
import { until } from '../../test-cluster/src/helpers/until.js'
import type { WorkerWatch } from '../../test-cluster/src/helpers/worker-watch.js'

/** Time for a killed process to be reaped, and for the peer of a closed socket to notice. */
const closingMsMax = 10_000
const shownMax = 5

/** Rejects if the file has left a timer, socket or process behind, or has not restored the real timers. */
export async function requireNoLeftovers(watch: WorkerWatch): Promise<void> {
  const hasFakeTimers = vi.isFakeTimers()
  vi.useRealTimers()
  await until(() => watch.leftovers().length === 0, 'all is closed', closingMsMax).catch(() => undefined)
  const leftovers = [...(hasFakeTimers ? ['Fake timers'] : []), ...watch.leftovers()]
  if (leftovers.length === 0) return
  await stopLeftovers(watch)
  const shown = leftovers.slice(0, shownMax).join('\n\n').replaceAll('    at ', '    from ')
  throw new Error(`The file must stop what it starts, but has left ${leftovers.length} behind:\n\n${shown}`)
}

/** A loop or a client that reconnects would fail the next file too. Closing a socket can start a timer, so this takes several rounds. */
async function stopLeftovers(watch: WorkerWatch): Promise<void> {
  const wasClean = (): boolean => {
    const isClean = watch.leftovers().length === 0
    watch.stopLeftovers()
    return isClean
  }
  await until(wasClean, 'all is stopped', closingMsMax).catch(() => undefined)
}
