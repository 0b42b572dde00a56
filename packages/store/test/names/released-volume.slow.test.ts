// Before compaction removes a volume, the name index reads the rest of it and forgets its tombstones. That can take minutes.
import { silentLog } from '@backpack/system'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { ClassicLevel } from 'classic-level'
import { existsSync } from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { IndexWorker } from '../../src/indexes/index-worker.js'
import { openStore } from '../helpers/open-store.js'
import { volumePath } from '../helpers/volume-on-disk.js'
import { namesIn } from './names-in.js'
import { openKeeper } from './open-keeper.js'

const photo = Buffer.from('photo')

test('a long release goes on in steps, with listings in between, and looks up only tombstones', async () => {
  const storePath = temporaryDirectory()
  const store = await openStore({ path: storePath })
  for (const name of ['a', 'b', 'c']) await store.put(name, photo)
  await store.delete('b')
  await store.close()
  const { keeper, list } = openKeeper(storePath, temporaryDirectory())
  expect(await list()).toEqual(['a', 'c'])
  let nowMs = performance.now()
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 60_000))
  const lookups = vi.spyOn(ClassicLevel.prototype, 'getMany')
  onTestFinished(() => void vi.restoreAllMocks())
  expect(await keeper.release(1)).toBe(false)
  expect(await list()).toEqual(['a', 'c'])
  clock.mockRestore()
  expect(await keeper.release(1)).toBe(true)
  expect(lookups.mock.calls.flatMap(([keys]) => keys.map(String))).toEqual(['Hb'])
})

test('a store repeats a pending release until it is done, and then removes the volume', async () => {
  const store = await openStore()
  for (const name of ['a', 'a', 'b']) await store.put(name, photo)
  await namesIn(store)
  const { request } = IndexWorker.prototype
  const kinds: string[] = []
  const spy = vi.spyOn(IndexWorker.prototype, 'request')
  onTestFinished(() => spy.mockRestore())
  spy.mockImplementation(async function (this: IndexWorker, message) {
    if (message.kind !== 'follow' && kinds.push(message.kind) < 3)
      return { id: 0, isPending: true, status: this.status }
    return request.call(this, message)
  })
  await store.compact()
  expect(kinds).toEqual(['release', 'release', 'release'])
  expect((await store.stats()).volumes.map(({ id }) => id)).toEqual([2])
  expect(await namesIn(store)).toEqual(['a', 'b'])
})

test('a store closes during a long release, and removes the volume after the next start', async () => {
  const path = temporaryDirectory()
  const log = { ...silentLog, warn: vi.fn(), error: vi.fn() }
  const store = await openStore({ path, log })
  for (const name of ['a', 'a', 'b']) await store.put(name, photo)
  await namesIn(store)
  const { request } = IndexWorker.prototype
  let releases = 0
  const spy = vi.spyOn(IndexWorker.prototype, 'request')
  onTestFinished(() => spy.mockRestore())
  spy.mockImplementation(async function (this: IndexWorker, message) {
    if (message.kind !== 'release') return request.call(this, message)
    releases++
    await setImmediate()
    return { id: 0, isPending: true, status: this.status }
  })
  const compacted = store.compact().catch(() => undefined)
  await expect.poll(() => releases).toBeGreaterThan(1)
  let isClosed = false
  void store.close().then(() => (isClosed = true))
  await expect.poll(() => isClosed, { timeout: 10_000 }).toBe(true)
  await compacted
  spy.mockRestore()
  expect([...log.warn.mock.calls, ...log.error.mock.calls]).toEqual([])
  expect(existsSync(volumePath(path))).toBe(true)
  const reopened = await openStore({ path })
  expect(await namesIn(reopened)).toEqual(['a', 'b'])
  await expect.poll(() => existsSync(volumePath(path))).toBe(false)
})

test('a compaction does not run far ahead of a slow index', async () => {
  const store = await openStore({ durability: 'os' })
  const count = 9_000
  await Promise.all(Array.from({ length: count }, (_, at) => store.put(`photo-${at}`, photo)))
  await store.delete('photo-0')
  await namesIn(store)
  const { request } = IndexWorker.prototype
  let movedShare = 0
  const waits: { before: number; after: number }[] = []
  const spy = vi.spyOn(IndexWorker.prototype, 'request')
  onTestFinished(() => spy.mockRestore())
  spy.mockImplementation(async function (this: IndexWorker, message) {
    const before = movedShare
    const response = await request.call(this, message)
    if (message.kind === 'query') waits.push({ before, after: movedShare })
    return response
  })
  await store.compact({
    garbageRatioMin: 0,
    onProgress: ({ movedBytes, totalBytes }) => (movedShare = movedBytes / totalBytes),
  })
  expect(waits[0]?.before).toBeGreaterThan(0)
  expect(waits[0]?.before).toBeLessThan(1)
  expect(waits.filter(({ before, after }) => before !== after)).toEqual([])
})
