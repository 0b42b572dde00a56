// Control over time until the end of the current test. Timers from node:timers/promises are not affected.
import os from 'node:os'
import { onTestFinished, vi } from 'vitest'

const faked = {
  clock: ['Date', 'performance'],
  // Not setInterval: all servers of a process share their intervals, also across test files.
  timers: ['setTimeout', 'clearTimeout'],
} as const

/** The given clocks and timers run as usual, and the returned function fast-forwards them. Call it before a store is opened. */
export function skippableTime(...kinds: readonly (keyof typeof faked)[]): (ms: number) => Promise<void> {
  const toFake = kinds.flatMap((kind) => [...faked[kind]])
  vi.useFakeTimers({ toFake, shouldAdvanceTime: true, advanceTimeDelta: 5 })
  onTestFinished(() => void vi.useRealTimers())
  // A store that is closed meanwhile learns from the uptime how much time has passed.
  const { uptime } = os
  let skippedMs = 0
  if (kinds.includes('clock')) os.uptime = () => uptime() + skippedMs / 1_000
  onTestFinished(() => void (os.uptime = uptime))
  return async (ms) => {
    await vi.advanceTimersByTimeAsync(ms)
    skippedMs += ms
  }
}

/** Stops Date. The returned function moves it, and vi.useRealTimers() restores it. */
export function frozenDate(): (ms: number) => void {
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
  return (ms) => void vi.setSystemTime(Date.now() + ms)
}
