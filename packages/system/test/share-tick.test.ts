import { expect, onTestFinished, test, vi } from 'vitest'
import { alignTick, shareTick } from '../src/share-tick.js'

const everyMs = 7

function countTicks(): { count: number; stop: () => void } {
  const counted = { count: 0, stop: shareTick(everyMs, () => void counted.count++) }
  return counted
}

test('all jobs with the same interval share one timer until they are stopped', () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  onTestFinished(() => void vi.useRealTimers())
  const one = countTicks()
  const other = countTicks()
  expect(vi.getTimerCount()).toBe(1)
  vi.advanceTimersByTime(3 * everyMs - 1)
  expect([one.count, other.count]).toEqual([2, 2])
  one.stop()
  one.stop()
  alignTick(everyMs)
  vi.advanceTimersByTime(everyMs - 1)
  expect(other.count).toBe(2)
  vi.advanceTimersByTime(1)
  expect([one.count, other.count]).toEqual([2, 3])
  other.stop()
  expect(vi.getTimerCount()).toBe(0)
  const again = countTicks()
  vi.advanceTimersByTime(everyMs)
  expect([other.count, again.count]).toEqual([3, 1])
  again.stop()
})
