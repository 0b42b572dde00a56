import { setImmediate } from 'node:timers/promises'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { ThreadSlices } from '../src/thread-slices.js'

/** Only the work of a test advances this clock. */
let nowMs = 0
const stepMs = 0.125

beforeEach(() => void vi.spyOn(performance, 'now').mockImplementation(() => nowMs))
afterEach(() => void vi.restoreAllMocks())

/** Runs jobs beside requests, which take the given time in each iteration. Returns the time that each job has had in each iteration. */
async function runBeside(requestsMs: readonly number[], jobCount = 1): Promise<number[][]> {
  const usedMs = Array.from({ length: jobCount }, () => requestsMs.map(() => 0))
  let iteration = -1
  const serve = async () => {
    for (const busyMs of requestsMs) {
      await setImmediate()
      iteration++
      nowMs += busyMs
    }
    await setImmediate()
    iteration++
  }
  const work = async (own: number[]) => {
    const slices = new ThreadSlices()
    for (await slices.next(); iteration < requestsMs.length;) {
      nowMs += stepMs
      own[iteration] = own[iteration]! + stepMs
      if (slices.isOver) await slices.next()
    }
  }
  await Promise.all([serve(), ...usedMs.map(work)])
  return usedMs
}

const repeated = (count: number, value: number) => Array<number>(count).fill(value)
const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0)

test('on a quiet thread, jobs take turns, with one slice in each iteration of the event loop', async () => {
  expect(await runBeside(repeated(6, 0.0625), 3)).toEqual([
    [1, 0, 0, 1, 0, 0],
    [0, 1, 0, 0, 1, 0],
    [0, 0, 1, 0, 0, 1],
  ])
})

test('a job yields while requests are delayed, and continues as soon as they are served', async () => {
  expect(await runBeside([0, 0, 1, 1, 1, 0, 0])).toEqual([[1, 1, 0, 0, 0, 1, 1]])
})

test.each([0.5, 4, 64])('jobs share a tenth of a thread whose iterations take %s ms', async (busyMs) => {
  const requestsMs = repeated(600, busyMs)
  const jobsMs = (await runBeside(requestsMs, 3)).map(sum)
  for (const ownMs of jobsMs) expect(ownMs / (sum(jobsMs) + sum(requestsMs))).toBeCloseTo(1 / 30, 2)
})

test('a pause of the process earns only a short slice', async () => {
  expect(await runBeside([0, 60_000, 0])).toEqual([[1, 20, 1]])
})

test('a job that only begins work in its slices yields too', async () => {
  let [iterations, begun] = [0, 0]
  const serve = async () => {
    for (; iterations < 40; iterations++) await setImmediate().then(() => (nowMs += 1))
  }
  const work = async () => {
    for (const slices = new ThreadSlices(); iterations < 40; begun++) await slices.next()
  }
  await Promise.all([serve(), work()])
  expect(begun).toBeGreaterThanOrEqual(5)
  expect(begun).toBeLessThanOrEqual(7)
})

test('nothing runs while no job waits', async () => {
  await new ThreadSlices().next()
  await setImmediate()
  vi.mocked(performance.now).mockClear()
  for (let iteration = 0; iteration < 3; iteration++) await setImmediate()
  expect(performance.now).not.toHaveBeenCalled()
})
