// Which tombstones a store may drop, and how stores still agree when only some have dropped them.
import fs from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { type DigestBucket, type Store } from '../../../src/index.js'
import { openStore } from '../../helpers/open-store.js'

const dayMs = 86_400_000

function versionAt(ms: number): bigint {
  return BigInt(ms) << 16n
}

async function digestOf(store: Store, tombstonesFromMs?: number): Promise<DigestBucket[]> {
  const buckets: DigestBucket[] = []
  for await (const bucket of store.digest({ beforeMs: Date.now() + dayMs, tombstonesFromMs }))
    buckets.push(bucket)
  return buckets
}

test('a single store keeps every tombstone, and remembers the time that it was given', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  expect(store.tombstones.safeBeforeMs).toBe(0)
  const safeBeforeMs = Date.now() - dayMs
  await store.tombstones.raise(safeBeforeMs)
  await Promise.all([store.tombstones.raise(5), store.tombstones.raise(safeBeforeMs - 1)])
  expect((await store.stats()).tombstonesSafeBeforeMs).toBe(safeBeforeMs)
  await store.close()
  await expect(store.tombstones.raise(Date.now())).rejects.toMatchObject({ code: 'STORE_CLOSED' })
  expect((await openStore({ path, readOnly: true })).tombstones.safeBeforeMs).toBe(safeBeforeMs)
  expect((await openStore({ path })).tombstones.safeBeforeMs).toBe(safeBeforeMs)
})

test.each([-1, 0.5, Number.NaN, Date.now() + dayMs])('%d is not a time in the past', async (time) => {
  const store = await openStore()
  await expect(store.tombstones.raise(time)).rejects.toMatchObject({ code: 'INVALID_OPTIONS' })
  expect(store.tombstones.safeBeforeMs).toBe(0)
})

test('an unreadable file keeps all tombstones', async () => {
  const path = temporaryDirectory()
  await (await openStore({ path })).close()
  fs.writeFileSync(join(path, 'tombstones.json'), '{"safeBeforeMs":')
  const store = await openStore({ path })
  expect(store.tombstones.safeBeforeMs).toBe(0)
  await store.tombstones.raise(7)
  await store.close()
  expect((await openStore({ path })).tombstones.safeBeforeMs).toBe(7)
})

test('without other stores, every deletion so far is known to all', async () => {
  const startMs = Date.now()
  expect((await openStore({ standalone: true })).tombstones.safeBeforeMs).toBeGreaterThanOrEqual(startMs)
})

test('stores agree when only one has dropped old tombstones', async () => {
  const [one, two] = [await openStore(), await openStore()]
  const nowMs = Date.now()
  for (const store of [one, two]) {
    await store.put('stays', Buffer.from('old photo'), { version: versionAt(nowMs - 9 * dayMs) })
    await store.delete('recent', { version: versionAt(nowMs - dayMs) })
  }
  await one.delete('old', { version: versionAt(nowMs - 9 * dayMs) })
  expect(await digestOf(one)).not.toEqual(await digestOf(two))
  expect(await digestOf(one, nowMs - 8 * dayMs)).toEqual(await digestOf(two, nowMs - 8 * dayMs))
  expect(await digestOf(one, nowMs - 8 * dayMs)).toHaveLength(2)
})
