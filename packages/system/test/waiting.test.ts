import { expect, test } from 'vitest'
import { Backoff, backoffMs, pollUntil, sleep, sleepUnlessAborted } from '../src/waiting.js'

const limits = { firstMs: 1_000, mostMs: 300_000 }
const hourMs = 3_600_000

test('the backoff doubles with each failure up to the cap', () => {
  const longest = [0, 1, 2, 3, 8, 9, 20, 2_000].map((failures) => backoffMs(failures, limits))
  expect(longest).toEqual([1_000, 2_000, 4_000, 8_000, 256_000, 300_000, 300_000, 300_000])
})

test('the random pause is anywhere in the upper half', () => {
  expect([0, 0.5, 1].map((random) => backoffMs(3, limits, random))).toEqual([4_000, 6_000, 8_000])
})

test('a signal ends every wait, with its own reason', async () => {
  const controller = new AbortController()
  const { signal } = controller
  const reason = new Error('closing')
  const waits = Promise.allSettled([
    sleep(hourMs, { signal }),
    pollUntil(() => false, { everyMs: hourMs, signal }),
    new Backoff({ firstMs: hourMs, mostMs: hourMs, withinMs: hourMs, signal }).pause(),
    sleepUnlessAborted(hourMs, { signal }),
  ])
  controller.abort(reason)
  const rejected = { status: 'rejected', reason }
  expect(await waits).toEqual([rejected, rejected, rejected, { status: 'fulfilled', value: false }])
})

test('polling stops as soon as the condition holds', async () => {
  let calls = 0
  expect(await pollUntil(() => ++calls === 3, { everyMs: 1 })).toBe(true)
  expect(calls).toBe(3)
})

test('polling gives up only after a call that began after the deadline', async () => {
  let calls = 0
  const slowAtFirst = async () => {
    if (++calls === 1) await sleep(60)
    return calls > 1
  }
  expect(await pollUntil(slowAtFirst, { everyMs: 1, withinMs: 50 })).toBe(true)
  expect(await pollUntil(() => false, { everyMs: 1, withinMs: 5 })).toBe(false)
})

test('a backoff ends when its time is up, also if a longer pause was asked for', async () => {
  const backoff = new Backoff({ withinMs: 20 })
  const startMs = performance.now()
  while (await backoff.pause(hourMs));
  expect(performance.now() - startMs).toBeGreaterThanOrEqual(20)
})
