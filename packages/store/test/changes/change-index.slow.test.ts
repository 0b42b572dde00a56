import { silentLog } from '@backpack/system'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { ClassicLevel } from 'classic-level'
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { IndexLog } from '../../src/engine/volume/index-log.js'
import { namesBody } from '../../src/http/routes/names-route.js'
import type { Store } from '../../src/index.js'
import { filesWith } from '../helpers/old-bytes.js'
import { openStore } from '../helpers/open-store.js'
import { skippableTime } from '../helpers/test-time.js'
import { volumePath } from '../helpers/volume-on-disk.js'
import { byIndex, byScan, historyOf, openIndexed, passesCheck, scope, untilIndexed } from './indexed-store.js'

const photo = Buffer.from('photo')
const versionAt = (ms: number) => BigInt(ms) << 16n
const keysIn = ({ names }: Awaited<ReturnType<typeof historyOf>>) =>
  names.map(({ name }) => name.slice(scope.length))
const trashOf = async (store: Store) => keysIn(await historyOf(store, { isTrashOnly: true }))

/** Returns the directory of a closed store, in which `cat` is deleted and `dog` is not. */
async function withTrash(): Promise<string> {
  const path = temporaryDirectory()
  const store = await openIndexed({ path })
  for (const key of ['cat', 'dog'])
    await store.put(scope + key, photo, { version: versionAt(Date.now() - 9) })
  await store.delete(`${scope}cat`)
  expect(await byIndex(() => trashOf(store))).toEqual(['cat'])
  await store.close()
  return path
}

async function withLevel<Result>(
  path: string,
  use: (database: ClassicLevel) => Promise<Result>,
): Promise<Result> {
  const database = new ClassicLevel(join(path, 'changes/level'))
  try {
    return await use(database)
  } finally {
    await database.close()
  }
}

test('the keys and values of format 1 are those of its specification', async () => {
  const path = temporaryDirectory()
  const store = await openIndexed({ path })
  await store.put(`${scope}cat.jpg`, photo, { version: 0x019b_7c99_4a10_0b14n })
  await store.delete(`${scope}cat.jpg`, { version: 0x019b_7c9a_3e70_1a2cn })
  await trashOf(store)
  await store.close()
  const pairs = await withLevel(path, (database) => database.iterator().all())
  // classic-level leaks memory for each empty value.
  expect(pairs.filter(([, value]) => value === '')).toEqual([])
  const lines = pairs.filter(([key]) => key.includes(scope)).map((pair) => pair.join(' '))
  const page = readFileSync(new URL('../../../../docs/design/formats/changes.md', import.meta.url), 'utf8')
  expect(lines.join('\n')).toBe(/```text\n(.*?)\n```/s.exec(page)?.[1])
})

test('the searches by name and by time find the same pages among many names', async () => {
  const store = await openIndexed()
  const keys = Array.from({ length: 6_000 }, (_, at) => `${at % 50}/${at}`)
  await Promise.all(keys.map((key, at) => store.put(scope + key, photo, { version: versionAt(1 + at) })))
  const deleted = keys.slice(0, 3_000)
  await Promise.all(deleted.map((key, at) => store.delete(scope + key, { version: versionAt(10_001 + at) })))
  for (const query of [
    { sinceMs: 12_990, limit: 3 },
    { sinceMs: 5_000, prefix: `${scope}7/`, limit: 25 },
    { sinceMs: 5_000, prefix: `${scope}7/`, isTrashOnly: true },
    { sinceMs: 11_500, limit: 400 },
    { sinceMs: 0, sample: 64 },
  ]) {
    const found = await byIndex(() => historyOf(store, query))
    expect(found.names.length).toBeGreaterThan(9)
    expect(found, JSON.stringify(query)).toEqual(await byScan(() => historyOf(store, query)))
  }
  expect(keysIn(await historyOf(store, { sinceMs: 10_010, untilMs: 10_020 }))).toEqual(deleted.slice(10, 20))
  const latest = await historyOf(store, { isTrashOnly: true, latest: 5, beforeMs: 12_998 })
  expect([keysIn(latest), latest.omittedUntilMs]).toEqual([deleted.slice(-7), 12_993])
  const inFolder = await historyOf(store, { isTrashOnly: true, latest: 59, prefix: `${scope}7/` })
  expect([inFolder.names.length, inFolder.omittedUntilMs]).toEqual([59, 10_057])
  for (let ms = 20_000; ms < 20_040; ms++) await store.put(`${scope}hot`, photo, { version: versionAt(ms) })
  for (const prefix of [scope, ''])
    expect(keysIn(await historyOf(store, { prefix, sinceMs: 20_001, untilMs: 20_002 }))).toEqual(['hot'])
  // Neither overwritten nor restored names crowd out the deleted ones.
  await store.put(scope + deleted.at(-1)!, photo, { version: versionAt(30_000) })
  for (const prefix of [scope, '']) {
    const { names } = await historyOf(store, { prefix, isTrashOnly: true, latest: 2 })
    expect(names.map(({ name }) => name.slice(scope.length))).toEqual(deleted.slice(-3, -1))
  }
})

