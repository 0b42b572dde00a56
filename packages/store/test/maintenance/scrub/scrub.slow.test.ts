// The scrub finds damage before a reader does, and only where it matters.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import type { Store } from '../../../src/index.js'
import { halfDeletedStore } from '../../helpers/half-deleted-store.js'
import { openStore } from '../../helpers/open-store.js'
import { skipDirectoryLocks } from '../../helpers/skip-directory-locks.js'
import { FaultyDisk } from '../../helpers/faulty-disk.js'
import { flipBit, needlesOf, volumePath } from '../../helpers/volume-on-disk.js'
import { WatchedDisk } from '../../helpers/watched-disk.js'

skipDirectoryLocks()

/** As fast as the scrub's throttle allows. */
const always = 0.000_001
const never = 3650

async function scrubOf(store: Store) {
  const { scrub } = await store.stats()
  if (scrub === undefined) throw new Error('The store does not scrub')
  return scrub
}

/** Waits for a whole pass that begins after this call. */
async function untilScrubbed(store: Store): Promise<void> {
  const calledAtMs = Date.now()
  let ended: number | undefined
  await until(async () => {
    const { startedAtMs, lastEndedAtMs } = await scrubOf(store)
    if (ended === undefined && startedAtMs > calledAtMs) ended = startedAtMs
    return ended !== undefined && (lastEndedAtMs ?? 0) > ended
  }, 'the scrub has read every blob')
}

/** Flips a bit in the newest needle of a name, this many bytes after its beginning. */
async function damage(path: string, name: string, atBytes: number): Promise<void> {
  const needle = (await needlesOf(path)).findLast((one) => one.name.toString() === name)
  if (needle === undefined) throw new Error(`${name} is not in the volume`)
  flipBit(volumePath(path), needle.offsetBytes + atBytes, 3)
}

test('a pass that began while the clock was ahead counts as begun now', async () => {
  const path = temporaryDirectory()
  await (await openStore({ path })).close()
  const pass = { startedAtMs: 2 * Date.now(), volumeId: 0, offsetBytes: 0, readBytes: 7, damagedNeedles: 0 }
  writeFileSync(join(path, 'scrub.json'), JSON.stringify(pass))
  const { startedAtMs, readBytes } = await scrubOf(await openStore({ path, scrubDays: never }))
  expect(readBytes).toBe(7)
  expect(startedAtMs).toBeLessThanOrEqual(Date.now())
})

test('a pass finds flipped bits in photos and in tombstones, and reports them', async () => {
  const path = temporaryDirectory()
  const first = await openStore({ path })
  for (const name of ['sound', 'data', 'name', 'deleted', 'also sound'])
    await first.put(name, Buffer.alloc(5_000, name))
  await first.delete('deleted')
  await first.close()
  await damage(path, 'data', 3_000)
  await damage(path, 'name', 41)
  await damage(path, 'deleted', 12)
  const store = await openStore({ path, scrubDays: always })
  await until(async () => (await store.stats()).damagedBlobs.count === 3, 'the damage is found')
  await untilScrubbed(store)
  const { damagedBlobs, damagedReads } = await store.stats()
  expect([...damagedBlobs.names].sort()).toEqual(['data', 'deleted', 'name'])
  expect(damagedReads).toBeGreaterThanOrEqual(3)
  await store.put('data', Buffer.from('new'))
  expect((await store.stats()).damagedBlobs.count).toBe(2)
})

test('every chunk of a large blob is read', async () => {
  const path = temporaryDirectory()
  const first = await openStore({ path })
  await first.put('film', Buffer.alloc(3_000_000, 'film'))
  await first.close()
  await damage(path, 'film', 2_999_000)
  const store = await openStore({ path, scrubDays: always })
  await until(async () => (await store.stats()).damagedBlobs.names.includes('film'), 'the damage is found')
})

test('damage in garbage is not reported', async () => {
  const path = temporaryDirectory()
  const first = await openStore({ path })
  for (const name of ['replaced', 'deleted']) await first.put(name, Buffer.alloc(5_000, 'old'))
  await first.close()
  await damage(path, 'replaced', 3_000)
  await damage(path, 'deleted', 12)
  const store = await openStore({ path, scrubDays: always })
  await until(async () => (await store.stats()).damagedBlobs.count === 2, 'the damage is found')
  await store.put('replaced', Buffer.from('new'))
  await store.delete('deleted')
  await untilScrubbed(store)
  expect(await store.stats()).toMatchObject({ damagedBlobs: { count: 0, names: [] } })
  await untilScrubbed(store)
  expect(await scrubOf(store)).toMatchObject({ damagedNeedles: 0 })
})

