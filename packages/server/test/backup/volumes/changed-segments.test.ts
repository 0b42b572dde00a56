// A backup compares only the segments that the store has logged as erased, and must still end up with the bytes of the volume.
import { silentLog } from '@backpack/system'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { appendFileSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { type DiskFiles, nodeDiskFiles } from '../../../../store/src/engine/disk/disk-files.js'
import { erasureLogName, logErasure } from '../../../../store/src/engine/volume/erasure-log.js'
import { openStore } from '../../../../store/test/helpers/open-store.js'
import { directoryFiles } from '../../../src/backup/volumes/directory-files.js'
import { SegmentFiles, type VolumeBackup } from '../../../src/backup/volumes/segment-files.js'
import { snapshotVolumes } from '../../../src/backup/volumes/snapshot-volumes.js'
import { StoreCopier } from '../../../src/backup/volumes/store-copier.js'

const names = ['ant', 'bee', 'cat', 'dog', 'elk']
const photo = (name: string) => Buffer.alloc(3_000, name)

/** Each photo was copied by a run of its own, so it has its own segment. */
async function setUp() {
  const path = temporaryDirectory()
  const folder = join(path, 'volumes')
  const volume = join(folder, '00000001.volume')
  const segments = new SegmentFiles(directoryFiles(temporaryDirectory()), {
    signal: new AbortController().signal,
  })
  const hash = vi.spyOn(segments, 'hash')
  let previous: VolumeBackup[] = []

  /** Returns how many segments it has compared, and whether the backup then equals the volume. */
  async function backUp({ verify = false, afterSnapshot = async () => {} } = {}) {
    hash.mockClear()
    const copier = new StoreCopier({
      directory: path,
      segments,
      previous,
      verify,
      onBytes() {},
      async onNeedles() {},
    })
    const [snapshot = []] = await snapshotVolumes([path])
    await afterSnapshot()
    await copier.copy(snapshot)
    await segments.sync()
    previous = copier.volumes
    const saved = Buffer.concat(
      previous[0]!.segments.map(({ sha256 }) => readFileSync(segments.nameOf(sha256))),
    )
    return { compared: hash.mock.calls.length, isEqual: saved.equals(readFileSync(volume).subarray(64)) }
  }

  async function put(name: string) {
    await using store = await openStore({ path })
    await store.put(name, photo(name))
  }

  async function erase(name: string, files = nodeDiskFiles) {
    const info = vi.fn()
    await using store = await openStore({ path, files, eraseAfterMs: 100, log: { ...silentLog, info } })
    await store.delete(name)
    // A store that closes before the end of the erasure repeats it after its next start.
    await until(() => info.mock.calls.flat().includes('deleted blobs erased'), 'erasure')
    expect(readFileSync(volume).includes(name.repeat(3))).toBe(false)
  }

  for (const name of names) {
    await put(name)
    await backUp()
  }
  return { backUp, put, erase, folder, volume, log: join(folder, erasureLogName) }
}

/** `onWrite` may delay or fail a write. */
function withWrites(onWrite: (path: string, bytes: Buffer) => Promise<unknown> | false): DiskFiles {
  const open: DiskFiles['open'] = async (path, flags) => {
    const file = await nodeDiskFiles.open(path, flags)
    const write = file.write.bind(file)
    file.write = async (buffers, position) => {
      await onWrite(path, Buffer.concat(buffers))
      return write(buffers, position)
    }
    return file
  }
  return { ...nodeDiskFiles, open }
}

const diskFull = () => Promise.reject(Object.assign(new Error('no space left on device'), { code: 'ENOSPC' }))

test('a run compares the erased segments and the last one, and all with `verify`', async () => {
  const { backUp, put, erase } = await setUp()
  await erase('bee')
  expect(await backUp()).toEqual({ compared: 2, isEqual: true })
  await put('fox')
  expect(await backUp()).toEqual({ compared: 1, isEqual: true })
  await put('gnu')
  expect(await backUp({ verify: true })).toEqual({ compared: 7, isEqual: true })
})

test('an erasure that was logged but not yet written during a run is in the next run', async () => {
  const { backUp, erase, volume } = await setUp()
  await erase(
    'bee',
    withWrites((path, bytes) => path === volume && bytes.length > 3_000 && backUp()),
  )
  expect(await backUp()).toEqual({ compared: 2, isEqual: true })
})

test('an erasure right after the snapshot of an unchanged volume is in the next run', async () => {
  const { backUp, erase, volume } = await setUp()
  utimesSync(volume, 1, 1)
  await backUp()
  await backUp({ afterSnapshot: () => erase('bee') })
  expect(await backUp()).toEqual({ compared: 2, isEqual: true })
})

test('an erasure is in the next run if the store has stopped before its mark', async () => {
  const { backUp, erase } = await setUp()
  await erase(
    'bee',
    withWrites((_, bytes) => bytes.includes('mark ') && diskFull()),
  )
  expect(await backUp()).toEqual({ compared: 2, isEqual: true })
})

test('erasure goes on if its log cannot be written, and the next run compares everything', async () => {
  const { backUp, erase, log } = await setUp()
  await erase(
    'bee',
    withWrites((path) => path === log && diskFull()),
  )
  expect(await backUp()).toEqual({ compared: 5, isEqual: true })
})

test.each([
  ['was removed', (log: string) => rmSync(log)],
  ['is damaged', (log: string) => writeFileSync(log, readFileSync(log, 'utf8').replace('\n1 ', '\n2 '))],
  [
    'has a later format',
    (log: string) => writeFileSync(log, readFileSync(log, 'utf8').replace('s 1', 's 2')),
  ],
])('if the log %s, one run compares everything', async (_, harm) => {
  const { backUp, erase, log } = await setUp()
  await erase('bee')
  harm(log)
  await erase('cat')
  expect(await backUp()).toEqual({ compared: 5, isEqual: true })
  await erase('ant')
  expect(await backUp()).toEqual({ compared: 2, isEqual: true })
})

test('a long log loses its oldest marks, which an unchanged volume no longer needs', async () => {
  const { backUp, erase, folder, volume, log } = await setUp()
  const eraseElsewhere = () =>
    logErasure(
      { files: nodeDiskFiles, directory: folder, log: silentLog },
      { volumeId: 2, ranges: [] },
      async () => {},
    )
  utimesSync(volume, 1, 1)
  await backUp()
  appendFileSync(log, '\n'.repeat(2 ** 24))
  await eraseElsewhere()
  expect(readFileSync(log).length).toBeLessThan(9e6)
  expect(await backUp()).toEqual({ compared: 0, isEqual: true })
  await erase('bee')
  expect(await backUp()).toEqual({ compared: 2, isEqual: true })
})

test('a volume that was reverted in place and has grown again is compared whole', async () => {
  const { backUp, put, folder } = await setUp()
  const earlier = readdirSync(folder).map(
    (name) => [join(folder, name), readFileSync(join(folder, name))] as const,
  )
  for (const name of ['fox', 'gnu']) {
    await put(name)
    await backUp()
  }
  for (const [path, bytes] of earlier) writeFileSync(path, bytes)
  for (const name of ['hen', 'jay', 'owl']) await put(name)
  expect((await backUp()).isEqual).toBe(true)
})
