import { onTestFinished } from 'vitest'

/** Moves Date.now() ahead until the test ends. The clock keeps running, and timers are not affected. */
export function advanceClock(ms: number): void {
  const { now } = Date
  Date.now = () => now() + ms
  onTestFinished(() => {
    Date.now = now
  })
}
