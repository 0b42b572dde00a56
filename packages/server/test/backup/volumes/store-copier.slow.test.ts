// What happens to a store between the snapshot of a backup and the copy.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { mkdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { expect, onTestFinished, test } from 'vitest'
import { type VolumeBackup, SegmentFiles } from '../../../src/backup/volumes/segment-files.js'
import { directoryFiles } from '../../../src/backup/volumes/directory-files.js'
import { restoreStore } from '../../../src/backup/volumes/restore-store.js'
import { snapshotVolumes } from '../../../src/backup/volumes/snapshot-volumes.js'
import { StoreCopier } from '../../../src/backup/volumes/store-copier.js'
import { type DiskFile, type DiskFiles, nodeDiskFiles } from '../../../../store/src/engine/disk/disk-files.js'
import type { StoreOptions } from '../../../../store/src/index.js'
import { volumeFileName } from '../../../../store/src/engine/volume/volume-file.js'
import { openStore } from '../../../../store/test/helpers/open-store.js'

const { signal } = new AbortController()
const photo = (text: string) => Buffer.alloc(20_000, text)

async function setUp(options: Partial<StoreOptions> = {}, targetFiles?: DiskFiles) {
  const path = temporaryDirectory()
  const store = await openStore({ path, ...options })
  const segments = new SegmentFiles(directoryFiles(temporaryDirectory(), targetFiles), { signal })
  const copier = (previous: VolumeBackup[] = [], files?: DiskFiles) =>
    new StoreCopier({
      directory: path,
      segments,
      previous,
      verify: false,
      onBytes() {},
      async onNeedles() {},
      files,
    })
  const snapshot = async () => (await snapshotVolumes([path]))[0]!
  async function restored({ volumes }: StoreCopier): Promise<Record<string, string>> {
    const directory = temporaryDirectory()
    await segments.sync()
    await restoreStore(directory, { segments, volumes, signal, onBytes() {}, onBrokenSegment: expect.fail })
    const found: Record<string, string> = {}
    for await (const { info, data } of (await openStore({ path: directory })).scan({ withData: true }))
      found[info.name] = String(data?.subarray(0, 3))
    return found
  }
  return { store, copier, snapshot, restored, volume: join(path, 'volumes', volumeFileName(1)) }
}

function withReads(wrap: (file: DiskFile, path: string) => DiskFile['read']): DiskFiles {
  const open: DiskFiles['open'] = async (path, flags) => {
    const file = await nodeDiskFiles.open(path, flags)
    const read = wrap(file, path)
    return new Proxy(file, {
      get: (_, key: keyof DiskFile) => (key === 'read' ? read : file[key]?.bind(file)),
    })
  }
  return { ...nodeDiskFiles, open }
}

test.each([
  ['erasure', { eraseAfterMs: 200 }],
  ['compaction', {}],
])('if %s destroys a photo after the snapshot, the next pass makes up for it', async (how, options) => {
  const { store, copier, snapshot, restored, volume } = await setUp(options)
  await store.put('cat', photo('old'))
  await store.put('dog', photo('dog'))
  const first = await snapshot()
  await store.put('cat', photo('new'))
  if (how === 'compaction') await store.compact({ garbageRatioMin: 0 })
  else await until(() => !readFileSync(volume).includes('oldold'), 'erasure')
  const copy = copier()
  expect(await copy.copy(first)).toBe(false)
  expect(await copy.copy(await snapshot())).toBe(true)
  expect([await restored(copy), copy.problems]).toEqual([{ cat: 'new', dog: 'dog' }, []])
})

test('a needle that is half erased while it is read is not copied, and is no damage', async () => {
  const { store, copier, snapshot, restored, volume } = await setUp({ eraseAfterMs: 200 })
  await store.put('cat', photo('old'))
  const sizeBytes = statSync(volume).size - 64
  const files = withReads((file) => async (buffer, position) => {
    const readBytes = await file.read(buffer, position)
    if (buffer.length !== sizeBytes || !buffer.includes('oldold')) return readBytes
    await store.put('cat', photo('new'))
    await until(() => !readFileSync(volume).includes('oldold'), 'erasure')
    buffer.fill(0, 1_000)
    return readBytes
  })
  const copy = copier([], files)
  expect([await copy.copy(await snapshot()), await copy.copy(await snapshot())]).toEqual([false, true])
  expect([await restored(copy), copy.problems]).toEqual([{ cat: 'new' }, []])
})

test('a large photo that changes between its hash and its copy is copied again', async () => {
  const { store, copier, snapshot, restored } = await setUp()
  await store.put('cat', Buffer.alloc(17 * 2 ** 20, 'cat'))
  let reads = 0
  const files = withReads((file) => async (buffer, position) => {
    const readBytes = await file.read(buffer, position)
    // The hash and the copy read whole mebibytes.
    if (buffer.length === 2 ** 20 && position === 64 && ++reads === 2) buffer.fill(0, 1_000)
    return readBytes
  })
  const copy = copier([], files)
  await copy.copy(await snapshot())
  expect([await restored(copy), copy.problems, reads]).toEqual([
    { cat: expect.any(String) as unknown },
    [],
    4,
  ])
})

