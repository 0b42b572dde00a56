// Compaction keeps the history that the retention setting asks for, and raises the store's bound before it drops any.
// @module-tag flock
// @module-tag linux
import { type Retention, taggedHeader } from '@backpack/protocol'
import { canMount, mountSmallDisk } from '@backpack/test-cluster/small-disk'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import * as fc from 'fast-check'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import type { Store, StoreOptions } from '../../../src/index.js'
import { versionMs, versionOfTime } from '../../../src/engine/volume/blob-version.js'
import { findNames } from '../../../src/maintenance/erase/find-name.js'
import { filesWith } from '../../helpers/old-bytes.js'
import { openStore } from '../../helpers/open-store.js'
import { skipDirectoryLocks } from '../../helpers/skip-directory-locks.js'
import { frozenDate, skippableTime } from '../../helpers/test-time.js'

skipDirectoryLocks()

const dayMs = 86_400_000
const startMs = Date.now()
const all = { garbageRatioMin: 0.000_001 }
const signal = new AbortController().signal
const patiently = { timeout: 60_000, interval: 50 }
const bodyOf = (text: string, sizeBytes = 2_000) => Buffer.alloc(sizeBytes, `${text} `)
const msAgo = (days: number) => Math.round(startMs - days * dayMs)
const ago = (days: number) => ({ version: versionOfTime(msAgo(days)) })
const boundOf = (store: Store) => store.historyBounds.report().keptSinceMs

function setRetention(store: Store, setting: Partial<Retention>): Promise<void> {
  const revision = (store.retention.setting?.revision ?? 0) + 1
  return store.retention.offer({
    format: 1,
    origin: '0'.repeat(16),
    revision,
    yields: false,
    emptied: {},
    ...setting,
  })
}

async function storeKeeping(days: number | undefined, options: Partial<StoreOptions> = {}) {
  const path = options.path ?? temporaryDirectory()
  const store = await openStore({ ...options, path })
  await setRetention(store, { keepDeletedMs: days && days * dayMs })
  return { store, path }
}

/** The needles of a name on disk, by their age in days, the oldest first. Tombstones are marked with a cross. */
async function needlesOf(path: string, name: string): Promise<string[]> {
  const { needles } = await findNames([path], {
    isWanted: (each) => each === name,
    signal,
    onVolumes: () => {},
    onVolume: () => {},
  })
  return needles
    .toSorted((one, other) => Number(one.version - other.version))
    .map(
      ({ version, state }) =>
        `${Math.round((startMs - versionMs(version)) / dayMs)}${state === 'deleted' ? 'x' : ''}`,
    )
}

/** Waits until automatic compaction has ended a run this long from now. */
async function untilCompactionAfter(store: Store, ms: number): Promise<void> {
  const afterMs = Date.now() + ms
  const lastRunAtMs = async () =>
    (await store.stats()).jobs.find(({ name }) => name === 'compaction')?.lastRunAtMs ?? 0
  await expect.poll(lastRunAtMs, patiently).toBeGreaterThan(afterMs)
}

test('a needle is retained from the time of its successor, and the bound follows what is dropped', async () => {
  const { store, path } = await storeKeeping(7)
  for (const days of [30, 20, 6, 1]) await store.put('cat', bodyOf(`${days}`), ago(days))
  await store.compact(all)
  expect([await needlesOf(path, 'cat'), boundOf(store)]).toEqual([['20', '6', '1'], msAgo(20)])
  await setRetention(store, { keepDeletedMs: 3 * dayMs })
  await store.compact(all)
  expect([await needlesOf(path, 'cat'), boundOf(store)]).toEqual([['6', '1'], msAgo(6)])
})

test('a retention that is lengthened covers what is in the trash already, also for a stopped store', async () => {
  const advance = frozenDate()
  const { store, path } = await storeKeeping(2)
  for (const days of [30, 20, 1]) await store.put('cat', bodyOf(`${days}`), ago(days))
  await store.compact(all)
  await setRetention(store, { keepDeletedMs: 30 * dayMs })
  await store.close()
  advance(10 * dayMs)
  await (await openStore({ path })).compact(all)
  expect(await needlesOf(path, 'cat')).toEqual(['20', '1'])
})

