// What a compaction must not treat as garbage, and how it must not affect concurrent readers and writers.
import { erasureLogName } from '../../../src/engine/volume/erasure-log.js'
import { existsSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { checkDirectory } from '../../../src/maintenance/check/check-directory.js'
import { until } from '@backpack/test-cluster/until'
import type { Store, StoreError } from '../../../src/index.js'
import { KillableFiles } from '../../helpers/killable-files.js'
import { LosingDisk } from '../../helpers/losing-disk.js'
import { openStore } from '../../helpers/open-store.js'
import { skipDirectoryLocks } from '../../helpers/skip-directory-locks.js'
import { FaultyDisk } from '../../helpers/faulty-disk.js'
import { unsyncedFiles } from '../../helpers/unsynced-files.js'
import { appendNeedle, flipBit, indexPath, sealPath, volumePath } from '../../helpers/volume-on-disk.js'

skipDirectoryLocks()

const all = { garbageRatioMin: 0.01 }
const bodyOf = (text: string) => Buffer.alloc(5_000, `${text} `)

async function fill(store: Store, { from, to }: { from: number; to: number }): Promise<void> {
  for (let number = from; number <= to; number++) await store.put(`${number}`, bodyOf(`${number}`))
}

async function expectBodies(store: Store, { from, to }: { from: number; to: number }): Promise<void> {
  for (let number = from; number <= to; number++)
    expect((await store.get(`${number}`))?.data.equals(bodyOf(`${number}`)), `${number}`).toBe(true)
}

async function namesIn(scan: AsyncIterable<{ info: { name: string } }>): Promise<string[]> {
  const names: string[] = []
  for await (const { info } of scan) names.push(info.name)
  return names
}

describe.each([
  { part: 'header', at: 9 },
  { part: 'first block', at: 70 },
])('a bit of the $part of an index log that flips while the store runs', ({ at }) => {
  test('loses no photo, and after a restart the volume is compacted', async () => {
    const path = temporaryDirectory()
    const options = { path, volumeBytesMax: 60_000 }
    const store = await openStore(options)
    await fill(store, { from: 1, to: 30 })
    await store.delete('1')
    flipBit(indexPath(path), at, 3)
    const { volumes } = await store.compact(all)
    expect(volumes).toMatchObject([{ volumeId: 1, outcome: 'damaged' }])
    await expectBodies(store, { from: 2, to: 30 })
    await store.close()
    const again = await openStore(options)
    await expectBodies(again, { from: 2, to: 30 })
    expect((await again.compact(all)).volumes).toMatchObject([{ volumeId: 1, outcome: 'removed' }])
    await expectBodies(again, { from: 2, to: 30 })
  })
})

test('a scan that has passed a volume still sees what is moved meanwhile, also when resumed from a cursor', async () => {
  const path = temporaryDirectory()
  const options = { path, volumeBytesMax: 60_000 }
  const store = await openStore(options)
  await fill(store, { from: 1, to: 12 })
  await store.delete('1')
  await store.compact(all)
  await fill(store, { from: 13, to: 80 })
  await store.delete('40')
  await store.delete('60')
  const scan = store.scan()
  const seen = new Set<string>()
  let cursor = ''
  while (seen.size < 20) {
    const { value } = await scan.next()
    seen.add(value?.info.name ?? '')
    cursor = value?.cursor ?? ''
  }
  const paged = new Set(seen)
  await store.compact(all)
  for (const name of await namesIn(scan)) seen.add(name)
  for (const name of await namesIn(store.scan({ after: cursor }))) paged.add(name)
  expect(seen.size).toBeGreaterThanOrEqual(77)
  expect(paged.size).toBeGreaterThanOrEqual(77)
})

test('closing a store stops its compaction first, and everything is found after reopening', async () => {
  const path = temporaryDirectory()
  const options = { path, volumeBytesMax: 100_000 }
  const ends: string[] = []
  for (let round = 0; round < 5; round++) {
    const store = await openStore(options)
    await fill(store, { from: 1, to: 60 })
    for (const name of ['61', '62']) await store.put(name, bodyOf(name))
    for (const name of ['61', '62']) await store.delete(name)
    let moved = 0
    let closing: Promise<void> | undefined
    const onProgress = () => {
      if (++moved > round) closing ??= store.close()
    }
    const compacting = store.compact({ ...all, onProgress, bytesPerSecondMax: round === 0 ? 1 : 1e9 })
    const ended = compacting.then(
      () => 'done',
      (error: StoreError) => error.code,
    )
    let hasExpired = false
    void ended.then(() => (hasExpired = true))
    await until(() => hasExpired || closing !== undefined, 'something has moved')
    await (closing ?? store.close())
    const files = readdirSync(join(path, 'volumes'))
    ends.push(await ended)
    expect(readdirSync(join(path, 'volumes'))).toEqual(files)
    const again = await openStore(options)
    await expectBodies(again, { from: 1, to: 60 })
    await again.close()
  }
  expect(ends[0]).toBe('STORE_CLOSED')
})

test("with durability 'os' a power cut after a compaction does not lose both a photo and its overwrite", async () => {
  const root = temporaryDirectory()
  const after = join(temporaryDirectory(), 'after')
  const disk = new LosingDisk(root)
  const options = { durability: 'os', flushIntervalMs: 60_000, volumeBytesMax: 60_000 } as const
  const store = await openStore({ path: join(root, 'store'), files: disk, ...options })
  await fill(store, { from: 1, to: 30 })
  await store.put('1', bodyOf('newer'))
  await store.delete('2')
  expect((await store.compact(all)).volumes).toMatchObject([{ volumeId: 1, outcome: 'removed' }])
  disk.powerCut(after)
  const again = await openStore({ path: join(after, 'store') })
  expect((await again.get('1'))?.data.equals(bodyOf('newer'))).toBe(true)
  expect((await again.openBlob('2'))?.deleted).toBe(true)
  await expectBodies(again, { from: 3, to: 30 })
})

test("with durability 'os' a volume stays while the replacements of its photos are unsynced in a sealed one", async () => {
  const disk = new FaultyDisk()
  const path = temporaryDirectory()
  const options = { durability: 'os', flushIntervalMs: 60_000, volumeBytesMax: 60_000 } as const
  const store = await openStore({ path, files: disk, ...options })
  await fill(store, { from: 1, to: 13 })
  await store.put('1', bodyOf('newer'))
  disk.fails = (operation, file) => operation === 'dataSync' && file === volumePath(path, 2)
  await thrownBy(store.compact(all))
  disk.fails = () => false
  expect(existsSync(sealPath(path, 2))).toBe(true)
  await store.compact(all)
  await store.close()
  const data = (await (await openStore({ path })).get('1'))?.data.toString('latin1', 0, 5)
  expect(['1 1 1', 'newer']).toContain(data)
})

test('the highest id is not reused, even if a higher one could not be created', async () => {
  const disk = new FaultyDisk()
  const path = temporaryDirectory()
  const store = await openStore({ path, files: disk })
  await store.put('small', bodyOf('small'))
  expect((await store.put('film', Buffer.alloc(1_100_000))).location.volumeId).toBe(2)
  await store.put('film', bodyOf('a short one'))
  disk.fails = (operation, file) => operation === 'open' && file === volumePath(path, 3)
  await expect(store.addVolume()).rejects.toThrow('EIO')
  disk.fails = () => false
  expect((await store.compact({ garbageRatioMin: 1 })).volumes).toMatchObject([
    { volumeId: 2, outcome: 'removed' },
  ])
  await store.close()
  const again = await openStore({ path })
  expect((await again.put('film', Buffer.alloc(1_100_000))).location.volumeId).toBeGreaterThan(2)
})

test('closing a store waits for a volume removal in progress', async () => {
  const path = temporaryDirectory()
  let closing: Promise<void> | undefined
  const remove = async (file: string) => {
    if (file === volumePath(path)) {
      closing = store.close()
      // Long enough for a store that would not wait.
      await new Promise((resolve) => setTimeout(resolve, 100))
    }
    await unsyncedFiles.remove(file)
  }
  const store = await openStore({ path, files: { ...unsyncedFiles, remove } })
  await store.put('a', bodyOf('older'))
  await store.put('a', bodyOf('a'))
  const compacting = store.compact(all)
  await until(() => closing !== undefined, 'the volume is removed')
  await closing
  expect(existsSync(volumePath(path))).toBe(false)
  expect((await compacting).volumes).toMatchObject([{ outcome: 'removed' }])
})

test('needles that only a newer release can serve are moved unchanged', async () => {
  const path = temporaryDirectory()
  const first = await openStore({ path })
  await first.put('a', bodyOf('a'))
  await first.put('a', bodyOf('a newer one'))
  await first.close()
  const version = BigInt(Date.now()) << 16n
  const metadata = Buffer.from('!sealed: yes\r\n')
  appendNeedle(volumePath(path), bodyOf('b'), { name: Buffer.from('b'), metadata, version })
  appendNeedle(volumePath(path), bodyOf('c'), { name: Buffer.from('c'), kind: 7, version })
  appendNeedle(volumePath(path), bodyOf('d'), { name: Buffer.from('x\0d'), version })
  const store = await openStore({ path })
  expect((await store.compact(all)).volumes).toMatchObject([{ outcome: 'removed', movedNeedles: 4 }])
  for (const name of ['b', 'c']) expect((await thrownBy(store.openBlob(name))).code).toBe('FORMAT_UNKNOWN')
  expect(await namesIn(store.scan())).toEqual(['a'])
  expect(await namesIn(store.scan({ withData: true }))).toEqual(['a'])
  await store.close()
  const { clean, volumes } = await checkDirectory(path)
  expect(clean).toBe(true)
  expect(volumes.reduce((sum, { newerNeedles }) => sum + newerNeedles, 0)).toBe(3)
})

test('a seal that outlived its volume does no harm', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  await store.put('a', bodyOf('a'))
  await store.put('a', bodyOf('b'))
  await store.compact(all)
  writeFileSync(sealPath(path), JSON.stringify({ sealedAtBytes: 64 }))
  await store.put('c', bodyOf('c'))
  await store.close()
  const again = await openStore({ path })
  expect((await again.get('a'))?.data.equals(bodyOf('b'))).toBe(true)
  expect((await again.get('c'))?.data.equals(bodyOf('c'))).toBe(true)
})

