import { crashLoop, Jobs, silentLog } from '@backpack/system'
import { expect, onTestFinished, test, vi } from 'vitest'
import { watchWorkerCrashes } from '../../src/workers/watch-worker-crashes.js'

test('workers that end together count once, and the third time is a loop until it is calm', async () => {
  const group = { restarts: 0 }
  const job = watchWorkerCrashes(new Jobs(silentLog), group)
  onTestFinished(() => job.close())
  const failing: boolean[] = []
  for (const ended of [4, 0, 1, 1, 0, 1]) {
    group.restarts += ended
    await job.runNow()
    failing.push(job.status.failing)
  }
  expect(failing).toEqual([false, false, false, true, true, true])
  const laterMs = performance.now() + crashLoop.calmMs
  const clock = vi.spyOn(performance, 'now').mockReturnValue(laterMs)
  await job.runNow()
  clock.mockRestore()
  expect(job.status.failing).toBe(false)
})