test("without retention, last month's garbage does not cost today's history", async () => {
  const store = await openStore()
  await store.put('old', bodyOf('1'), ago(40))
  await store.put('old', bodyOf('2'), ago(30))
  await store.put('moved', bodyOf('moved'))
  await store.put('expired', bodyOf('expired'), { expiresAtMs: 1_000 })
  expect((await store.compact(all)).volumes).toHaveLength(1)
  expect(boundOf(store)).toBe(msAgo(30))
})

test('tombstones stay while the history needs them, also in a standalone store', async () => {
  const { store, path } = await storeKeeping(7, { standalone: true })
  await store.put('cat', bodyOf('1'), ago(30))
  await store.delete('cat', ago(20))
  await store.put('cat', bodyOf('2'), ago(3))
  for (const [name, days] of [
    ['never here', 2],
    ['long gone', 9],
  ] as const)
    await store.delete(name, ago(days))
  for (let round = 0; round < 2; round++) await store.compact(all)
  const found = await Promise.all(['cat', 'never here', 'long gone'].map((name) => needlesOf(path, name)))
  expect([found, boundOf(store)]).toEqual([[['20x', '3'], ['2x'], []], msAgo(9)])
})

test('an expired blob between two others leaves a tombstone', async () => {
  const { store, path } = await storeKeeping(7)
  await store.put('cat', bodyOf('1'), ago(5))
  await store.put('cat', bodyOf('2'), { ...ago(4), expiresAtMs: msAgo(3) })
  await store.put('cat', bodyOf('3'), ago(2))
  await store.compact(all)
  expect([await needlesOf(path, 'cat'), boundOf(store)]).toEqual([['5', '4x', '2'], 0])
})

test('the needle that a change of tags replaced is retained from the time of that change', async () => {
  const { store, path } = await storeKeeping(7)
  const { version } = ago(100)
  await store.put('cat', bodyOf('cat'), { version })
  for (const [step, days] of [
    [2n, 10],
    [4n, 1],
  ] as const)
    await store.put('cat', bodyOf('cat'), {
      version: version + step,
      headers: taggedHeader(msAgo(100), msAgo(days)),
    })
  await store.compact(all)
  expect([await needlesOf(path, 'cat'), boundOf(store)]).toEqual([['100', '100'], msAgo(10)])
})

test('a successor from a wrong clock does not keep a needle until its time', async () => {
  const skip = skippableTime('clock')
  const { store, path } = await storeKeeping(1, { standalone: true })
  await store.put('cat', bodyOf('1'), ago(5))
  await store.put('cat', bodyOf('2'), ago(-365))
  await store.compact(all)
  expect(await needlesOf(path, 'cat')).toEqual(['5', '-365'])
  await store.close()
  await skip(2 * dayMs)
  await (await openStore({ path })).compact(all)
  expect(await needlesOf(path, 'cat')).toEqual(['-365'])
})

test('erasure raises the bound', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path, keepDeletedMs: dayMs, eraseAfterMs: dayMs + 400 })
  await store.put('cat', bodyOf('secret'), ago(30))
  await store.delete('cat', ago(20))
  await expect.poll(() => filesWith(path, ['secret secret']), patiently).toEqual([])
  expect(boundOf(store)).toBeGreaterThanOrEqual(msAgo(20))
  expect(boundOf(store)).toBeLessThan(msAgo(19))
})