test('the index and the scan find the same newest blobs, and no deleted, expired or foreign one', async () => {
  const store = await openIndexed()
  const put = (key: string, ms: number, more = {}) =>
    store.put(scope + key, photo, { version: versionAt(ms), ...more })
  await Promise.all(Array.from({ length: 3_000 }, (_, at) => put(`moved/${1_000 + at}`, 100)))
  await put('moved/1000', 200)
  await put('deleted', 300)
  await store.delete(`${scope}deleted`, { version: versionAt(301) })
  await put('expired', 400, { expiresAtMs: Date.now() - 1_000 })
  await put('ä', 500)
  await store.put('-/b/photos2/other', photo, { version: versionAt(600) })
  for (const [query, keys, omittedUntilMs] of [
    [{ newest: 1 }, ['ä'], 499],
    [{ newest: 4 }, ['moved/1000', 'moved/3998', 'moved/3999', 'ä'], 99],
    [{ newest: 4, bytesMax: 1 }, ['moved/1000', 'moved/3998', 'moved/3999', 'ä'], 99],
    [{ newest: 2, sinceMs: 100 }, ['moved/1000', 'ä'], undefined],
  ] as const) {
    const found = await byIndex(() => historyOf(store, query))
    expect([keysIn(found), found.omittedUntilMs]).toEqual([keys, omittedUntilMs])
    expect(await byScan(() => historyOf(store, query))).toEqual(found)
  }
})

test('a store whose index cannot be built still lists its whole trash', async () => {
  const path = await withTrash()
  rmSync(join(path, 'changes'), { recursive: true })
  writeFileSync(join(path, 'changes'), 'in the way')
  const store = await openStore({ path, log: silentLog })
  expect(await trashOf(store)).toEqual(['cat'])
  await expect.poll(async () => (await store.stats()).changeIndex?.state).toBe('behind')
  expect(await trashOf(store)).toEqual(['cat'])
})

test('an index that cannot be built fails its job until the cause is gone', async () => {
  const path = await withTrash()
  rmSync(join(path, 'changes'), { recursive: true })
  writeFileSync(join(path, 'changes'), 'in the way')
  const skip = skippableTime('timers')
  const store = await openStore({ path, log: silentLog })
  const isFailing = async () => {
    await skip(10_000)
    return (await store.stats()).jobs.find(({ name }) => name === 'change-index-check')?.failing
  }
  await trashOf(store)
  await expect.poll(isFailing).toBe(true)
  rmSync(join(path, 'changes'))
  await expect.poll(isFailing, { interval: 500 }).toBe(false)
  expect((await store.stats()).changeIndex?.state).toBe('ready')
})

test('a listing starts the change index only in a large store', async () => {
  const store = await openStore({ durability: 'os' })
  const stateAfterListing = async () => {
    await namesBody(store, { format: 'packed' })
    return (await store.stats()).changeIndex?.state
  }
  expect(await stateAfterListing()).toBe('off')
  await Promise.all(Array.from({ length: 1_100 }, (_, at) => store.put(`${at}`.padEnd(1_000, 'x'), photo)))
  await expect.poll(stateAfterListing).toBe('ready')
})

test('building the change index leaves the name index as it is', async () => {
  const path = await withTrash()
  const before = await openStore({ path })
  await before.list()
  await before.close()
  rmSync(join(path, 'changes'), { recursive: true })
  writeFileSync(join(path, 'names/level/witness'), '')
  const store = await openIndexed({ path })
  expect([await byIndex(() => trashOf(store)), (await store.list()).length]).toEqual([['cat'], 1])
  expect(existsSync(join(path, 'names/level/witness'))).toBe(true)
})

test('the index notices that earlier volumes were restored', async () => {
  const path = await withTrash()
  const backup = temporaryDirectory()
  cpSync(join(path, 'volumes'), backup, { recursive: true })
  const later = await openIndexed({ path })
  await later.delete(`${scope}dog`)
  expect(await trashOf(later)).toEqual(['cat', 'dog'])
  await later.close()
  cpSync(backup, join(path, 'volumes'), { recursive: true })
  const store = await openIndexed({ path, log: silentLog })
  expect(await byIndex(() => trashOf(store))).toEqual(['cat'])
})

