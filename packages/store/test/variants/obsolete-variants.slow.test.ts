// What becomes of the variants of photos that are gone.
// @module-tag redis
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { expect, onTestFinished, test, vi } from 'vitest'
import { BlobFinder } from '../../src/engine/blob/blob-finder.js'
import { openIndexed } from '../changes/indexed-store.js'
import { backpack, startServe } from '../cli/backpack.js'
import { openStore } from '../helpers/open-store.js'
import { patientRedis, startRedis } from '../helpers/redis-server.js'
import { FaultyDisk } from '../helpers/faulty-disk.js'
import {
  addVariant,
  addVariants,
  bytesOfVariants,
  namesOf,
  onDisk,
  served,
  sizeFiles,
} from './with-variants.js'

const sizesBytesMax = 2 ** 30

test.each(['table', 'redis'] as const)(
  'compaction reclaims their space and keeps the others (%s)',
  async (kind) => {
    const path = temporaryDirectory()
    const keyMap =
      kind === 'table' ? { kind } : { kind, redis: { port: (await startRedis()).port, ...patientRedis } }
    const store = await openStore({ path, keyMap, sizesBytesMax })
    const sizes = [...(await addVariants(store, 4, 500_000)), await addVariant(store, 'large', 1_200_000)]
    await store.delete('0.jpg')
    expect((await store.compact()).sizesBytes).toBeUndefined()
    await store.put('1.jpg', Buffer.from('another photo'))
    const { sizesBytes } = await store.compact({ dryRun: true })
    expect(sizesBytes).toBeGreaterThan(1_000_000)
    expect(onDisk(path, sizes)).toHaveLength(5)
    expect(await store.compact({ garbageRatioMin: 0 })).toMatchObject({ sizesBytes })
    expect(bytesOfVariants(path)).toBeLessThan(2_201_000)
    expect(await served(store, sizes)).toEqual(['2.jpg', '3.jpg', 'large'])
    await store.close()
    expect(await served(await openStore({ path, keyMap }), sizes)).toEqual(['2.jpg', '3.jpg', 'large'])
  },
)

test('the first sweep after a start finds the originals in the change index, and reads none of them', async () => {
  const path = temporaryDirectory()
  const before = await openStore({ path, sizesBytesMax })
  await addVariants(before, 20)
  await before.put('1.jpg', Buffer.from('another photo'))
  await before.close()
  const store = await openIndexed({ path, sizesBytesMax })
  const reads = vi.spyOn(BlobFinder.prototype, 'find')
  onTestFinished(() => reads.mockRestore())
  const { sizesBytes = 0 } = await store.compact({ dryRun: true, garbageRatioMin: 0 })
  expect([Math.floor(sizesBytes / 5_000), reads.mock.calls.length]).toEqual([1, 0])
})

test('a store compacts them automatically, including those generated twice', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path, compactGarbageRatio: 0.25, compactIntervalMs: 20 })
  const size = await addVariant(store, 'cat.jpg')
  await store.sizes.put(size, size.data)
  await until(() => bytesOfVariants(path) < 6_000, 'one is left')
  expect(await served(store, [size])).toEqual(['cat.jpg'])
  await store.delete('cat.jpg')
  await until(() => sizeFiles(path).length === 0, 'none is left')
})

test('compaction does not reset the age of a variant', async () => {
  const store = await openStore({ sizesBytesMax: 320_000 })
  const sizes = await addVariants(store, 55)
  await store.delete('0.jpg')
  expect((await store.compact()).sizesBytes).toBeGreaterThan(0)
  for (let number = 0; number < 10; number++) await addVariant(store, `new ${number}`)
  const left = await served(store, sizes)
  expect(left).not.toContain('1.jpg')
  expect(left).toEqual(namesOf(sizes).slice(-left.length))
})

test('variants are added and served while their volume is compacted', async () => {
  const store = await openStore({ sizesBytesMax })
  const sizes = await addVariants(store, 30)
  for (let round = 0; round < 3; round++) {
    await store.delete(sizes.shift()?.name ?? '')
    let isDone = false
    const compacting = store.compact({ garbageRatioMin: 0 }).finally(() => (isDone = true))
    for (let added = 0; !isDone && added < 30; added++) {
      sizes.push(await addVariant(store, `${round}/${sizes.length}`))
      expect(await served(store, sizes.slice(0, 1))).toHaveLength(1)
    }
    expect((await compacting).sizesBytes).toBeGreaterThan(0)
    expect(await served(store, sizes)).toEqual(namesOf(sizes))
  }
})

test('the search reads no original that has not moved', async () => {
  const files = new FaultyDisk()
  const store = await openStore({ files })
  await addVariants(store, 5)
  files.fails = (operation, path) => operation === 'read' && path.endsWith('.volume')
  expect(await store.sizes.compact({})).toBe(0)
})

test('a slow compaction does not keep them beyond the promised time', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path, eraseAfterMs: 400 })
  const sizes = await addVariants(store, 3)
  await store.delete('0.jpg')
  const compacting = store.sizes.compact({ bytesPerSecondMax: 1 })
  await store.delete('1.jpg')
  await compacting
  await until(() => onDisk(path, sizes).length === 1, 'they are overwritten')
  expect(await served(store, sizes)).toEqual(['2.jpg'])
})

test('the commands show old variants, erase them and reclaim their space', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path, sizesBytesMax })
  const sizes = await addVariants(store, 3, 300_000)
  await store.delete('0.jpg')
  await store.put('1.jpg', Buffer.from('another photo'))
  await store.close()
  const old = await backpack(['erased', path, '0.jpg'])
  expect(old.stdout).toMatch(/sizes\/2 .*OLD BYTES\nOld bytes are left in 2 places/)
  const present = await backpack(['erased', path, '2.jpg'])
  expect(present.code).toBe(0)
  expect(present.stdout).toContain('a variant of the current blob')
  expect((await backpack(['compact', path, '--dry-run'])).stdout).toContain(
    'of cached variants would be reclaimed',
  )
  const { url } = await startServe(path, ['--erase-after', '1s', '--sizes-bytes-max', '1gb'])
  for (const name of ['0.jpg', '1.jpg'])
    await until(async () => (await backpack(['erased', path, name])).code === 0, `${name} is erased`)
  expect(onDisk(path, sizes)).toEqual(['2.jpg'])
  expect((await backpack(['compact', '--url', url])).stdout).toContain('of cached variants reclaimed')
  expect(await (await fetch(`${url}-/stats`)).json()).toMatchObject({
    sizes: { count: 1, bytesMax: sizesBytesMax },
  })
})
