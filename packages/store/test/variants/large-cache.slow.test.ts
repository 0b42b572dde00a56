// The cache grows with the disk and the memory, keeps what is requested, and stays cheap to load and to sweep.
import { SimulatedDisks } from '@backpack/test-cluster/simulated-disks'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { afterEach, expect, test, vi } from 'vitest'
import { BlobFinder } from '../../src/engine/blob/blob-finder.js'
import { type DiskFiles, nodeDiskFiles } from '../../src/engine/disk/disk-files.js'
import type { Store } from '../../src/index.js'
import { MemoryShare, variantMemoryBytesMax } from '../../src/variants/variant-limits.js'
import { VariantRenewer } from '../../src/variants/variant-renewer.js'
import { VariantVolume } from '../../src/variants/variant-volume.js'
import { openStore } from '../helpers/open-store.js'
import { skipDirectoryLocks } from '../helpers/skip-directory-locks.js'
import { addVariant, addVariants, namesOf, onDisk, served, sizeFiles } from './with-variants.js'

skipDirectoryLocks()
afterEach(() => void vi.restoreAllMocks())

const memory = { reserve: () => true, take: (bytes: number) => Buffer.alloc(bytes) }
const space = async () => ({ freeBytes: 10e12, totalBytes: 20e12 })
const largeDisk = { ...nodeDiskFiles, space }
const lookUp = (store: Store, name: string) => store.variants.readWithOriginal(name, 'w400', memory)
const countOf = (store: Store) => store.sizes.stats(0).count

/** Returns a function that waits for the renewals so far, and counts them. */
function watchRenewals(): () => Promise<number> {
  const { mock } = vi.spyOn(VariantRenewer.prototype, 'renew')
  return async () => (await Promise.all(mock.results.map(({ value }) => value as Promise<void>))).length
}

function gate(): { passed: Promise<void>; open: () => void } {
  let open = () => {}
  const passed = new Promise<void>((resolve) => (open = resolve))
  return { passed, open }
}

test('the default limit follows the disk, and the stores of a process share the memory', async () => {
  // Earlier test files of this process may have abandoned a store.
  const probe = new MemoryShare()
  const shares = Math.round(variantMemoryBytesMax() / 28 / probe.countMax)
  probe.release()
  const limitTo = (count: number) =>
    vi.spyOn(process, 'constrainedMemory').mockReturnValue(shares * count * 28 * 20)
  const part = Math.floor((30 * shares) / (shares + 1))
  limitTo(30)
  const options = { files: largeDisk, compactGarbageRatio: 0.25 }
  const path = temporaryDirectory()
  const first = await openStore({ ...options, path })
  const variants = await addVariants(first, 35)
  expect((await first.stats()).sizes).toMatchObject({ bytesMax: 1e12, count: 30 })
  const chosen = await openStore({ ...options, sizesBytesMax: 2 ** 30 })
  await addVariants(chosen, 35)
  const second = await openStore(options)
  await addVariants(second, 30)
  await first.sizes.space()
  await expect.poll(() => [first, second, chosen].map(countOf)).toEqual([part, part, 35])
  await Promise.all([first.close(), second.close()])

  limitTo(10)
  const command = await openStore({ ...options, path, maintenance: false })
  expect(await served(command, variants)).toHaveLength(part)
  await command.close()
  expect(await served(await openStore({ ...options, path }), variants)).toEqual(namesOf(variants).slice(-10))
})

test('a variant that is still requested outlives the others, at one read for each request', async () => {
  const renewals = watchRenewals()
  const disks = new SimulatedDisks()
  const store = await openStore({ files: disks.files, sizesBytesMax: 120_000 })
  const variants = await addVariants(store, 2)
  for (let number = 0; number < 50; number++) {
    await addVariant(store, `new ${number}`)
    const reads = await disks.readsOf(async () => {
      expect(await lookUp(store, '0.jpg')).toBeTypeOf('object')
      await renewals()
    })
    expect(reads).toBeLessThanOrEqual(1)
  }
  expect([await served(store, variants), await renewals()]).toEqual([['0.jpg'], 3])
})

test('a large variant is renewed too', async () => {
  const renewals = watchRenewals()
  const store = await openStore({ sizesBytesMax: 12_000_000 })
  const variants = await addVariants(store, 2, 1_200_000)
  for (let number = 0; number < 24; number++) {
    await addVariant(store, `new ${number}`, 500_000)
    await store.sizes.open(variants[0]!)
    await renewals()
  }
  expect(await served(store, variants)).toEqual(['0.jpg'])
})

test('renewals end when no new variants arrive', async () => {
  const renewals = watchRenewals()
  const store = await openStore({ sizesBytesMax: 120_000 })
  const names = namesOf(await addVariants(store, 20))
  for (const name of [...names, ...names]) await lookUp(store, name).then(renewals)
  expect(await renewals()).toBeLessThan(8)
})

