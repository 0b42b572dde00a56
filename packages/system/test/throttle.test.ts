import { expect, test } from 'vitest'
import { Throttle } from '../src/throttle.js'

const shared = { burstMs: 100, chunkBytes: 64 * 1024 }

/** A clock that only advances when somebody sleeps. */
function virtualClock() {
  const clock = {
    ms: 1_000_000,
    nowMs: () => clock.ms,
    sleep: (ms: number) => {
      clock.ms += ms
      return Promise.resolve()
    },
  }
  return clock
}

test('a transfer takes as long as the limit requires, whatever its chunk sizes', async () => {
  for (const pieceBytes of [1_000, 64 * 1024, 1_000_000]) {
    const clock = virtualClock()
    const throttle = new Throttle(1_000_000, { ...shared, clock })
    const startedAtMs = clock.ms
    for (let sentBytes = 0; sentBytes < 10_000_000; sentBytes += pieceBytes) await throttle.take(pieceBytes)
    expect(clock.ms - startedAtMs).toBeGreaterThanOrEqual(9_850)
    expect(clock.ms - startedAtMs).toBeLessThanOrEqual(10_100)
  }
})

test('idle time earns no credit', async () => {
  const clock = virtualClock()
  const throttle = new Throttle(1_000_000, { ...shared, clock })
  await throttle.take(1_000)
  clock.ms += 3_600_000
  const startedAtMs = clock.ms
  await throttle.take(2_000_000)
  expect(clock.ms - startedAtMs).toBeGreaterThanOrEqual(1_850)
})

test('concurrent consumers share the limit fairly', async () => {
  // With a burst, a stall of the machine would let the first consumer take several pieces at once.
  const throttle = new Throttle(4_000_000, { ...shared, burstMs: 0 })
  const order: string[] = []
  const take = async (who: string, pieces: number) => {
    for (let piece = 0; piece < pieces; piece++) {
      await throttle.take(64 * 1024)
      order.push(who)
    }
  }
  await Promise.all([take('large', 20), take('small', 2)])
  expect(order.lastIndexOf('small')).toBeLessThan(8)
})

test('waiting ends when it is aborted', async () => {
  const throttle = new Throttle(32 * 1024, shared)
  const abort = new AbortController()
  const taken = throttle.take(10_000_000, abort.signal)
  abort.abort()
  await expect(taken).rejects.toThrow(/abort/)
})

test('with an unlimited burst, the limit applies to the average since the start', async () => {
  const clock = virtualClock()
  const throttle = new Throttle(1_000, { burstMs: Number.POSITIVE_INFINITY, clock })
  const startedAtMs = clock.ms
  clock.ms += 4_000
  await throttle.take(5_000)
  expect(clock.ms - startedAtMs).toBe(5_000)
})