test('writes that a sealed volume rejected stay rejected when its removal is interrupted', async () => {
  for (let calls = 1, isDone = false; !isDone; calls++) {
    const path = temporaryDirectory()
    const killable = new KillableFiles(unsyncedFiles)
    const disk = new FaultyDisk(killable)
    const store = await openStore({ path, files: disk })
    await store.put('a', bodyOf('older'))
    await store.put('a', bodyOf('a'))
    disk.fails = (operation, file) => operation === 'dataSync' && file === volumePath(path)
    expect((await thrownBy(store.put('a', bodyOf('refused')))).code).toBe('SYNC_FAILED')
    disk.fails = () => false
    killable.killAfter(calls)
    await store.compact(all).catch(() => undefined)
    isDone = !killable.killed
    await store.close()
    const again = await openStore({ path })
    expect((await again.get('a'))?.data.equals(bodyOf('a')), `killed at call ${calls}`).toBe(true)
    await again.close()
    expect((await checkDirectory(path)).problems).toEqual([])
  }
})

test('a volume that could not be created leaves no index log behind', async () => {
  const disk = new FaultyDisk()
  const path = temporaryDirectory()
  const store = await openStore({ path, files: disk })
  disk.fails = (operation) => operation === 'syncDirectory' && existsSync(indexPath(path))
  await expect(store.addVolume()).rejects.toThrow('EIO')
  expect(readdirSync(join(path, 'volumes'))).toEqual([erasureLogName])
})