test('the index notices that a rebuilt log has lost a damaged needle', async () => {
  const path = await withTrash()
  const volume = readFileSync(volumePath(path))
  volume.write('hog', volume.indexOf('dog'))
  writeFileSync(volumePath(path), volume)
  rmSync(volumePath(path).replace(/volume$/, 'index'))
  const store = await openIndexed({ path, log: silentLog })
  expect(keysIn(await historyOf(store))).toEqual(['cat'])
})

test.each(['R', 'HNR', 'C'])(
  'the check finds an index that lacks keys in %s, and the index is rebuilt',
  async (spaces) => {
    const path = await withTrash()
    await withLevel(path, async (database) => {
      for (const key of await database.keys().all())
        if (spaces.includes(key[0] as string) && !key.endsWith('dog')) await database.del(key)
    })
    const store = await openIndexed({ path, log: silentLog })
    expect(await passesCheck(store)).toBe(false)
    await untilIndexed(store)
    expect([await byIndex(() => trashOf(store)), await passesCheck(store)]).toEqual([['cat'], true])
  },
)

test('compaction keeps a version that the index lacks, and the check runs within the erasure period', async () => {
  const path = await withTrash()
  await withLevel(path, (database) => database.del(`N${scope}cat`))
  writeFileSync(join(path, 'changes/checked.json'), JSON.stringify({ checkedAtMs: Date.now() - 3_600_000 }))
  const skip = skippableTime('timers')
  const log = { ...silentLog, warn: vi.fn() }
  const store = await openIndexed({ path, log, keepDeletedMs: 3_600_000, eraseAfterMs: 7_000_000 })
  await store.put('garbage', Buffer.alloc(999), { expiresAtMs: 1_000 })
  expect((await store.compact()).volumes).toMatchObject([{ outcome: 'removed' }])
  // The index must read the moved needles now. After the restart, they would repair the entry.
  expect(await byIndex(() => trashOf(store))).toEqual(['cat'])
  await store.close()
  expect(await withLevel(path, (database) => database.has(`N${scope}cat`))).toBe(true)
  await withLevel(path, (database) => database.del(`N${scope}cat`))
  writeFileSync(join(path, 'changes/checked.json'), JSON.stringify({ checkedAtMs: Date.now() - 3_600_000 }))
  log.warn.mockClear()
  const reopened = await openIndexed({ path, log, keepDeletedMs: 3_600_000, eraseAfterMs: 7_000_000 })
  await skip(10_000)
  await expect.poll(() => JSON.stringify(log.warn.mock.calls)).toContain('It is rebuilt')
  await reopened.undelete(`${scope}cat`)
  expect((await reopened.get(`${scope}cat`))?.data).toEqual(photo)
})

test('an erased photo leaves no metadata in the index, and does not count again when its tombstone is dropped', async () => {
  const path = temporaryDirectory()
  const store = await openIndexed({ path, eraseAfterMs: 200, standalone: true, volumeBytesMax: 20_000 })
  const metadata = { contentType: 'image/secret', headers: { 'x-amz-meta-owner': 'secret' } }
  await store.put(`${scope}cat`, Buffer.alloc(1_000, 'secret'), { ...metadata, version: versionAt(1) })
  await store.put(`${scope}dog`, Buffer.alloc(12_000), { version: versionAt(1) })
  await store.put('garbage', Buffer.alloc(12_000), { version: versionAt(1) })
  await trashOf(store)
  for (const name of [`${scope}cat`, 'garbage']) await store.delete(name, { version: versionAt(2) })
  await expect.poll(() => filesWith(path, ['secret'])).toEqual([])
  await expect.poll(() => store.compact().then(() => store.openBlob(`${scope}cat`))).toBeUndefined()
  expect(existsSync(volumePath(path))).toBe(true)
  expect([(await historyOf(store, { sinceMs: 5 })).older, await passesCheck(store)]).toEqual([1, true])
})

test('a compaction reads only the logs of the volumes that the index proposes', async () => {
  const store = await openIndexed({ volumeBytesMax: 20_000, keepDeletedMs: 3_600_000 })
  for (let at = 0; at < 8; at++) await store.put(`${at}`, Buffer.alloc(12_000), { version: versionAt(1) })
  await store.delete('2', { version: versionAt(2) })
  await store.delete('4')
  const reads = vi.spyOn(IndexLog.prototype, 'pieces')
  onTestFinished(() => reads.mockRestore())
  expect((await store.compact({ dryRun: true })).volumes).toMatchObject([{ volumeId: 3 }])
  expect(new Set(reads.mock.contexts).size).toBe(1)
  expect((await store.stats()).deletedSpace).toMatchObject({ retainedBytes: 12_048, garbageBytes: 12_048 })
})