test('a snapshot that ends inside a needle is no damage, and the next run copies that needle', async () => {
  const { store, copier, snapshot, restored } = await setUp()
  await store.put('cat', photo('cat'))
  await store.put('dog', photo('dog'))
  await store.close()
  const whole = await snapshot()
  const first = copier()
  await first.copy(
    whole.map((volume) => ({ ...volume, sizeBytes: volume.sizeBytes! - 800, stamp: undefined })),
  )
  expect([await restored(first), first.problems]).toEqual([{ cat: 'cat' }, []])
  const second = copier(first.volumes)
  await second.copy(whole)
  expect([await restored(second), second.problems]).toEqual([{ cat: 'cat', dog: 'dog' }, []])
})

test.each([
  ['is truncated', (volume: string) => truncateSync(volume, 30_000)],
  [
    'has no readable superblock',
    (volume: string) => [truncateSync(volume, 10), rmSync(volume.replace('.volume', '.index'))],
  ],
  ['is missing', (volume: string) => rmSync(volume)],
])('a volume that %s keeps its backup', async (text, harm) => {
  const { store, copier, snapshot, restored, volume } = await setUp()
  await store.put('cat', photo('cat'))
  await store.put('dog', photo('dog'))
  await store.close()
  const first = copier()
  await first.copy(await snapshot())
  harm(volume)
  const second = copier(first.volumes)
  await second.copy(await snapshot())
  expect(second.problems).toContainEqual({
    kind: 'covered',
    path: volume,
    text: expect.stringContaining(text) as unknown,
  })
  expect(await restored(second)).toEqual({ cat: 'cat', dog: 'dog' })
})

test('damage does not hide the new photos of a volume that was shortened and has grown again', async () => {
  const { store, copier, snapshot, restored, volume } = await setUp()
  await store.put('cat', photo('cat'))
  const { size } = statSync(volume)
  await store.put('dog', photo('dog'))
  await store.close()
  const first = copier()
  await first.copy(await snapshot())
  await restored(first)
  truncateSync(volume, size)
  rmSync(volume.replace('.volume', '.index'))
  const reopened = await openStore({ path: join(volume, '../..') })
  await reopened.put('fox', photo('fox'))
  await reopened.close()
  writeFileSync(volume, readFileSync(volume).fill(0, 64, 100))
  const second = copier(first.volumes)
  await second.copy(await snapshot())
  expect(await restored(second)).toEqual({ fox: 'fox' })
  expect(second.problems.map(({ kind }) => kind)).toEqual(['reverted', 'damaged'])
  expect(second.volumes).toMatchObject([{ lost: [{ name: 'cat', kind: 'lost' }] }])
})

test('an unreadable sector loses only its own photo', async () => {
  const { store, copier, snapshot, restored } = await setUp()
  await store.put('cat', photo('cat'))
  await store.put('dog', photo('dog'))
  const files = withReads((file, path) => async (buffer, position) => {
    if (path.endsWith('.volume') && position <= 9_000 && position + buffer.length > 9_000)
      throw Object.assign(new Error('i/o error'), { code: 'EIO' })
    return file.read(buffer, position)
  })
  const copy = copier([], files)
  await copy.copy(await snapshot())
  expect([await restored(copy), copy.problems.map(({ kind }) => kind)]).toEqual([{ dog: 'dog' }, ['damaged']])
})

test('a target that returns other bytes than it was given fails the copy', async () => {
  const flipping = withReads((file) => async (buffer, position) => {
    const readBytes = await file.read(buffer, position)
    buffer[0]! ^= 1
    return readBytes
  })
  const { store, copier, snapshot, restored } = await setUp({}, flipping)
  await store.put('cat', photo('cat'))
  const copy = copier()
  await copy.copy(await snapshot())
  await expect(restored(copy)).rejects.toMatchObject({ code: 'WRITE_FAILED' })
})

test('a snapshot never has a write without the one that came before it in another volume', async () => {
  const path = temporaryDirectory()
  mkdirSync(join(path, 'volumes'))
  const paths = Array.from({ length: 300 }, (_, at) => join(path, 'volumes', volumeFileName(at + 1)))
  for (const each of paths) writeFileSync(each, '')
  const script = `const pause = new Int32Array(new SharedArrayBuffer(4))
    for (;;) for (const path of require('node:worker_threads').workerData) {
      require('node:fs').appendFileSync(path, 'x')
      Atomics.wait(pause, 0, 0, 0.1)
    }`
  const writer = new Worker(script, { eval: true, workerData: [paths[0], paths.at(-1)] })
  onTestFinished(async () => void (await writer.terminate()))
  await until(() => statSync(paths[0]!).size > 0, 'the first write')
  for (let round = 0; round < 20; round++) {
    const volumes = (await snapshotVolumes([path]))[0]!
    expect(volumes[0]!.sizeBytes! - volumes.at(-1)!.sizeBytes!).toBeOneOf([0, 1])
  }
})
