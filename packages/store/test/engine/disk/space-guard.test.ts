import { expect, onTestFinished, test, vi } from 'vitest'
import { guardSpace } from '../../../src/engine/disk/space-guard.js'
import { FaultyDisk } from '../../helpers/faulty-disk.js'

async function lookedAt(
  freeBytes: number,
  options: { reserveBytes: number | undefined; volumeBytesMax: number },
) {
  const disk = new FaultyDisk()
  disk.freeBytes = freeBytes
  const guard = guardSpace(disk, '/', options)
  await guard.refresh()
  return guard
}

test('by default the reserve is one volume and 2 % of the disk', async () => {
  const guard = await lookedAt(2 ** 40, { reserveBytes: undefined, volumeBytesMax: 1_000_000 })
  expect(guard.availableBytes).toBeCloseTo(2 ** 40 - 1_000_000 - 0.02 * guard.totalBytes, 0)
})

test('claimed bytes count as used until the next check, and what does not fit is DISK_FULL', async () => {
  const guard = await lookedAt(10_000, { reserveBytes: 4_000, volumeBytesMax: 1 })
  guard.claim(5_000)
  guard.check(1_000)
  expect(() => guard.claim(1_001)).toThrow(expect.objectContaining({ code: 'DISK_FULL' }))
  expect(guard.availableBytes).toBe(1_000)
})

test('urgent writes get half of the reserve that compaction does not need', async () => {
  const compactionBytes = 1_000 + 64 * 1024 ** 2
  const reserveBytes = compactionBytes + 4_000
  const space = () => Promise.resolve({ freeBytes: reserveBytes, totalBytes: 2 ** 40 })
  const guard = guardSpace({ space }, '/', { reserveBytes, volumeBytesMax: 1_000 })
  await guard.refresh()
  expect(() => guard.check(1)).toThrow('full')
  guard.claim(2_000, true)
  expect(() => guard.check(1, true)).toThrow('full')
  const tight = await lookedAt(500, { reserveBytes: 500, volumeBytesMax: 1_000 })
  expect(() => tight.check(1, true)).toThrow('full')
})

test('free space is not checked twice within a second, but again after the clock is set back', async () => {
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => {
    vi.useRealTimers()
  })
  const guard = await lookedAt(10_000, { reserveBytes: 0, volumeBytesMax: 1 })
  vi.setSystemTime(Date.now() + 999)
  expect(guard.refresh()).toBeUndefined()
  vi.setSystemTime(Date.now() + 1)
  expect(guard.refresh()).toBeDefined()
  await guard.refresh()
  vi.setSystemTime(Date.now() - 3_600_000)
  expect(guard.refresh()).toBeDefined()
})

test('a measurement gains nothing from a write or a removal that ends while it runs', async () => {
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
  const guard = await lookedAt(10_000, { reserveBytes: 0, volumeBytesMax: 1 })
  const measure = () => {
    vi.setSystemTime(Date.now() + 1_000)
    return guard.refresh()
  }
  const measuring = measure()
  guard.claim(4_000)
  guard.settle(4_000)
  await measuring
  expect(guard.availableBytes).toBe(6_000)
  // The disk already reports the space of the file as free.
  guard.giveBack(4_000)
  await measure()
  expect(guard.availableBytes).toBe(10_000)
})
