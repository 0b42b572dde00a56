// Large bodies whose length is known. A few at a time go straight to the end of a volume, with the header last.
import { incomingFiles } from '@backpack/test-cluster/incoming-files'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { send } from '@backpack/test-cluster/http-request'
import { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { until } from '@backpack/test-cluster/until'
import { expect, onTestFinished, test, vi } from 'vitest'
import { quickMsMax } from '../src/engine/blob/incoming/receive-body.js'
import { heldBytesMax } from '../src/engine/options.js'
import { checkDirectory } from '../src/maintenance/check/check-directory.js'
import type { PutOptions, Store, StoreOptions } from '../src/index.js'
import { copyStore } from './helpers/filled-store.js'
import { httpPaths, runDaemon } from './helpers/daemon.js'
import { openStore } from './helpers/open-store.js'
import { skipDirectoryLocks } from './helpers/skip-directory-locks.js'
import { FaultyDisk } from './helpers/faulty-disk.js'
import { WatchedDisk } from './helpers/watched-disk.js'
import { volumePath } from './helpers/volume-on-disk.js'

skipDirectoryLocks()

const random = new SeededRandom(11)
const small = Buffer.from('a small one')

/** An upload that has sent all but its last byte, and waits. */
class HalfDone {
  readonly name: string
  readonly data: Buffer
  readonly put: ReturnType<Store['put']>
  #goOn: () => void = () => undefined
  #fail: (error: Error) => void = () => undefined
  #isAsked = false

  constructor(
    store: Store,
    name: string,
    { data = Buffer.alloc(600_000, random.bytes(4_093)), ...options }: HalfDoneOptions = {},
  ) {
    this.name = name
    this.data = data
    const rest = new Promise<void>((resolve, reject) => {
      this.#goOn = resolve
      this.#fail = reject
    })
    const source = async function* (this: HalfDone) {
      yield data.subarray(0, -1)
      this.#isAsked = true
      await rest
      yield data.subarray(-1)
    }
    this.put = store.put(name, source.call(this), { sizeBytes: data.length, ...options })
    // It is awaited later.
    this.put.catch(() => undefined)
  }

  async arrived(): Promise<this> {
    await until(() => this.#isAsked, 'the first part is taken')
    return this
  }

  finish(): ReturnType<Store['put']> {
    this.#goOn()
    return this.put
  }

  breakOff(): Promise<Error> {
    this.#fail(new Error('the client has gone'))
    return thrownBy(this.put)
  }
}

interface HalfDoneOptions extends PutOptions {
  readonly data?: Buffer
}

/** Bodies above 10,000 bytes count as large. */
async function openWatched(options: Partial<StoreOptions> = {}) {
  const path = options.path ?? temporaryDirectory()
  const store = await openStore({ heldBytesMax: 10_000, ...options, path })
  const incoming = () => incomingFiles(path).length
  const sizeOf = (volumeId: number) => statSync(volumePath(path, volumeId)).size
  return { store, path, incoming, sizeOf }
}

async function expectBlob(store: Store, name: string, data: Buffer): Promise<void> {
  expect((await store.get(name))?.data.equals(data), name).toBe(true)
}

test('two bodies at a time go to the tails of volumes, and further ones are spooled to files', async () => {
  const { store, incoming, sizeOf } = await openWatched()
  const uploads: HalfDone[] = []
  for (const name of ['one', 'two', 'three', 'four']) uploads.push(await new HalfDone(store, name).arrived())
  expect([incoming(), sizeOf(1), sizeOf(2)]).toEqual([2, expect.any(Number), expect.any(Number)])
  const places = await Promise.all(uploads.map((upload) => upload.finish()))
  expect(places.map(({ location }) => location.volumeId)).toEqual([1, 2, 3, 3])
  for (const [at, name] of ['one', 'two', 'three', 'four'].entries())
    await expectBlob(store, name, uploads[at]?.data as Buffer)
  // One after another, they share a volume.
  const next = await Promise.all([store.put('five', random.bytes(20_000))])
  const last = await store.put('six', random.bytes(20_000))
  expect(next[0]?.location.volumeId).toBe(last.location.volumeId)
  expect([incoming(), (await store.stats()).bodyMemoryBytes]).toEqual([0, 0])
})

test('a body that arrives slowly, or whose length is not known, is spooled to a file', async () => {
  const { store, incoming, sizeOf } = await openWatched()
  const slow = async function* () {
    yield Buffer.alloc(5_000)
    await until(() => incoming() === 1, 'it goes on in a file')
    yield Buffer.alloc(1_100_000)
  }
  await store.put('slow', slow(), { sizeBytes: 1_105_000 })
  const unknown = async function* () {
    yield Buffer.alloc(1_100_000)
    await until(() => incoming() === 1, 'it is in a file')
    yield small
  }
  await store.put('unknown', unknown())
  expect(sizeOf(1)).toBeGreaterThan(2_100_000)
  expect((await store.get('slow'))?.data.length).toBe(1_105_000)
})

test.each(httpPaths)('a large upload is written once ($httpPath)', async ({ fastLane }) => {
  let writtenBytes = 0
  const disk = new FaultyDisk()
  disk.shorten = (lengthBytes) => {
    writtenBytes += lengthBytes
    return lengthBytes
  }
  const { port, store } = await runDaemon({ fastLane, storeOptions: { files: disk } })
  const data = Buffer.alloc(heldBytesMax + 12_345, random.bytes(4_093))
  // On a busy machine the body may miss the deadline for its first mebibyte, so that deadline is suspended.
  const start = globalThis.setTimeout
  const startLater = (work: () => void, ms?: number, ...args: []) =>
    start(work, ms === quickMsMax ? 3_600_000 : ms, ...args)
  const spy = vi.spyOn(globalThis, 'setTimeout').mockImplementation(startLater)
  onTestFinished(() => spy.mockRestore())
  writtenBytes = 0
  expect((await send(port, 'PUT', '/large', { body: data })).status).toBe(201)
  await expectBlob(store, 'large', data)
  expect(writtenBytes).toBeLessThan(data.length + 100_000)
})

test.each<[string, PutOptions, string]>([
  ['is not the one that was announced', { checksum: 1 }, 'CHECKSUM_MISMATCH'],
  ['must not replace the present one', { ifNoneMatch: '*' }, 'PRECONDITION_FAILED'],
  ['is older than the present one', { version: 5n }, 'VERSION_CONFLICT'],
  ['breaks off', {}, 'ABORTED'],
])('a body that %s is cut off, and the volume stays in use', async (_, options, code) => {
  const { store, path, sizeOf } = await openWatched()
  const data = random.bytes(20_000)
  await store.put('photo', data)
  const before = sizeOf(1)
  const abort = new AbortController()
  const upload = await new HalfDone(store, 'photo', { ...options, signal: abort.signal }).arrived()
  expect(sizeOf(1)).toBeGreaterThan(before + 500_000)
  if (code === 'ABORTED') abort.abort()
  expect(await thrownBy(upload.finish())).toMatchObject({ code })
  expect(sizeOf(1)).toBe(before)
  await expectBlob(store, 'photo', data)
  const next = await store.put('next', data)
  expect(next.location).toMatchObject({ volumeId: 1, offsetBytes: before })
  await store.close()
  expect((await checkDirectory(path)).clean).toBe(true)
})

test('an identical blob is not stored again', async () => {
  const { store, sizeOf } = await openWatched()
  const data = random.bytes(20_000)
  const { version } = await store.put('photo', data)
  const before = sizeOf(1)
  expect((await store.put('photo', data, { version })).created).toBe(false)
  expect(sizeOf(1)).toBe(before)
})

test('an upload that pauses blocks neither its name nor a compaction', async () => {
  const { store } = await openWatched()
  const garbage = random.bytes(20_000)
  await store.put('garbage', garbage)
  const upload = await new HalfDone(store, 'photo').arrived()
  await store.put('photo', small)
  await store.delete('garbage')
  const { volumes } = await store.compact({ garbageRatioMin: 0.01 })
  expect(volumes.some(({ volumeId }) => volumeId === 1)).toBe(false)
  const { location } = await upload.finish()
  expect(location.volumeId).toBe(1)
  await expectBlob(store, 'photo', upload.data)
  const again = await store.compact({ garbageRatioMin: 0.01 })
  expect(again.volumes).toContainEqual(expect.objectContaining({ volumeId: 1, outcome: 'removed' }))
  await expectBlob(store, 'photo', upload.data)
})

test('a compaction that had to wait for an upload does not wait for the next one', async () => {
  const { store } = await openWatched()
  await store.put('garbage', random.bytes(20_000))
  const first = await new HalfDone(store, 'first').arrived()
  await store.delete('garbage')
  await store.compact({ garbageRatioMin: 0.01 })
  expect((await first.finish()).location.volumeId).toBe(1)
  const second = await new HalfDone(store, 'second').arrived()
  const { volumes } = await store.compact({ garbageRatioMin: 0.01 })
  expect(volumes).toContainEqual(expect.objectContaining({ volumeId: 1, outcome: 'removed' }))
  await second.finish()
  for (const { data, name } of [first, second]) await expectBlob(store, name, data)
})

test('a volume that fails during an upload is compacted, however long the upload pauses', async () => {
  const disk = new FaultyDisk()
  const { store, path } = await openWatched({ files: disk, durability: 'os', flushIntervalMs: 60_000 })
  for (const name of ['before', 'small']) await store.put(name, random.bytes(name === 'small' ? 100 : 20_000))
  const upload = await new HalfDone(store, 'photo').arrived()
  for (const name of ['before', 'small']) await store.delete(name)
  // Before a volume is removed, all others are synced.
  disk.fails = (operation, file) => operation === 'dataSync' && file.endsWith('01.volume')
  expect(await thrownBy(store.compact())).toMatchObject({ code: 'SYNC_FAILED' })
  expect(readdirSync(join(path, 'volumes'))).toContain('00000001.sealed')
  disk.fails = () => false
  await store.compact({ garbageRatioMin: 0.01 })
  expect(readdirSync(join(path, 'volumes'))).not.toContain('00000001.volume')
  expect(await thrownBy(upload.finish())).toMatchObject({ code: 'SYNC_FAILED' })
  expect((await store.put('photo', upload.data)).location.volumeId).toBeGreaterThan(1)
})

test('closing the store aborts uploads in flight', async () => {
  const { store, path } = await openWatched()
  await store.put('photo', small)
  const uploads = [await new HalfDone(store, 'photo').arrived(), await new HalfDone(store, 'other').arrived()]
  await store.close()
  const { volumes, clean } = await checkDirectory(path)
  expect([clean, ...volumes.map(({ tornBytes }) => tornBytes)]).toEqual([true, 0, 0, 0])
  for (const upload of uploads)
    expect(await thrownBy(upload.finish())).toMatchObject({ code: 'STORE_CLOSED' })
  await expectBlob(await openStore({ path }), 'photo', small)
})

test('after a start, the volumes that were being filled stay in use', async () => {
  const { store, path } = await openWatched()
  const uploads = [await new HalfDone(store, 'one').arrived(), await new HalfDone(store, 'two').arrived()]
  for (const upload of uploads) await upload.finish()
  await store.close()
  const { store: again } = await openWatched({ path })
  const more = [await new HalfDone(again, 'three').arrived(), await new HalfDone(again, 'four').arrived()]
  const places = await Promise.all(more.map((upload) => upload.finish()))
  expect(places.map(({ location }) => location.volumeId).sort()).toEqual([1, 2])
})

test.each([
  ['a full disk cuts it off', 'ENOSPC', 'DISK_FULL', false],
  ['a failed write seals the volume', 'write', 'WRITE_FAILED', true],
  ['a failed sync seals the volume', 'dataSync', 'SYNC_FAILED', true],
])('when a large body is written, %s', async (_, fault, code, isSealed) => {
  const disk = new FaultyDisk()
  const { store, path, sizeOf } = await openWatched({ files: disk })
  const data = random.bytes(20_000)
  await store.put('before', data)
  const before = sizeOf(1)
  if (fault === 'ENOSPC') disk.spaceLeftBytes = 10_000
  else disk.fails = (operation, file) => operation === fault && file.endsWith('01.volume')
  expect(await thrownBy(store.put('photo', random.bytes(30_000)))).toMatchObject({ code })
  expect(await store.openBlob('photo')).toBeUndefined()
  disk.fails = () => false
  disk.spaceLeftBytes = Number.POSITIVE_INFINITY
  expect(readdirSync(join(path, 'volumes')).includes('00000001.sealed')).toBe(isSealed)
  if (!isSealed) expect(sizeOf(1)).toBe(before)
  const { location } = await store.put('photo', data)
  expect(location.volumeId).toBe(isSealed ? 2 : 1)
  await store.close()
  const again = await openStore({ path })
  for (const name of ['before', 'photo']) await expectBlob(again, name, data)
})

test.each(['with its index log', 'without'])(
  'a copy of the directory from the middle of an upload has nothing of it (%s)',
  async (index) => {
    const flushIntervalMs = index === 'without' ? 60_000 : 10
    const { store, path, sizeOf } = await openWatched({ flushIntervalMs })
    const before = random.bytes(20_000)
    await store.put('before', before)
    const sizeBytes = sizeOf(1)
    // Every needle of the volume, as the bytes of a photo.
    const data = Buffer.concat([...Array.from({ length: 30 }, () => readFileSync(volumePath(path))), small])
    const upload = await new HalfDone(store, 'photo', { data }).arrived()
    if (index === 'with its index log')
      await until(
        () => readFileSync(join(path, 'volumes/00000001.index')).includes('before'),
        'the log is written',
      )
    const copy = copyStore(path)
    const { clean, volumes } = await checkDirectory(copy)
    expect([clean, volumes[0]?.needles, volumes[0]?.damage]).toEqual([true, 1, []])
    expect(volumes[0]?.tornBytes).toBeGreaterThan(500_000)
    const disk = new WatchedDisk()
    const copied = await openStore({ path: copy, files: disk })
    // It does not search the photo for needles.
    expect(disk.reads.filter((read) => read.path === volumePath(copy)).length).toBeLessThan(10)
    expect(copied.recovery[0]).toMatchObject({ damagedRegions: 0 })
    expect(statSync(volumePath(copy)).size).toBe(sizeBytes)
    await expectBlob(copied, 'before', before)
    expect(await copied.openBlob('photo')).toBeUndefined()
    await upload.finish()
    await expectBlob(store, 'photo', data)
  },
)
