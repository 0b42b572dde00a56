import { changeBackupRecords, FileTree, withBackupRecord } from '@backpack/cluster-model'
import { Jobs, silentLog } from '@backpack/system'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { scheduleBackups } from '../../src/backup/schedule.js'

/** A schedule whose command fails, until a test writes its `program`. */
async function startSchedule() {
  const tree = await FileTree.open({ path: join(temporaryDirectory(), 'cluster.json') })
  onTestFinished(() => tree.close())
  const jobs = new Jobs(silentLog)
  const start = vi.spyOn(jobs, 'start')
  const startMs = Math.round(performance.now())
  const clock = vi.spyOn(performance, 'now').mockReturnValue(startMs)
  onTestFinished(() => clock.mockRestore())
  const schedule = {
    target: 'target',
    at: { hour: 3, minute: 15 },
    command: [join(temporaryDirectory(), 'missing.js')],
  } as const
  const [job] = await scheduleBackups([schedule], { tree, jobs, onNote: undefined })
  // The test takes the place of the job's timer.
  await job!.close()
  const [{ run, waitMs }] = start.mock.calls[0]!
  return {
    program: schedule.command[0],
    tree,
    clock,
    dueAtMs: startMs + waitMs!()!,
    run: async () => run(new AbortController().signal),
    waitMs: waitMs!,
  }
}

test('the first backup is not put off if its timer fires a millisecond early', async () => {
  const { clock, dueAtMs, run, waitMs } = await startSchedule()
  clock.mockReturnValue(dueAtMs - 1)
  expect(await run()).toBe('skipped')
  clock.mockReturnValue(dueAtMs)
  expect(waitMs()).toBe(1)
})

test('a job that has failed after it recorded its backup does not recover, and tries again after an hour', async () => {
  const { tree, clock, dueAtMs, run } = await startSchedule()
  const succeededAtMs = Date.now()
  clock.mockReturnValue(dueAtMs)
  await expect(run()).rejects.toThrow('missing.js')
  await changeBackupRecords(tree, (records) => withBackupRecord(records, { target: 'target', succeededAtMs }))
  expect(await run()).toBe('skipped')
  clock.mockReturnValue(dueAtMs + 2 * 3_600_000)
  await expect(run()).rejects.toThrow('missing.js')
})

test('a failed job recovers at once if a backup was made by hand', async () => {
  const { tree, clock, dueAtMs, run } = await startSchedule()
  clock.mockReturnValue(dueAtMs)
  await expect(run()).rejects.toThrow('missing.js')
  await changeBackupRecords(tree, (records) =>
    withBackupRecord(records, { target: 'target', succeededAtMs: Date.now() }),
  )
  expect(await run()).toBeUndefined()
  expect(await run()).toBe('skipped')
})

test('a run with problems fails the job if they are not recorded, or if its verification has failed', async () => {
  const { program, tree, clock, dueAtMs, run } = await startSchedule()
  writeFileSync(program, 'process.exitCode = 3')
  clock.mockReturnValue(dueAtMs)
  await expect(run()).rejects.toThrow('ended with 3')
  const succeededAtMs = Date.now() + 200_000
  const record = (verificationFailedAtMs?: number) =>
    changeBackupRecords(tree, () => [{ target: 'target', succeededAtMs, verificationFailedAtMs }])
  await record(succeededAtMs)
  clock.mockReturnValue(dueAtMs + 2 * 3_600_000)
  await expect(run()).rejects.toThrow('ended with 3')
  await record()
  expect(await run()).toBeUndefined()
})