test.each(['deleted', 'replaced', 'regenerated'])(
  'a waiting renewal writes nothing that was %s meanwhile',
  async (change) => {
    const renewals = watchRenewals()
    const store = await openStore({ sizesBytesMax: 240_000 })
    const variant = (await addVariants(store, 38))[0]!
    const { passed, open } = gate()
    const appends = vi.spyOn(VariantVolume.prototype, 'append')
    appends.mockImplementationOnce(async function (this: VariantVolume, ...given) {
      await passed
      await this.append(...given)
    })
    const key = change === 'regenerated' ? variant.key : 'other'
    const put = store.sizes.put({ ...variant, key }, Buffer.from('new'))
    await until(() => appends.mock.calls.length > 0, 'the disk hangs')
    await lookUp(store, variant.name)
    if (change === 'deleted') await store.delete(variant.name)
    if (change === 'replaced') await store.put(variant.name, Buffer.from('photo'))
    open()
    await put
    expect([await renewals(), countOf(store)]).toEqual([1, 39])
  },
)

test('both needles of a renewed variant are erased', async () => {
  const renewals = watchRenewals()
  const path = temporaryDirectory()
  const store = await openStore({ path, sizesBytesMax: 240_000, eraseAfterMs: 800 })
  const variants = await addVariants(store, 38)
  await lookUp(store, '0.jpg')
  expect([await renewals(), countOf(store)]).toEqual([1, 39])
  await store.delete('0.jpg')
  expect(await lookUp(store, '0.jpg')).toBeUndefined()
  await expect.poll(() => onDisk(path, variants)).toEqual(namesOf(variants).slice(1))
})

test('the newest variants are served while older ones load, which still yield their space and are erased', async () => {
  const path = temporaryDirectory()
  const before = await openStore({ path, sizesBytesMax: 120_000 })
  const variants = await addVariants(before, 4)
  await before.close()
  vi.spyOn(VariantVolume.prototype, 'load').mockImplementationOnce(async function (
    this: VariantVolume,
    window,
  ) {
    await this.load(window)
    this.count = 1_000_000
  })
  const loading = gate()
  const slowFile = sizeFiles(path, '.volume')[2]
  let lackingBytes = 0
  const files: DiskFiles = {
    ...nodeDiskFiles,
    open: async (file, flags) => {
      if (file === slowFile) await loading.passed
      return nodeDiskFiles.open(file, flags)
    },
    space: async () => ({ freeBytes: 2 ** 30 - lackingBytes, totalBytes: 1e12 }),
  }
  const store = await openStore({ path, files, eraseAfterMs: 800 })
  await store.delete('1.jpg')
  expect(await served(store, variants)).toEqual(['3.jpg'])
  expect(store.sizes.stats(0).diskBytes).toBeGreaterThan(20_000)
  lackingBytes = 1
  const freed = store.sizes.space()
  lackingBytes = 0
  loading.open()
  await freed
  await expect.poll(() => served(store, variants)).toEqual(['2.jpg', '3.jpg'])
  await expect.poll(() => onDisk(path, variants)).toEqual(['2.jpg', '3.jpg'])
  expect(countOf(store)).toBe(1_000_002)
})

test('automatic compaction looks up only a sample of the originals, and still finds garbage', async () => {
  const path = temporaryDirectory()
  const before = await openStore({ path, files: largeDisk })
  const variant = await addVariant(before, 'cat.jpg', 10)
  for (let key = 0; key < 1_500; key++) await before.sizes.put({ ...variant, key: String(key) }, variant.data)
  await before.close()
  const finds = vi.spyOn(BlobFinder.prototype, 'find')
  const pages = vi.spyOn(VariantVolume.prototype, 'pages')
  const store = await openStore({ path, compactGarbageRatio: 0.25, compactIntervalMs: 20 })
  await until(() => pages.mock.calls.length > 1, 'the second search has begun')
  const second = pages.mock.invocationCallOrder[1]!
  expect(finds.mock.invocationCallOrder.filter((order) => order < second).length).toBeLessThan(750)
  await store.delete('cat.jpg')
  await until(() => sizeFiles(path).length === 0, 'none is left')
})

test('erasure begins with deleted photos, and removes the volumes that it cannot check in time', async () => {
  const path = temporaryDirectory()
  const before = await openStore({ path, sizesBytesMax: 120_000 })
  const variants = await addVariants(before, 3)
  await before.delete('0.jpg')
  await before.close()
  let left: string[] = []
  const now = performance.now.bind(performance)
  const finds = vi.spyOn(BlobFinder.prototype, 'find')
  finds.mockImplementationOnce(function (this: BlobFinder, ...given) {
    left = onDisk(path, variants)
    // Timers that the process shares must not see the jump.
    const isSweeper = () => new Error().stack?.includes('variant-sweeper') === true
    vi.spyOn(performance, 'now').mockImplementation(() => now() + (isSweeper() ? 1_000_000 : 0))
    return this.find(...given)
  })
  const store = await openStore({ path, eraseAfterMs: 3_600_000, maintenance: false })
  await until(() => sizeFiles(path).length === 2, 'one volume is left')
  expect([left, await served(store, variants)]).toEqual([['1.jpg', '2.jpg'], ['2.jpg']])
})