test('what was replaced and overwritten before the scrub reached it is not reported as damage', async () => {
  const path = temporaryDirectory()
  const first = await openStore({ path })
  for (const name of ['a', 'b', 'c']) await first.put(name, Buffer.alloc(5_000, name))
  await first.close()
  const files = new WatchedDisk()
  let isDone = false
  const store = await openStore({ path, files, scrubDays: never })
  files.beforeRead = async () => {
    await damage(path, 'b', 3_000)
    await store.put('b', Buffer.from('new'))
    isDone = true
  }
  await until(async () => (await scrubOf(store)).readBytes > 15_000, 'all are read')
  expect(isDone).toBe(true)
  expect(await scrubOf(store)).toMatchObject({ damagedNeedles: 0 })
})

test('an unreadable blob counts as damaged until it is readable again', async () => {
  const files = new FaultyDisk()
  const store = await openStore({ files, scrubDays: always })
  await store.put('a', Buffer.from('a'))
  await untilScrubbed(store)
  expect((await store.stats()).damagedBlobs.count).toBe(0)
  files.fails = (operation, file) => operation === 'read' && file.endsWith('.volume')
  await until(async () => (await store.stats()).damagedBlobs.names.includes('a'), 'the damage is found')
  await untilScrubbed(store)
  files.fails = () => false
  await until(async () => (await store.stats()).damagedBlobs.count === 0, 'the blob is sound again')
})

test('a scrub that has skipped a volume fails until a pass is complete, even if it never rests', async () => {
  const files = new FaultyDisk()
  // Each pass is overdue as soon as it has begun.
  let nowMs = Date.now()
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => (nowMs += 100))
  onTestFinished(() => clock.mockRestore())
  const store = await openStore({ path: await halfDeletedStore(), files, scrubDays: always })
  const isFailing = async () => (await store.stats()).jobs.find(({ name }) => name === 'scrub')?.failing
  files.fails = (operation, file) => operation === 'read' && file.endsWith('.index')
  await expect.poll(isFailing).toBe(true)
  files.fails = () => false
  await expect.poll(isFailing).toBe(false)
})

test('a pass resumes after a restart, or starts over if its position is unknown', async () => {
  const path = temporaryDirectory()
  const files = new WatchedDisk()
  const options = { path, files, scrubDays: never }
  const store = await openStore({ path })
  for (let number = 0; number < 40; number++) await store.put(`${number}`, Buffer.alloc(100_000, `${number}`))
  await store.close()
  const lastRead = async () => {
    files.takePositions()
    const scrubbed = await openStore(options)
    // The first slice is read at once, the next one after weeks.
    const readBytes = () =>
      files.reads.reduce((sum, read) => sum + (read.path.endsWith('.volume') ? read.lengthBytes : 0), 0)
    await until(() => readBytes() >= 1_000_000, 'a slice is read')
    await scrubbed.close()
    return files.takePositions().filter((position) => position >= 64)
  }
  const first = await lastRead()
  const second = await lastRead()
  // The blob that was read last may be read again.
  expect(Math.min(...second)).toBeGreaterThanOrEqual(Math.max(...first))
  writeFileSync(join(path, 'scrub.json'), readFileSync(join(path, 'scrub.json')).subarray(0, 20))
  expect(Math.min(...(await lastRead()))).toBe(Math.min(...first))
})

test('nothing is read after the store was closed', async () => {
  const files = new WatchedDisk()
  const store = await openStore({ path: await halfDeletedStore(), files, scrubDays: always })
  await until(async () => (await scrubOf(store)).readBytes > 0, 'it reads')
  await store.close()
  const { length } = files.reads
  // Another store completes a whole pass meanwhile.
  const other = await openStore({ path: await halfDeletedStore(), scrubDays: always })
  await untilScrubbed(other)
  expect(files.reads).toHaveLength(length)
})

test('a volume that compaction removes is skipped, and its blobs are read at their new locations', async () => {
  const path = await halfDeletedStore()
  const store = await openStore({ path, scrubDays: always })
  for (let round = 0; round < 3; round++) {
    await until(async () => (await scrubOf(store)).readBytes > 0, 'it reads')
    await store.compact({ garbageRatioMin: 0.01 })
  }
  await untilScrubbed(store)
  const { volumes, damagedBlobs } = await store.stats()
  expect(damagedBlobs.count).toBe(0)
  const live = volumes.reduce((sum, { liveBytes = 0 }) => sum + liveBytes, 0)
  expect(live).toBeGreaterThan(50 * 20_000)
  expect(live).toBeLessThan(50 * 20_300)
  expect(volumes.reduce((sum, { tombstones = 0 }) => sum + tombstones, 0)).toBe(50)
})
