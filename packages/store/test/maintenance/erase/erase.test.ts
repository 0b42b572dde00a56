// Deleted, overwritten and expired photos are erased from the disk in time, and everything else is unchanged.
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { checkDirectory } from '../../../src/maintenance/check/check-directory.js'
import type { Store, StoreOptions } from '../../../src/index.js'
import { filesWith } from '../../helpers/old-bytes.js'
import { openStore } from '../../helpers/open-store.js'
import { skippableTime } from '../../helpers/test-time.js'
import { volumePath } from '../../helpers/volume-on-disk.js'

const hourMs = 3_600_000
const soon = { eraseAfterMs: 200, flushIntervalMs: 10 }
const headers = { 'x-amz-meta-patient': 'Jane Doe', 'content-disposition': 'attachment; filename="jane.jpg"' }
const contentType = 'image/jpeg; owner=jane'
const traces = ['SECRET', 'Jane Doe', 'jane.jpg', 'owner=jane']
const secretOf = (bytes: number) => Buffer.alloc(bytes, 'SECRET photo ')

async function fill(options: Partial<StoreOptions> = {}): Promise<{ path: string; store: Store }> {
  const path = temporaryDirectory()
  const store = await openStore({ path, ...soon, ...options })
  await store.put('neighbour 1', Buffer.alloc(3_000, 'one'))
  await store.put('small', secretOf(2_000), { contentType, headers })
  await store.put('neighbour 2', Buffer.alloc(3_000, 'two'))
  await store.put('large', secretOf(1_300_000), { contentType, headers })
  await store.put('neighbour 3', Buffer.alloc(1_200_000, 'three'))
  return { path, store }
}

async function expectNeighbours(store: Store): Promise<void> {
  expect((await store.get('neighbour 1'))?.data).toEqual(Buffer.alloc(3_000, 'one'))
  expect((await store.get('neighbour 2'))?.data).toEqual(Buffer.alloc(3_000, 'two'))
  expect((await store.get('neighbour 3'))?.data.equals(Buffer.alloc(1_200_000, 'three'))).toBe(true)
}

test.each([
  ['deleted', (store: Store, name: string) => store.delete(name)],
  ['overwritten', (store: Store, name: string) => store.put(name, Buffer.from('harmless'))],
])('the bytes, the headers and the type of a photo that was %s are erased everywhere', async (_, forget) => {
  const { path, store } = await fill()
  expect(filesWith(path, traces).length).toBeGreaterThan(traces.length - 1)
  for (const name of ['small', 'large']) await forget(store, name)
  await until(() => filesWith(path, traces).length === 0, 'all is gone')
  await expectNeighbours(store)
  expect(await checkDirectory(path)).toMatchObject({ problems: [], clean: true })
  await store.close()
  expect(filesWith(path, traces)).toEqual([])
  const again = await openStore({ path })
  await expectNeighbours(again)
  expect((await again.openBlob('small'))?.deleted).toBe(_ === 'deleted')
})

test('an expired photo is erased too, and its previous version does not come back', async () => {
  const skip = skippableTime('clock')
  const { path, store } = await fill()
  await store.put('small', secretOf(900), { contentType, headers, expiresAtMs: Date.now() + hourMs })
  await store.delete('large')
  await skip(2 * hourMs)
  await until(() => filesWith(path, traces).length === 0, 'all is gone')
  expect(await store.get('small')).toBeUndefined()
  await store.close()
  const again = await openStore({ path })
  expect((await again.openBlob('small'))?.deleted).toBe(true)
  expect(readFileSync(volumePath(path)).includes('small')).toBe(true)
})

test('a photo that expires long after it was stored is erased too', async () => {
  const path = temporaryDirectory()
  const skip = skippableTime('clock')
  const store = await openStore({ path, ...soon })
  await store.put('first', secretOf(2_000))
  await store.delete('first')
  await until(() => filesWith(path, traces).length === 0, 'the volume was looked at')
  await store.put('ends', secretOf(2_000), { expiresAtMs: Date.now() + hourMs })
  expect(filesWith(path, traces).length).toBeGreaterThan(0)
  await skip(2 * hourMs)
  await until(() => filesWith(path, traces).length === 0, 'all is gone')
})

test('what compaction moved to the trash is erased after its retention time', async () => {
  const path = temporaryDirectory()
  const skip = skippableTime('clock')
  const store = await openStore({ path, ...soon, eraseAfterMs: hourMs + 200, keepDeletedMs: hourMs })
  await store.put('small', secretOf(2_000), { contentType, headers })
  await store.put('stays', Buffer.alloc(1_000, 'one'))
  await store.delete('small')
  await store.compact({ garbageRatioMin: 0.01 })
  expect((await store.deletedVersions('small')).versions).toHaveLength(1)
  await skip(hourMs)
  await until(() => filesWith(path, traces).length === 0, 'all is gone')
  expect((await store.get('stays'))?.data).toEqual(Buffer.alloc(1_000, 'one'))
})
