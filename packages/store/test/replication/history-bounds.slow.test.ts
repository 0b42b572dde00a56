import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { cpSync, existsSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { StoreOptions } from '../../src/index.js'
import { FaultyDisk } from '../helpers/faulty-disk.js'
import { openStore } from '../helpers/open-store.js'

const hourMs = 3_600_000

async function boundsAfterRestart(path: string, options: Partial<StoreOptions> = {}) {
  await using store = await openStore({ path, ...options })
  return (await store.stats()).history!
}

/** A closed store with one blob, whose history is complete from the start. */
async function usedStore(version?: bigint): Promise<string> {
  const path = temporaryDirectory()
  await using store = await openStore({ path })
  await store.put('a', Buffer.from('a'), { version })
  return path
}

test('a new store is complete from the start, and its bounds only rise and survive restarts', async () => {
  const path = await usedStore()
  const store = await openStore({ path })
  const bounds = store.historyBounds
  expect(bounds.report()).toEqual({ keptSinceMs: 0, missed: {}, restored: [] })
  await Promise.all([bounds.noteDropped(200), bounds.noteDropped(100)])
  await Promise.all([
    bounds.noteMissed(['2', '3'], 300, 400),
    bounds.noteMissed(['2'], 500, 600),
    bounds.noteMissed(['4'], 100, 200),
  ])
  const expected = {
    keptSinceMs: 200,
    missed: { '2': { fromMs: 300, untilMs: 600 }, '3': { fromMs: 300, untilMs: 400 } },
    restored: [],
  }
  expect(await boundsAfterRestart(path, { readOnly: true })).toEqual(expected)
  await store.close()
  expect(await boundsAfterRestart(path)).toEqual(expected)
})

test('the oldest of too many gaps becomes the bound', async () => {
  const { historyBounds: bounds } = await openStore()
  await Promise.all(Array.from({ length: 66 }, (_, at) => bounds.noteMissed([`node-${at}`], 0, at + 1)))
  const { keptSinceMs, missed } = bounds.report()
  expect([keptSinceMs, Object.keys(missed).length]).toEqual([2, 64])
})

test.each<[string, (path: string) => void]>([
  ['its file is missing', (path) => rmSync(join(path, 'history.json'))],
  ['its file is damaged', (path) => writeFileSync(join(path, 'history.json'), '{"format":1,')],
  [
    'its file has a later format',
    (path) =>
      writeFileSync(join(path, 'history.json'), '{"format":2,"keptSinceMs":0,"missed":{},"restored":[]}'),
  ],
])('a store is complete only from its next start if %s', async (_, change) => {
  const path = await usedStore()
  change(path)
  const beforeMs = Date.now()
  expect((await boundsAfterRestart(path, { readOnly: true })).keptSinceMs).toBeGreaterThanOrEqual(beforeMs)
  const { keptSinceMs } = await boundsAfterRestart(path)
  expect(keptSinceMs).toBeGreaterThanOrEqual(beforeMs)
  await until(() => Date.now() > keptSinceMs, 'time has passed')
  expect((await boundsAfterRestart(path)).keptSinceMs).toBe(keptSinceMs)
})

test('a copy of the files is complete only from its first start', { tags: 'may-skip' }, async ({ skip }) => {
  const [path, copy] = [await usedStore(), join(temporaryDirectory(), 'copy')]
  const { birthtimeMs, mtimeMs } = statSync(join(path, 'volumes', '00000001.volume'))
  if (birthtimeMs === 0) skip('The file system has no creation times')
  await until(() => Date.now() > mtimeMs + 1_100, 'a copy is younger than its volume')
  cpSync(path, copy, { recursive: true })
  // As a later write would. Otherwise the creation times look like those of a file system that has none.
  writeFileSync(join(copy, 'volumes', 'later.tmp'), '')
  await until(() => Date.now() > statSync(join(copy, 'volumes')).birthtimeMs + 20, 'time has passed')
  rmSync(join(copy, 'volumes', 'later.tmp'))
  const { keptSinceMs } = await boundsAfterRestart(copy)
  expect(keptSinceMs).toBeGreaterThan(mtimeMs)
  expect((await boundsAfterRestart(copy)).keptSinceMs).toBe(keptSinceMs)
})

test('the bound of older data is not before its highest version, even if the clock is behind', async () => {
  const aheadMs = Date.now() + hourMs
  const path = await usedStore(BigInt(aheadMs) << 16n)
  rmSync(join(path, 'history.json'))
  expect((await boundsAfterRestart(path)).keptSinceMs).toBe(aheadMs)
})

test("the cluster's time takes back a bound that a clock in the future has set", async () => {
  const { historyBounds: bounds } = await openStore()
  const nowMs = Date.now()
  await bounds.noteDropped(nowMs)
  await bounds.confirmTime(nowMs - 1_000)
  expect(bounds.report().keptSinceMs).toBe(nowMs)
  await bounds.noteMissed(['2'], 0, nowMs + 1_000 * hourMs)
  await bounds.confirmTime(nowMs)
  expect(bounds.report()).toEqual({ keptSinceMs: nowMs + 5_000, missed: {}, restored: [] })
})

test('on a full disk the file is removed instead, and a version stays if that fails too', async () => {
  const [path, disk] = [await usedStore(), new FaultyDisk()]
  const store = await openStore({ path, files: disk })
  disk.spaceLeftBytes = 0
  disk.fails = (operation, file) => operation === 'remove' && file.endsWith('history.json')
  // The second call raises nothing, but the first bound is still not durable.
  for (const atMs of [200, 100])
    await expect(store.historyBounds.noteDropped(atMs)).rejects.toThrow('history.json')
  disk.fails = () => false
  await store.historyBounds.noteDropped(100)
  expect([store.historyBounds.report().keptSinceMs, existsSync(join(path, 'history.json'))]).toEqual([
    200,
    false,
  ])
})
