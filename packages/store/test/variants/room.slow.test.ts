// Variants use only the space allotted to them, and do not count as photos.
import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { type DiskFiles, nodeDiskFiles } from '../../src/engine/disk/disk-files.js'
import { openStore } from '../helpers/open-store.js'
import { skipDirectoryLocks } from '../helpers/skip-directory-locks.js'
import { addVariant, addVariants, bytesOfVariants, namesOf, served, sizeFiles } from './with-variants.js'

skipDirectoryLocks()

test('a variant changes nothing that is reported about photos, and no folder exists before the first', async () => {
  const path = temporaryDirectory()
  const first = await openStore({ path })
  const { version } = await first.put('cat.jpg', Buffer.from('photo'))
  await first.close()
  const store = await openStore({ path })
  const address = { name: 'cat.jpg', version, key: 'w400' }
  const beforeMs = Date.now() + 1
  const look = async () => {
    const { keyMap, volumes, usedBytes, puts } = await store.stats({ measured: true })
    const seen: unknown[] = [keyMap, volumes, usedBytes, puts, store.lineage.report()]
    for await (const { info } of store.scan()) seen.push(info)
    for await (const bucket of store.digest({ beforeMs })) seen.push(bucket)
    return seen
  }
  expect(await store.sizes.open(address)).toBeUndefined()
  await store.compact()
  const before = await look()
  expect(existsSync(join(path, 'sizes'))).toBe(false)
  expect(await store.sizes.put(address, Buffer.from('size'))).toBe(true)
  expect(await look()).toEqual(before)
})

test.each([10, 9_000])('past the limit, the oldest are evicted (%i bytes each)', async (bytes) => {
  const path = temporaryDirectory()
  const store = await openStore({ path, sizesBytesMax: 400_000 })
  const sizes = await addVariants(store, 150, bytes)
  const left = await served(store, sizes)
  const fitting = 400_000 / Math.max(4096, bytes)
  expect(left).toEqual(namesOf(sizes).slice(-left.length))
  expect(left.length).toBeGreaterThan(0.9 * fitting)
  expect(left.length).toBeLessThan(fitting)
  expect(bytesOfVariants(path)).toBeLessThanOrEqual(400_000)
  expect((await store.stats()).sizes).toMatchObject({ count: left.length, dropped: 150 - left.length })
  await store.close()
  expect(await served(await openStore({ path, sizesBytesMax: 0 }), sizes)).toEqual([])
  expect(sizeFiles(path)).toEqual([])
})

test('a full cache reports the age of its oldest variants, also after a restart', async () => {
  const options = { path: temporaryDirectory(), sizesBytesMax: 409_600 }
  const first = await openStore(options)
  await addVariants(first, 50, 10)
  const halfFullAtMs = Date.now()
  expect((await first.stats()).sizes).toMatchObject({ limitedBy: 'size', usedRatio: 0.5 })
  expect((await first.stats()).sizes.evictionAgeMs).toBeUndefined()
  const last = (await addVariants(first, 60, 10)).slice(-1)
  await first.close()
  const store = await openStore(options)
  expect(await served(store, last)).toHaveLength(1)
  const ageMsMin = Date.now() - halfFullAtMs
  expect((await store.stats()).sizes.evictionAgeMs).toBeGreaterThanOrEqual(ageMsMin)
})

test('a variant takes less than 30 bytes of memory', async () => {
  const store = await openStore({ sizesBytesMax: 2 ** 30 })
  const size = await addVariant(store, 'cat.jpg', 10)
  for (let key = 1; key < 1_000; key++) await store.sizes.put({ ...size, key: String(key) }, size.data)
  expect((await store.stats()).sizes.memoryBytes).toBeLessThan(30_000)
})

test('their space counts as free, and they are evicted when photos need it', async () => {
  const path = temporaryDirectory()
  let freeBytes = 1_000_000
  const space = async () => ({ freeBytes: freeBytes - bytesOfVariants(path), totalBytes: 1_000_000 })
  const store = await openStore({
    path,
    files: { ...nodeDiskFiles, space },
    sizesBytesMax: 600_000,
    reserveBytes: 100_000,
  })
  const sizes = await addVariants(store, 20, 20_000)
  freeBytes = 300_000
  await until(async () => (await store.stats()).availableBytes <= 200_000, 'the store has looked at its disk')
  expect((await store.stats()).availableBytes).toBe(200_000)
  await expect.poll(() => served(store, sizes)).toEqual(namesOf(sizes).slice(-8))
  sizes.push(await addVariant(store, 'new.jpg', 20_000))
  expect(await served(store, sizes)).toEqual(namesOf(sizes).slice(-8))
  expect((await store.stats()).sizes).toMatchObject({
    limitedBy: 'disk',
    evictionAgeMs: expect.any(Number) as unknown,
  })
  await store.put('large.jpg', Buffer.alloc(190_000))
})

test('a store opens and serves photos before it has read its variants', async () => {
  const path = temporaryDirectory()
  const first = await openStore({ path })
  const sizes = await addVariants(first, 3)
  await first.close()
  let goOn = () => {}
  const gate = new Promise<void>((resolve) => (goOn = resolve))
  const open: DiskFiles['open'] = async (file, flags) => {
    if (file.startsWith(join(path, 'sizes'))) await gate
    return nodeDiskFiles.open(file, flags)
  }
  const store = await openStore({ path, files: { ...nodeDiskFiles, open } })
  await store.put('cat.jpg', Buffer.from('photo'))
  const requested = served(store, sizes)
  goOn()
  expect(await requested).toEqual(namesOf(sizes))
})

test('the folder of a stopped store can be removed', async () => {
  const path = temporaryDirectory()
  const first = await openStore({ path })
  const old = await addVariant(first, 'old.jpg')
  await first.close()
  rmSync(join(path, 'sizes'), { recursive: true })
  const store = await openStore({ path })
  expect(await served(store, [old, await addVariant(store, 'new.jpg')])).toEqual(['new.jpg'])
})
