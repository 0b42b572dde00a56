import { once } from 'node:events'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { anySignal } from '../src/any-signal.js'
import { type JobOptions, Jobs } from '../src/periodic-job.js'
import { countAsProgress, noteProgress } from '../src/progress-deadline.js'

beforeEach(() => void vi.useFakeTimers({ now: 0, shouldClearNativeTimers: true }))
afterEach(() => void vi.useRealTimers())

function start(options: Omit<JobOptions, 'name' | 'failure'>) {
  const logged: string[] = []
  const note = (_details: object, message: string) => void logged.push(message)
  const jobs = new Jobs({ info: note, warn: note })
  const job = jobs.start({ name: 'sweep', failure: 'it failed', ...options })
  onTestFinished(() => job.close())
  return { job, jobs, logged }
}

/** Work that takes 25 ms, and records when it began. */
function slowWork() {
  const startsMs: number[] = []
  const run = () => {
    startsMs.push(Date.now())
    return new Promise<void>((resolve) => setTimeout(resolve, 25))
  }
  return { startsMs, run }
}

test.each([
  ['at a fixed interval drops the ticks during a run', { everyMs: 10 }, [10, 40, 70]],
  ['with a wait begins it after each run', { waitMs: () => 10 }, [10, 45, 80]],
])('a job %s', async (_, schedule, expected) => {
  const { startsMs, run } = slowWork()
  const { job } = start({ ...schedule, run })
  expect(job.status).toMatchObject({ running: false, lastRunAtMs: undefined, nextRunAtMs: 10 })
  await vi.advanceTimersByTimeAsync(90)
  expect(job.status).toMatchObject({ running: true, nextRunAtMs: undefined })
  const closed = job.close()
  await vi.advanceTimersByTimeAsync(100)
  await closed
  expect(startsMs).toEqual(expected)
  expect(vi.getTimerCount()).toBe(0)
})

test('triggers during a run cause one more run, and a resting job has no timer', async () => {
  const { startsMs, run } = slowWork()
  const { job } = start({ run })
  for (let count = 0; count < 3; count++) void job.runNow()
  await vi.advanceTimersByTimeAsync(100)
  expect(startsMs).toEqual([0, 25])
  expect(vi.getTimerCount()).toBe(0)
  expect(job.status).toMatchObject({ lastRunAtMs: 50, nextRunAtMs: undefined })
})

test('a run can be brought forward, also during a run, but is never postponed', async () => {
  const { startsMs, run } = slowWork()
  const { job } = start({ run, waitMs: () => 1_000 })
  job.runWithin(10)
  job.runWithin(500)
  await vi.advanceTimersByTimeAsync(20)
  job.runWithin(30)
  await vi.advanceTimersByTimeAsync(100)
  expect(startsMs).toEqual([10, 50])
  expect(job.status.nextRunAtMs).toBe(1_075)
})

test('a repeated error is logged once, and only a successful run ends the failure', async () => {
  let outcome: Error | 'skipped' | undefined = Object.assign(new Error('/private/path'), { code: 'EIO' })
  const run = () => (outcome instanceof Error ? Promise.reject(outcome) : Promise.resolve(outcome))
  const { job, logged } = start({ run, everyMs: 10 })
  await vi.advanceTimersByTimeAsync(30)
  outcome = 'skipped'
  await vi.advanceTimersByTimeAsync(10)
  const lastError = { atMs: 30, code: 'EIO', message: 'it failed' }
  expect(job.status).toMatchObject({ failing: true, lastRunAtMs: 30, lastError })
  outcome = undefined
  await vi.advanceTimersByTimeAsync(20)
  expect(job.status).toMatchObject({ failing: false, lastRunAtMs: 60, lastError })
  expect(logged).toEqual(['it failed', 'a background job has recovered'])
})

test('closing aborts the run and waits for it, without an error', async () => {
  let hasEnded = false
  const { job, jobs, logged } = start({
    async run(signal) {
      await new Promise((resolve) => signal.addEventListener('abort', () => setTimeout(resolve, 10)))
      hasEnded = true
      signal.throwIfAborted()
    },
  })
  void job.runNow()
  await vi.advanceTimersByTimeAsync(1)
  const closed = job.close().then(() => hasEnded)
  await vi.advanceTimersByTimeAsync(10)
  expect(await closed).toBe(true)
  expect([logged, jobs.status()]).toEqual([[], []])
})

test('a job keeps failing from its first error to its latest, until it succeeds or has no work', async () => {
  let outcome: 'skipped' | 'idle' | undefined
  const run = () => (outcome ? Promise.resolve(outcome) : Promise.reject(new Error('broken')))
  const jobs = [start({ run, waitMs: () => 10 }), start({ run, waitMs: () => 10, retriesSeldom: true })]
  await vi.advanceTimersByTimeAsync(30)
  outcome = 'skipped'
  await vi.advanceTimersByTimeAsync(30)
  expect(jobs.map(({ job }) => job.status.failingForMs)).toEqual([20, 50])
  outcome = 'idle'
  await vi.advanceTimersByTimeAsync(10)
  for (const { job } of jobs) expect(job.status).toMatchObject({ failing: false, lastRunAtMs: 30 })
})

test('a run fails while it makes no progress, but not while it is slow, or after a pause or a jump of the clock', async () => {
  const minuteMs = 60_000
  const { job, logged } = start({ run: async (signal) => void (await once(signal, 'abort')) })
  const derived = anySignal([anySignal([job.signal])])
  void job.runNow()
  for (let step = 0; step < 5; step++) {
    await vi.advanceTimersByTimeAsync(29 * minuteMs)
    noteProgress(derived)
  }
  void countAsProgress(derived, new Promise((resolve) => setTimeout(resolve, 60 * minuteMs)))
  await vi.advanceTimersByTimeAsync(60 * minuteMs)
  vi.setSystemTime(1e12)
  using _paused = vi.spyOn(performance, 'now').mockReturnValue(1e12)
  await vi.advanceTimersByTimeAsync(20 * minuteMs)
  expect(job.status.failing).toBe(false)
  expect(logged).toEqual([])

  await vi.advanceTimersByTimeAsync(20 * minuteMs)
  expect(job.status).toMatchObject({
    failing: true,
    failingForMs: 30 * minuteMs,
    lastError: { code: 'NO_PROGRESS' },
  })
  expect(logged).toEqual(['a background job makes no progress'])
  noteProgress(derived)
  expect(job.status).toMatchObject({ running: true, failing: false })
})
