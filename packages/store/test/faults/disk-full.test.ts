// A full disk stops puts and nothing else: stored blobs are served, and puts work again once there is space.
// @module-tag flock
// @module-tag linux
import { incomingFiles } from '@backpack/test-cluster/incoming-files'
import { erasureLogName } from '../../src/engine/volume/erasure-log.js'
import { canMount, fillDisk, mountSmallDisk } from '@backpack/test-cluster/small-disk'
import { readdirSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { expect, onTestFinished, test, vi } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { printedRandom, type SeededRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import type { Store, StoreOptions } from '../../src/index.js'
import { meaningOf } from '../../src/errors.js'
import { type DiskFiles, nodeDiskFiles } from '../../src/engine/disk/disk-files.js'
import { chunkBytes } from '../../src/engine/volume/needle-format.js'
import { LosingDisk } from '../helpers/losing-disk.js'
import { openFilesBelow } from '../helpers/open-files.js'
import { openStore } from '../helpers/open-store.js'
import { skipDirectoryLocks } from '../helpers/skip-directory-locks.js'
import { FaultyDisk } from '../helpers/faulty-disk.js'

skipDirectoryLocks()

async function expectServed(store: Store, blobs: ReadonlyMap<string, Buffer>): Promise<void> {
  for (const [name, data] of blobs) expect((await store.get(name))?.data.equals(data), name).toBe(true)
}

/** Puts blobs concurrently; returns how many the full disk rejected. The others are added to `stored`. */
async function putMany(store: Store, stored: Map<string, Buffer>, random: SeededRandom): Promise<number> {
  const base = stored.size
  const blobs = Array.from({ length: 20 }, (_, at) => {
    const data = random.bytes(random.chance(0.01) ? 1_200_000 : random.between(1, 6_000))
    return { name: `blob ${base} ${at}`, data }
  })
  let refused = 0
  await Promise.all(
    blobs.map(async ({ name, data }) => {
      try {
        await store.put(name, data)
        stored.set(name, data)
      } catch (error) {
        expect(error).toMatchObject({ code: 'DISK_FULL' })
        expect(meaningOf(error).status).toBe(507)
        refused++
      }
    }),
  )
  return refused
}

async function openTroubled(options: Partial<StoreOptions> = {}) {
  const disk = new FaultyDisk()
  const path = temporaryDirectory()
  const onFatal = vi.fn()
  const store = await openStore({ path, files: disk, onFatal, ...options })
  return { disk, path, store, onFatal }
}

test.each([
  { bodies: 'in memory', heldBytesMax: undefined },
  { bodies: 'at the tails of volumes', heldBytesMax: 500 },
])(
  'a disk that fills up after any number of bytes, with short writes before, rejects puts and recovers ($bodies)',
  async ({ heldBytesMax }) => {
    const random = printedRandom('full disks')
    const rounds = faultCount('full disks', { short: 6, full: 200 })
    const { disk, path, store, onFatal } = await openTroubled({
      volumeBytesMax: 200_000,
      flushIntervalMs: 10,
      batchBlobsMax: 4,
      heldBytesMax,
    })
    const stored = new Map<string, Buffer>()
    let refused = 0
    for (let round = 0; round < rounds; round++) {
      // The first round cannot fit, whatever the seed is.
      disk.spaceLeftBytes = random.between(0, round === 0 ? 10_000 : 120_000)
      disk.shorten = (lengthBytes) => random.between(Math.min(lengthBytes, 100), lengthBytes)
      refused += await putMany(store, stored, random)
      disk.spaceLeftBytes = Number.POSITIVE_INFINITY
      await store.put(`round ${round}`, Buffer.from('space again'))
      stored.set(`round ${round}`, Buffer.from('space again'))
    }
    expect(refused).toBeGreaterThan(0)
    console.log(`puts refused: ${refused}, stored: ${stored.size}`)
    await expectServed(store, stored)
    expect((await store.stats()).volumes.every(({ sealed }) => !sealed)).toBe(true)
    expect(onFatal).not.toHaveBeenCalled()
    expect(incomingFiles(path)).toEqual([])
    await store.close()
    const again = await openStore({ path })
    await expectServed(again, stored)
    const listed: string[] = []
    for await (const { info } of again.scan()) listed.push(info.name)
    expect(listed.sort()).toEqual([...stored.keys()].sort())
  },
)

test('a disk that is full when a volume is created rejects the put, and no files are left behind', async () => {
  const { disk, path, store } = await openTroubled()
  const openFiles = openFilesBelow(path)
  for (const spaceLeftBytes of [0, 30, 64, 80, 103]) {
    disk.spaceLeftBytes = spaceLeftBytes
    expect((await thrownBy(store.put('x', Buffer.alloc(500)))).code).toBe('DISK_FULL')
  }
  expect(openFilesBelow(path)).toEqual(openFiles)
  expect(readdirSync(join(path, 'volumes'))).toEqual([erasureLogName])
  disk.spaceLeftBytes = Number.POSITIVE_INFINITY
  await store.put('x', Buffer.from('stored'))
  expect((await store.get('x'))?.data.toString()).toBe('stored')
})

test('blobs that a full disk rejected do not come back after a power cut', async () => {
  const random = printedRandom('power cut behind a full disk')
  const rounds = faultCount('power cuts behind a full disk', { short: 6, full: 150 })
  for (let round = 0; round < rounds; round++) {
    const [root, after] = [temporaryDirectory(), join(temporaryDirectory(), 'after')]
    const plug = new LosingDisk(root)
    const disk = new FaultyDisk(plug)
    const store = await openStore({ path: join(root, 'store'), files: disk })
    await store.put('before', Buffer.from('stored'))
    disk.spaceLeftBytes = random.between(1_000, 9_000)
    disk.shorten = (lengthBytes) => Math.min(lengthBytes, 2_000)
    const names = ['one', 'two', 'three', 'four', 'five']
    const results = await Promise.allSettled(names.map((name) => store.put(name, Buffer.alloc(2_000, name))))
    plug.powerCut(after, random)
    const again = await openStore({ path: join(after, 'store') })
    expect((await again.get('before'))?.data.toString()).toBe('stored')
    for (const [at, name] of names.entries()) {
      expect(await again.openBlob(name), name).toSatisfy(
        (blob) => (blob === undefined) === (results[at]?.status === 'rejected'),
      )
    }
  }
})

test('an upload that runs out of space halfway leaves nothing behind', async () => {
  const { disk, path, store } = await openTroubled()
  disk.spaceLeftBytes = 700_000
  expect((await thrownBy(store.put('large', Buffer.alloc(3_000_000)))).code).toBe('DISK_FULL')
  expect(incomingFiles(path)).toEqual([])
  expect((await store.stats()).bodyMemoryBytes).toBe(0)
  expect(await store.openBlob('large')).toBeUndefined()
})

test('the reserve is kept free: puts are rejected before the disk is full, deletes and gets are not', async () => {
  const { disk, store } = await openTroubled({ reserveBytes: 1_000_000 })
  const data = Buffer.alloc(100_000, 'x')
  await store.put('before', data)
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => {
    vi.useRealTimers()
  })
  const nextLook = () => vi.setSystemTime(Date.now() + 2_000)
  disk.freeBytes = 1_050_000
  nextLook()
  const error = await thrownBy(store.put('refused', data))
  expect(error).toMatchObject({ code: 'DISK_FULL', details: { availableBytes: 50_000 } })
  expect(
    (
      await thrownBy(
        store.put(
          'streamed',
          (async function* () {
            yield data
          })(),
          { sizeBytes: 100_000 },
        ),
      )
    ).code,
  ).toBe('DISK_FULL')
  await store.put('fits', Buffer.alloc(40_000))
  expect((await thrownBy(store.put('no longer', Buffer.alloc(40_000)))).code).toBe('DISK_FULL')
  expect((await store.get('before'))?.data.equals(data)).toBe(true)
  expect((await store.delete('fits')).outcome).toBe('deleted')
  disk.freeBytes = 10_000_000
  nextLook()
  await store.put('refused', data)
  expect((await store.get('refused'))?.data.equals(data)).toBe(true)
})

test.skipIf(!canMount())(
  'on a real file system of 32 MiB puts are rejected when it is full and work once a file is removed',
  async () => {
    const { path } = mountSmallDisk('32m')
    const random = printedRandom('a real full disk')
    const directory = join(path, 'store')
    const store = await openStore({ path: directory, volumeBytesMax: 1_500_000, flushIntervalMs: 10 })
    writeFileSync(join(path, 'ballast'), Buffer.alloc(31_000_000))
    const stored = new Map<string, Buffer>()
    let refused = 0
    for (let round = 0; round < 200 && refused === 0; round++) refused = await putMany(store, stored, random)
    expect(refused).toBeGreaterThan(0)
    await expectServed(store, stored)
    const whenFull = stored.size
    rmSync(join(path, 'ballast'))
    const first = Buffer.alloc(1_000_000)
    await until(async () => (await store.put('first', first)).created, 'a put is accepted')
    stored.set('first', first)
    // That one may have fitted into what was left: the store checks free space again a second after the last check.
    await until(async () => (await store.stats()).availableBytes > 10_000_000, 'the store sees the space')
    expect(await putMany(store, stored, random)).toBe(0)
    expect(stored.size).toBe(whenFull + 21)
    console.log(`stored when full: ${whenFull}, refused: ${refused}`)
    await expectServed(store, stored)
    await store.close()
    await expectServed(await openStore({ path: directory }), stored)
  },
)

test('large uploads that fit one by one, but not together, do not use the reserve while they arrive', async () => {
  const mebibyte = 1024 * 1024
  const path = temporaryDirectory()
  const incoming = join(path, 'incoming')
  const arrivedBytes = () =>
    incomingFiles(path).reduce((sum, name) => sum + statSync(join(incoming, name)).size, 0)
  const freeBytes = 20 * mebibyte
  const space = async () => ({ freeBytes: freeBytes - arrivedBytes(), totalBytes: freeBytes })
  // With so little memory they go through files.
  const options = { reserveBytes: 10 * mebibyte, memoryBytesMax: 5 * mebibyte }
  const store = await openStore({ path, files: { ...nodeDiskFiles, space }, ...options })
  let halves = 0
  let refused = 0
  let goOn = () => {}
  const gate = new Promise<void>((resolve) => (goOn = resolve))
  async function* body() {
    yield Buffer.alloc(1.5 * mebibyte)
    halves++
    await gate
    yield Buffer.alloc(1.5 * mebibyte)
  }
  const puts = Array.from({ length: 8 }, async (_, at) => {
    try {
      await store.put(`blob ${at}`, body(), { sizeBytes: 3 * mebibyte })
    } catch (error) {
      expect(error).toMatchObject({ code: 'DISK_FULL' })
      refused++
    }
  })
  await until(() => halves + refused === 8, 'half of each is there, or refused')
  expect(refused).toBeGreaterThanOrEqual(1)
  expect(arrivedBytes()).toBeLessThanOrEqual(10 * mebibyte)
  goOn()
  await Promise.all(puts)
  expect(refused).toBeLessThan(8)
  expect(arrivedBytes()).toBe(0)
})

test.each([
  ['a small blob', 500_000, 500_000, {}],
  ['a large blob in memory', 1_500_000, 1_500_000, {}],
  ['a blob that is written while it arrives', 3_000_000, chunkBytes, { memoryBytesMax: 5 * 1024 ** 2 }],
])('a measurement counts %s until its write has ended', async (_, sizeBytes, claimedBytes, options) => {
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
  const freeBytes = 4_000_000
  let hold: ((fail: (error: Error) => void) => void) | undefined
  const files: DiskFiles = {
    ...nodeDiskFiles,
    space: async () => ({ freeBytes, totalBytes: freeBytes }),
    open: async (...args) => {
      const file = await nodeDiskFiles.open(...args)
      const write = file.write.bind(file)
      file.write = (buffers, position) =>
        hold && buffers.some(({ length }) => length > 100_000)
          ? new Promise((_, fail) => hold?.(fail))
          : write(buffers, position)
      return file
    },
  }
  const store = await openStore({ path: temporaryDirectory(), files, reserveBytes: 0, ...options })
  const measure = async () => {
    vi.setSystemTime(Date.now() + 1_000)
    return (await store.stats()).availableBytes
  }
  const put = () => store.put('blob', Readable.from([Buffer.alloc(sizeBytes)]), { sizeBytes })
  const held = new Promise<(error: Error) => void>((resolve) => (hold = resolve))
  const failing = thrownBy(put())
  const fail = await held
  hold = undefined
  const whileHeld = await measure()
  fail(Object.assign(new Error('I/O error'), { code: 'EIO' }))
  await failing
  expect(whileHeld).toBeLessThanOrEqual(freeBytes - claimedBytes)
  expect(await measure()).toBe(freeBytes)
  await put()
  expect(await measure()).toBe(freeBytes)
})

test.skipIf(!canMount())('a store opens on a full disk although an index log lacks records', async () => {
  const disk = mountSmallDisk('4m')
  const path = join(disk.path, 'store')
  const names = Array.from({ length: 100 }, (_, at) => `${at}-${'n'.repeat(200)}`)
  const first = await openStore({ path, reserveBytes: 0 })
  await Promise.all(names.map((name) => first.put(name, Buffer.from(name))))
  await first.close()
  const index = join(path, 'volumes', '00000001.index')
  const { size } = statSync(index)
  truncateSync(index, 1_000)
  const free = fillDisk(disk.path)
  const store = await openStore({ path, reserveBytes: 0 })
  await expectServed(store, new Map(names.map((name) => [name, Buffer.from(name)])))
  free()
  await store.delete(names[0] as string)
  await store.close()
  expect(statSync(index).size).toBeGreaterThan(size)
})

test.skipIf(!canMount())('volumes that a full disk refuses use up no ids', async () => {
  const disk = mountSmallDisk('4m')
  const store = await openStore({ path: join(disk.path, 'store'), reserveBytes: 0 })
  const free = fillDisk(disk.path)
  for (let tries = 0; tries < 3; tries++) await expect(store.addVolume()).rejects.toThrow(/ENOSPC/)
  free()
  expect(await store.addVolume()).toBe(1)
})