test('after any writes, compactions and restarts, the history is complete since the bound', async () => {
  const step = fc.record({
    kind: fc.constantFrom('put', 'put', 'delete', 'compact', 'restart'),
    name: fc.constantFrom('a', 'b', 'c'),
    keepDays: fc.constantFrom(undefined, 10.5, 25.5),
    garbageRatioMin: fc.constantFrom(0.000_001, 0.5),
  })
  const property = fc.property(fc.array(step, { minLength: 15, maxLength: 30 }), async (steps) => {
    const options = { path: temporaryDirectory(), standalone: true, volumeBytesMax: 7_000, nameIndex: false }
    let store = await openStore(options)
    const written = new Map<string, string[]>()
    let dueUntilMs = 0
    for (const [at, { kind, name, keepDays, garbageRatioMin }] of steps.entries()) {
      const days = 30 - at
      if (kind === 'restart') store = await store.close().then(() => openStore(options))
      else if (kind === 'compact') {
        await setRetention(store, { keepDeletedMs: keepDays && keepDays * dayMs })
        await store.compact({ garbageRatioMin })
        dueUntilMs = Math.max(dueUntilMs, msAgo(keepDays ?? days))
      } else {
        await (kind === 'put' ? store.put(name, bodyOf(`${days}`), ago(days)) : store.delete(name, ago(days)))
        written.set(name, [...(written.get(name) ?? []), kind === 'put' ? `${days}` : `${days}x`])
      }
    }
    store = await store.close().then(() => openStore(options))
    expect(boundOf(store)).toBeLessThanOrEqual(dueUntilMs)
    for (const [name, versions] of written) {
      const found = await needlesOf(options.path, name)
      // The blob that a name had so many days ago, according to its needles.
      const blobAt = (needles: readonly string[], days: number) =>
        needles.findLast((needle) => Number.parseInt(needle, 10) >= days)?.replace(/.*x/, '') ?? ''
      for (let days = 0; days <= 30 && msAgo(days) >= boundOf(store); days++)
        expect(blobAt(found, days), `${name}, ${days} days ago`).toBe(blobAt(versions, days))
      expect(String((await store.get(name))?.data ?? '').split(' ')[0]).toBe(blobAt(versions, 0))
    }
    await store.close()
  })
  await fc.assert(property, { numRuns: 12, endOnFailure: true })
})

describe('an emptied trash', () => {
  const [photo, part, other] = ['-/b/photos/cat', '-/p/photos/upload/00001', '-/b/other/cat']

  test('is unlisted at once, and reclaimed without any threshold or cost to other buckets', async () => {
    const { store, path } = await storeKeeping(7, { compactGraceMs: dayMs })
    await store.put('large', bodyOf('large', 900_000))
    for (const name of [photo, part, other]) {
      await store.put(name, bodyOf(name), ago(3))
      await store.delete(name, ago(2))
    }
    expect((await store.trash.measure('photos', signal)).trashBytes).toBeGreaterThan(4_000)
    await setRetention(store, { keepDeletedMs: 7 * dayMs, emptied: { photos: msAgo(1) } })
    expect((await store.deletedVersions(photo)).versions).toEqual([])
    expect((await thrownBy(store.undelete(photo))).code).toBe('VERSION_GONE')
    await store.put(photo, bodyOf('later'))
    await store.delete(photo)

    expect(await store.trash.reclaim(signal)).toEqual({ trashBytes: 0 })
    expect(filesWith(path, [`${photo} ${photo}`, `${part} ${part}`])).toEqual([])
    expect(boundOf(store)).toBe(0)
    for (const name of [photo, other]) await store.undelete(name)
    expect((await store.get(photo))?.data).toEqual(bodyOf('later'))
  })

  test('is reclaimed automatically when the setting arrives', async () => {
    const { store, path } = await storeKeeping(7, { compactGarbageRatio: 0.25, compactIntervalMs: 20 })
    await store.put('large', bodyOf('large', 900_000))
    await store.put(photo, bodyOf('gone'), ago(3))
    await store.delete(photo, ago(2))
    await untilCompactionAfter(store, 0)
    await setRetention(store, { keepDeletedMs: 7 * dayMs, emptied: { photos: msAgo(1) } })
    await expect.poll(() => filesWith(path, ['gone gone']), patiently).toEqual([])
  })
})

