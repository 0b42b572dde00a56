// Compaction reclaims the space of deleted and overwritten blobs, and loses nothing else, whatever runs concurrently.
// @module-tag redis
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { describe, expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import type { Store, StoreOptions } from '../../../src/index.js'
import { openStore } from '../../helpers/open-store.js'
import { patientRedis, startRedis } from '../../helpers/redis-server.js'
import { skipDirectoryLocks } from '../../helpers/skip-directory-locks.js'
import { storeOfFormat1 } from '../../helpers/store-of-format-1.js'
import { flipBit, needlesOf, volumePath } from '../../helpers/volume-on-disk.js'

skipDirectoryLocks()

const blobBytes = 20_000
const bodyOf = (text: string) => Buffer.alloc(blobBytes, `${text} `)

/** The index logs are written in the background, so they do not count. */
function bytesOnDisk(path: string): number {
  const folder = join(path, 'volumes')
  const volumes = readdirSync(folder).filter((name) => name.endsWith('.volume'))
  return volumes.reduce((sum, name) => sum + statSync(join(folder, name)).size, 0)
}

async function expectBlobs(store: Store, expected: ReadonlyMap<string, Buffer | undefined>): Promise<void> {
  for (const [name, data] of expected) {
    const blob = await store.get(name)
    expect(blob?.data.equals(data ?? Buffer.alloc(0)) ?? 'deleted', name).toBe(
      data === undefined ? 'deleted' : true,
    )
  }
  const names: string[] = []
  for await (const { info } of store.scan()) names.push(info.name)
  const live = [...expected].filter(([, data]) => data !== undefined).map(([name]) => name)
  expect(names.sort()).toEqual(live.sort())
}

describe.each(['table', 'redis'])('with the key map %s', (kind) => {
  async function keyMapOptions(): Promise<Pick<StoreOptions, 'keyMap'>> {
    if (kind === 'table') return {}
    const redis = await startRedis()
    return { keyMap: { kind: 'redis', redis: { port: redis.port, ...patientRedis } } }
  }

  test('half of the blobs deleted: half of the space is reclaimed, and nothing else changes, also after a restart', async () => {
    const path = temporaryDirectory()
    const options = { path, volumeBytesMax: 1_000_000, ...(await keyMapOptions()) }
    const store = await openStore(options)
    const expected = new Map<string, Buffer | undefined>()
    for (let number = 0; number < 200; number++) {
      const name = `photos/${number}.jpg`
      await store.put(name, bodyOf(name), { headers: { 'cache-control': `max-age=${number + 1}` } })
      expected.set(name, bodyOf(name))
    }
    for (let number = 0; number < 200; number += 2) {
      const name = `photos/${number}.jpg`
      if (number % 20 === 0) {
        await store.put(name, bodyOf('new'))
        expected.set(name, bodyOf('new'))
      } else {
        await store.delete(name)
        expected.set(name, undefined)
      }
    }
    const before = bytesOnDisk(path)
    const planned = await store.compact({ dryRun: true })
    expect(planned.volumes.map(({ outcome }) => outcome)).toContain('planned')
    expect(bytesOnDisk(path)).toBe(before)
    const { volumes, regainedBytes } = await store.compact()
    expect(new Set(volumes.map(({ outcome }) => outcome))).toEqual(new Set(['removed']))
    const liveBytes = [...expected.values()].filter((data) => data !== undefined).length * blobBytes
    expect(bytesOnDisk(path)).toBeLessThan(liveBytes * 1.05)
    expect(regainedBytes).toBeGreaterThan((before - liveBytes) * 0.9)
    await expectBlobs(store, expected)
    expect((await store.head('photos/7.jpg'))?.headers).toEqual({ 'cache-control': 'max-age=8' })
    expect((await store.compact()).volumes).toEqual([])
    await store.close()
    await expectBlobs(await openStore(options), expected)
  })

  test('concurrent writes, overwrites and deletes are preserved', async () => {
    const path = temporaryDirectory()
    const options = { path, volumeBytesMax: 400_000, ...(await keyMapOptions()) }
    const store = await openStore(options)
    const expected = new Map<string, Buffer | undefined>()
    const change = async (step: number) => {
      const name = `${(step * 7919) % 60}`
      if (step % 4 === 3) await store.delete(name)
      else await store.put(name, bodyOf(`${step}`))
      expected.set(name, step % 4 === 3 ? undefined : bodyOf(`${step}`))
    }
    for (let step = 0; step < 120; step++) await change(step)
    let compacted = 0
    let busy = true
    const compacting = (async () => {
      while (busy) compacted += (await store.compact({ garbageRatioMin: 0.01 })).volumes.length
    })()
    for (let step = 120; step < 300 || (compacted <= 5 && step < 10_000); step++) await change(step)
    busy = false
    await compacting
    expect(compacted).toBeGreaterThan(5)
    await expectBlobs(store, expected)
    await store.close()
    await expectBlobs(await openStore(options), expected)
  })
})

test('a download and a scan that started earlier continue', async () => {
  const store = await openStore({ volumeBytesMax: 9_000_000 })
  const film = Buffer.alloc(3_000_000, 'film')
  await store.put('film.mp4', film)
  await store.put('older.mp4', film)
  await store.delete('older.mp4')
  for (let number = 0; number < 100; number++) await store.put(`${number}`, bodyOf(`${number}`))
  const stream = (await store.getStream('film.mp4'))?.stream
  const scan = store.scan({ withData: true })
  const seen = new Set([(await scan.next()).value?.info.name])
  for (let number = 0; number < 60; number++) await store.delete(`${number}`)
  expect((await store.compact({ garbageRatioMin: 0.01 })).volumes).toMatchObject([
    { outcome: 'removed' },
    { outcome: 'removed' },
  ])
  expect(stream && film.equals(await buffer(stream))).toBe(true)
  for await (const { info } of scan) seen.add(info.name)
  for (let number = 60; number < 100; number++) expect(seen).toContain(`${number}`)
  expect(seen).toContain('film.mp4')
})

test('a blob with a damaged header keeps its volume, and what it replaced does not come back', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  await store.put('a', bodyOf('old'))
  await store.put('b', bodyOf('other'))
  await store.put('a', bodyOf('new'))
  const needle = (await needlesOf(path)).at(-1)
  flipBit(volumePath(path), (needle?.offsetBytes ?? 0) + 10, 3)
  const { volumes } = await store.compact({ garbageRatioMin: 0.01 })
  expect(volumes).toMatchObject([{ outcome: 'damaged', movedNeedles: 1, damagedNeedles: 1 }])
  await expect(store.get('a')).rejects.toMatchObject({ code: 'BLOB_DAMAGED' })
  await store.close()
  const reopened = await openStore({ path })
  await expect(reopened.get('a')).rejects.toMatchObject({ code: 'BLOB_DAMAGED' })
  expect((await reopened.get('b'))?.data.equals(bodyOf('other'))).toBe(true)
  await reopened.put('a', bodyOf('healed'))
  // Another volume has kept the earlier version until now.
  expect((await reopened.compact({ garbageRatioMin: 0.01 })).volumes).toMatchObject([
    { outcome: 'removed', liveNeedles: 0 },
    { outcome: 'removed', volumeId: 1 },
  ])
  expect((await reopened.get('a'))?.data.equals(bodyOf('healed'))).toBe(true)
})

