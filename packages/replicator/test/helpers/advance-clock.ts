import { onTestFinished, vi } from 'vitest'

/** Advances performance.now() until the test ends. Timers are not affected. Call it once in a test. */
export function advanceClock(ms: number): void {
  const now = performance.now.bind(performance)
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + ms)
  onTestFinished(() => clock.mockRestore())
}