test('a hold stops compaction, survives a restart, and ends with its last holder or by itself', async () => {
  const advance = frozenDate()
  const path = temporaryDirectory()
  const first = await openStore({ path })
  for (const days of [3, 2]) await first.put('cat', bodyOf(`${days}`), ago(days))
  expect([await first.trash.hold('one', 60_000), await first.trash.hold('two', 60_000)]).toEqual([
    false,
    false,
  ])
  await first.close()
  const store = await openStore({ path })
  expect(await store.trash.hold('one', 0)).toBe(true)
  expect((await thrownBy(store.compact(all))).code).toBe('STORE_BUSY')
  advance(60_000)
  await store.compact(all)
  expect([await needlesOf(path, 'cat'), await store.trash.hold('two', 0)]).toEqual([['2'], false])
})

test('a hold that begins during a compaction keeps the volume', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  for (const days of [3, 2]) await store.put('cat', bodyOf(`${days}`), ago(days))
  await store.compact({ ...all, onProgress: () => void store.trash.hold('one', 600_000) })
  expect([await needlesOf(path, 'cat'), boundOf(store)]).toEqual([['3', '2', '2'], 0])
})

describe.skipIf(!canMount())('on a full disk', () => {
  /** Every volume gets blobs that were deleted at each of the times. */
  async function filled(setting: Partial<Retention>, deletedDaysAgo: readonly number[]) {
    const path = join(mountSmallDisk('30m').path, 'store')
    const options = { path, volumeBytesMax: 2_000_000, reserveBytes: 4_000_000, nameIndex: false }
    const filling = await openStore(options)
    let count = 0
    while (await filling.put(`${count}`, bodyOf('photo', 100_000), ago(30)).catch(() => false)) count++
    const names = Array.from({ length: count }, (_, at) => `${at}`)
    const groups = deletedDaysAgo.map((_, group) => names.filter((name) => Number(name) % 10 === group))
    for (const [group, days] of deletedDaysAgo.entries())
      for (const name of groups[group] ?? []) await filling.delete(name, ago(days))
    await filling.close()
    const store = await openStore({ ...options, compactGarbageRatio: 0.25, compactIntervalMs: 50 })
    await setRetention(store, { keepDeletedMs: 7 * dayMs, ...setting })
    const isKept = async (name: string) => (await store.deletedVersions(name)).versions.length > 0
    /** For each time, whether all of its blobs can be restored. */
    const kept = () =>
      Promise.all(groups.map(async (group) => !(await Promise.all(group.map(isKept))).includes(false)))
    return { store, kept }
  }

  test('the default trash gives up its oldest part, and says so', async () => {
    const { store, kept } = await filled({ yields: true }, [3, 6, 2])
    await expect.poll(async () => (await store.stats()).availableBytes, patiently).toBeGreaterThan(1_500_000)
    await untilCompactionAfter(store, 2_500)
    expect([await kept(), boundOf(store)]).toEqual([[true, false, true], msAgo(6)])
    expect((await store.stats()).deletedSpace).toMatchObject({ yields: true, yieldedUntilMs: msAgo(6) })
  })

  test.each([
    ['a trash that yields', { yields: true }, [6, 6, 2], 3_500_000],
    ['no trash', { keepDeletedMs: undefined }, [6, 6], 1_000_000],
  ])('with %s, compaction stops when there is enough room', async (_title, setting, days, leftBytes) => {
    const { store } = await filled(setting, days)
    await expect.poll(async () => (await store.stats()).availableBytes, patiently).toBeGreaterThan(1_500_000)
    await untilCompactionAfter(store, 0)
    const { garbageBytes = 0, retainedBytes = 0 } = (await store.stats()).deletedSpace ?? {}
    expect(garbageBytes + retainedBytes).toBeGreaterThan(leftBytes)
  })

  test.each([
    ['the last 24 hours of the default trash', { yields: true }, 0.9],
    ['an explicit retention', { yields: false }, 6],
  ])('%s stay', async (_title, setting, days) => {
    const { store, kept } = await filled(setting, [days])
    // The trash would yield two seconds after the first run.
    for (const ms of [0, 2_500]) await untilCompactionAfter(store, ms)
    expect([await kept(), boundOf(store)]).toEqual([[true], 0])
  })
})