test('the space of an expired blob is reclaimed, and the blob stays gone', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  await store.put('a', bodyOf('before'))
  await store.put('a', bodyOf('a'), { expiresAtMs: Date.now() - 1_000 })
  expect((await store.compact()).volumes).toMatchObject([{ outcome: 'removed' }])
  expect(bytesOnDisk(path)).toBeLessThan(1_000)
  await store.close()
  expect(await (await openStore({ path })).get('a')).toBeUndefined()
})

test('a store compacts automatically if it has a garbage threshold', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path, compactGarbageRatio: 0.5, compactIntervalMs: 20 })
  for (let number = 0; number < 20; number++) await store.put(`${number}`, bodyOf(`${number}`))
  // In one batch, or a compaction may run between them and leave less garbage than the threshold.
  await Promise.all(Array.from({ length: 15 }, (_, number) => store.delete(`${number}`)))
  const garbage = async () => (await store.stats()).volumes.some(({ garbageBytes = 0 }) => garbageBytes > 0)
  await until(async () => bytesOnDisk(path) < 6 * blobBytes && !(await garbage()), 'the space is given back')
  for (let number = 15; number < 20; number++)
    expect((await store.get(`${number}`))?.data.equals(bodyOf(`${number}`))).toBe(true)
})

test('the photos of a volume of format 1 are moved to one of format 2', async () => {
  const { path, contents } = storeOfFormat1()
  const store = await openStore({ path, compactGraceMs: 0 })
  await store.delete('posters/orange.bmp')
  contents.set('posters/orange.bmp', undefined)
  await store.compact({ garbageRatioMin: 0 })
  const formatsWithDog = () =>
    readdirSync(join(path, 'volumes'))
      .map((name) => readFileSync(join(path, 'volumes', name)))
      .filter((bytes) => bytes.includes('a dog that stays'))
      .map((bytes) => bytes.readUInt32LE(8))
  await expect.poll(formatsWithDog).toEqual([2])
  for (const [name, data] of contents)
    expect((await store.get(name))?.data.toString(), name).toBe(data?.toString())
})
