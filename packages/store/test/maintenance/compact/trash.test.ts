// Compaction keeps deleted and overwritten photos as long as undelete() may restore them.
// @module-tag redis
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import type { Store, StoreOptions } from '../../../src/index.js'
import { openStore } from '../../helpers/open-store.js'
import { patientRedis, startRedis } from '../../helpers/redis-server.js'
import { frozenDate, skippableTime } from '../../helpers/test-time.js'

const all = { garbageRatioMin: 0.01 }
const bodyOf = (text: string) => Buffer.alloc(5_000, `${text} `)
const film = Buffer.alloc(1_200_000, 'film')

function bytesOnDisk(path: string): number {
  const folder = join(path, 'volumes')
  const volumes = readdirSync(folder).filter((name) => name.endsWith('.volume'))
  return volumes.reduce((sum, name) => sum + statSync(join(folder, name)).size, 0)
}

/** 1 to 5 are deleted, 6 to 10 overwritten, 11 to 20 unchanged. */
async function changedStore(options: Partial<StoreOptions>): Promise<Store> {
  const store = await openStore({ volumeBytesMax: 2_000_000, ...options })
  for (let number = 1; number <= 20; number++) await store.put(`${number}`, bodyOf(`${number}`))
  await store.put('film', film)
  for (let number = 1; number <= 5; number++) await store.delete(`${number}`)
  for (let number = 6; number <= 10; number++) await store.put(`${number}`, bodyOf('newer'))
  await store.delete('film')
  return store
}

test.each(['table', 'redis'])(
  'photos in the trash can be restored after any number of compactions and a restart: %s',
  async (kind) => {
    const path = temporaryDirectory()
    const redis = kind === 'redis' ? await startRedis() : undefined
    const keyMap: StoreOptions['keyMap'] =
      redis === undefined ? undefined : { kind: 'redis', redis: { port: redis.port, ...patientRedis } }
    const options = { path, keyMap, keepDeletedMs: 3_600_000, standalone: true }
    const store = await changedStore(options)
    for (let round = 0; round < 3; round++) {
      await store.compact({ garbageRatioMin: 0.000_1 })
      for (let number = 11; number <= 12; number++) await store.put(`${number}`, bodyOf(`${round}`))
    }
    await store.close()
    const again = await openStore(options)
    expect((await again.openBlob('1'))?.deleted).toBe(true)
    expect((await again.get('6'))?.data.equals(bodyOf('newer'))).toBe(true)
    for (let number = 1; number <= 10; number++) {
      await again.undelete(`${number}`)
      expect((await again.get(`${number}`))?.data.equals(bodyOf(`${number}`)), `${number}`).toBe(true)
    }
    await again.undelete('film')
    expect((await again.get('film'))?.data.equals(film)).toBe(true)
    expect((await again.deletedVersions('11')).versions.length).toBe(4)
  },
)

test('the space of photos in the trash is reclaimed after their retention time', async () => {
  const path = temporaryDirectory()
  const skip = skippableTime('clock')
  const store = await changedStore({ path, keepDeletedMs: 3_600_000 })
  await store.put('20', bodyOf('20'))
  expect((await store.compact({ garbageRatioMin: 0.000_1 })).regainedBytes).toBeLessThan(6_000)
  expect(bytesOnDisk(path)).toBeGreaterThan(film.length)
  await skip(3_610_000)
  await store.compact(all)
  expect(bytesOnDisk(path)).toBeLessThan(90_000)
  expect((await thrownBy(store.undelete('1'))).code).toBe('VERSION_GONE')
  expect((await store.get('20'))?.data.equals(bodyOf('20'))).toBe(true)
})

test('a name that is constantly overwritten does not keep its old photos forever', async () => {
  const path = temporaryDirectory()
  const advance = frozenDate()
  const store = await openStore({ path, keepDeletedMs: 300, volumeBytesMax: 60_000 })
  const sizes: number[] = []
  for (let round = 0; round < 10; round++) {
    for (let number = 0; number < 20; number++) await store.put('hot', bodyOf(`${round} ${number}`))
    await store.compact(all)
    sizes.push(bytesOnDisk(path))
    advance(200)
  }
  // Without a retention limit it would be 1,000,000 bytes.
  expect(sizes.at(-1)).toBeLessThan(600_000)
})

test('without a trash, compaction keeps nothing', async () => {
  const path = temporaryDirectory()
  const store = await changedStore({ path })
  await store.compact(all)
  expect(bytesOnDisk(path)).toBeLessThan(120_000)
  expect((await thrownBy(store.undelete('1'))).code).toBe('VERSION_GONE')
})

test.each([
  ['is ahead during a restart', 0, 30],
  ['was behind at the deletion', -30, 0],
])('the trash stays for its real period if the clock %s', async (_when, daysAtDeletion, daysLater) => {
  const dayMs = 86_400_000
  const skip = skippableTime('clock')
  const options = { path: temporaryDirectory(), keepDeletedMs: 7 * dayMs, standalone: true }
  const startMs = Date.now()
  vi.setSystemTime(startMs + 2 * daysAtDeletion * dayMs)
  const store = await openStore(options)
  for (const name of ['cat', 'dog']) await store.put(name, film)
  vi.setSystemTime(startMs + daysAtDeletion * dayMs)
  await store.delete('cat')
  await store.delete('dog')
  await store.close()

  vi.setSystemTime(startMs + daysLater * dayMs)
  const again = await openStore(options)
  await again.compact(all)
  await again.undelete('cat')
  await skip(7.1 * dayMs)
  await again.compact(all)
  expect((await thrownBy(again.undelete('dog'))).code).toBe('VERSION_GONE')
})
