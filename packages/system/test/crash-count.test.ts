import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { CrashCount, crashLoop, Jobs, runningFileIn, silentLog } from '../src/index.js'

async function openIn(directory: string) {
  const jobs = new Jobs(silentLog)
  const count = await CrashCount.open(runningFileIn(directory), { daemonName: 'it', jobs, log: silentLog })
  onTestFinished(() => count.close())
  return { count, isLoop: () => jobs.status().some(({ failing }) => failing) }
}

test('the third crash is a loop, a failed start changes nothing, and a clean stop ends it', async () => {
  const directory = temporaryDirectory()
  for (let crashes = 0; crashes < 3; crashes++) {
    await (await openIn(directory)).count.abandon()
    expect((await openIn(directory)).isLoop()).toBe(false)
  }
  const { count, isLoop } = await openIn(directory)
  expect([isLoop(), readdirSync(directory)]).toEqual([true, ['running.3']])
  await count.close()
  expect(readdirSync(directory)).toEqual([])
})

test('a loop ends after a calm run, but not with a jump of the clock', async () => {
  const directory = temporaryDirectory()
  for (const name of ['running.2', 'running.10', 'running.txt']) writeFileSync(join(directory, name), '')
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const { count, isLoop } = await openIn(directory)
  expect(count.description).toContain('11 times')
  vi.setSystemTime(Date.now() + 86_400_000)
  await vi.advanceTimersByTimeAsync(crashLoop.calmMs - 1)
  expect(isLoop()).toBe(true)
  vi.advanceTimersByTime(1)
  vi.useRealTimers()
  await expect.poll(isLoop).toBe(false)
  expect(readdirSync(directory).sort()).toEqual(['running.0', 'running.txt'])
})

test('a marker that cannot be written prevents neither the start nor the stop', async () => {
  const { count } = await openIn(join(temporaryDirectory(), 'missing'))
  await expect(count.close()).resolves.toBeUndefined()
})
