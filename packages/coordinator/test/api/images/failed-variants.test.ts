import { ClusterError } from '@backpack/protocol'
import { expect, onTestFinished, test, vi } from 'vitest'
import { FailedVariants } from '../../../src/api/images/failed-variants.js'

/** Returns for how many seconds each failure is repeated without a new attempt, and with which code. */
function refusalsAfter(details: Record<string, boolean>, count: number): string[] {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const failures = new FailedVariants()
  return Array.from({ length: count }, () => {
    failures.noteError('a', new ClusterError('IMAGE_FAILED', 'It has failed', details))
    for (let seconds = 0, code = ''; ; seconds += 5, vi.advanceTimersByTime(5_000)) {
      try {
        failures.check('a')
        return `${seconds} ${code}`
      } catch (error) {
        ;({ code } = error as ClusterError)
      }
    }
  })
}

test('a crash is retried soon, and a slow image only after a day', () => {
  expect(refusalsAfter({}, 2)).toEqual(['5 IMAGE_FAILED', '5 IMAGE_FAILED'])
  expect(refusalsAfter({ isTooSlow: true }, 1)).toEqual(['86400 IMAGE_TOO_LARGE'])
})

test('on a busy machine, the attempts become rarer, but do not end', () => {
  expect(refusalsAfter({ isOverloaded: true }, 9)).toEqual(
    [5, 10, 20, 40, 80, 160, 320, 600, 600].map((seconds) => `${seconds} IMAGE_FAILED`),
  )
})
