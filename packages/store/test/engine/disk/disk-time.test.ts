import { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { DiskHead, spinningDisk } from '@backpack/test-cluster/simulated-disks'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { turnBytes } from '../../../src/engine/disk/disk-share.js'
import { DiskTime } from '../../../src/engine/disk/disk-time.js'

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }))
afterEach(() => void vi.useRealTimers())

type Work = keyof typeof turnBytes

const seconds = 30
const wait = (ms: number) => new Promise((resolve) => setTimeout(resolve, Math.ceil(ms)))
const newTime = () => new DiskTime({ path: '', readOnly: true, readsInFlight: () => 0 })

/** Runs on a simulated clock, and every read seeks. Returns the MB/s of each class, and what the clients have seen. */
async function simulate(jobs: readonly Work[], { readsPerSecond = 0, greedyClients = 0 }) {
  const [time, head, random] = [newTime(), new DiskHead(), new SeededRandom(1)]
  const endMs = performance.now() + 1000 * seconds
  const read = (bytes: number) =>
    wait(head.charge({ file: 0, position: 0, bytes, nowMs: performance.now() }, spinningDisk))
  const repeat = async (step: () => Promise<unknown>) => {
    while (performance.now() < endMs) await step()
  }
  const rates = { refill: 0, maintenance: 0 }
  const waits: number[] = []
  const readPhoto = async () => {
    const startedAtMs = time.beginClientRead()
    await read(400_000)
    time.endClientRead(startedAtMs)
    waits.push(performance.now() - startedAtMs)
  }
  for (const job of jobs)
    void repeat(async () => {
      await time[job].run(() => read(turnBytes[job]))
      rates[job] += turnBytes[job] / 1e6 / seconds
    })
  for (let client = 0; client < greedyClients; client++) void repeat(readPhoto)
  if (readsPerSecond > 0)
    void repeat(() =>
      wait((-1000 * Math.log(1 - random.next())) / readsPerSecond).then(() => void readPhoto()),
    )
  await vi.advanceTimersByTimeAsync(1000 * seconds)
  waits.sort((one, other) => one - other)
  return { ...rates, reads: waits.length / seconds, slowMs: waits[Math.floor(0.99 * waits.length)] }
}

test('beside 30 reads a second, a refill gets 50 MB/s, the scrub keeps its period, and clients wait briefly', async () => {
  const seen = await simulate(['refill', 'refill', 'refill', 'maintenance'], { readsPerSecond: 30 })
  expect(seen.refill).toBeGreaterThan(50)
  expect(seen.maintenance).toBeGreaterThan(6.2)
  expect(seen.slowMs).toBeLessThan(250)
})

test.each([1, 4])('%i greedy clients get what is not reserved, and no more', async (greedyClients) => {
  const alone = await simulate([], { greedyClients })
  const scrubbed = await simulate(['maintenance', 'maintenance'], { greedyClients })
  expect(scrubbed.maintenance).toBeGreaterThan(9)
  expect(scrubbed.reads / alone.reads).toBeGreaterThan(0.85)
  const refilled = await simulate(['refill', 'refill', 'maintenance'], { greedyClients })
  expect(refilled.refill).toBeGreaterThan(40)
  expect(refilled.maintenance).toBeGreaterThan(9)
  expect(refilled.reads / alone.reads).toBeGreaterThan(0.45)
})

test('unused time goes to a refill first, and otherwise to maintenance', async () => {
  expect((await simulate(['refill'], {})).refill).toBeGreaterThan(120)
  expect((await simulate(['refill', 'maintenance'], {})).refill).toBeGreaterThan(110)
  expect((await simulate(['maintenance'], {})).maintenance).toBeGreaterThan(100)
  expect((await simulate(['maintenance'], { readsPerSecond: 30 })).maintenance).toBeGreaterThan(55)
})

test('turns that fail or hang do not stop others, and an aborted one leaves the queue', async () => {
  const { refill } = newTime()
  await expect(refill.run(() => Promise.reject(new Error('EIO')))).rejects.toThrow('EIO')
  for (let turn = 0; turn < 2; turn++) void refill.run(() => new Promise(() => undefined))
  const [work, stop] = [vi.fn(() => Promise.resolve()), new AbortController()]
  const [aborted, patient] = [refill.run(work, stop.signal), refill.run(work)]
  stop.abort(new Error('stopped'))
  await expect(aborted).rejects.toThrow('stopped')
  expect(work).not.toHaveBeenCalled()
  await vi.runAllTimersAsync()
  await patient
  expect(work).toHaveBeenCalledOnce()
})

test('cached reads and one pause of the process do not make clients count as waiting', () => {
  const time = newTime()
  for (const tookMs of [...Array<number>(1_000).fill(1), 60_000])
    time.endClientRead(time.beginClientRead() - tookMs)
  expect(time.areClientsWaiting).toBe(false)
})
