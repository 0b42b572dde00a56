import { FileTree } from '@backpack/cluster-model'
import { Jobs, silentLog } from '@backpack/system'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { scheduleBackups } from '../../src/backup/schedule.js'

test('the first backup is not put off if its timer fires a millisecond early', async () => {
  await using tree = await FileTree.open({ path: join(temporaryDirectory(), 'cluster.json') })
  const jobs = new Jobs(silentLog)
  const start = vi.spyOn(jobs, 'start')
  const startMs = Math.round(performance.now())
  const clock = vi.spyOn(performance, 'now').mockReturnValue(startMs)
  onTestFinished(() => clock.mockRestore())
  const schedule = { target: 'target', at: { hour: 3, minute: 15 }, command: ['unused'] } as const
  const [job] = await scheduleBackups([schedule], { tree, jobs, onNote: undefined })
  // The test takes the place of the job's timer.
  await job!.close()
  const [{ run, waitMs }] = start.mock.calls[0]!
  const dueAtMs = startMs + waitMs!()!

  clock.mockReturnValue(dueAtMs - 1)
  expect(await run(job!.signal)).toBe('skipped')
  clock.mockReturnValue(dueAtMs)
  expect(waitMs!()).toBe(1)
})
