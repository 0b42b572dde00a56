import { onTestFinished, vi } from 'vitest'

export interface FrozenClock {
  advance(ms: number): void
}

/**
 * Stops performance.now() until the test ends. Timers still run, so no deadline of a tree expires because the machine is busy, and a
 * test can expire one immediately.
 */
export function freezeClock(): FrozenClock {
  let nowMs = Math.ceil(performance.now())
  const now = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  onTestFinished(() => now.mockRestore())
  return { advance: (ms) => void (nowMs += ms) }
}
