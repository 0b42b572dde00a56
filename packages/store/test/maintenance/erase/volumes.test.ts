// Volumes in which nothing can be overwritten, and damage in those where it can.
import { closeSync, existsSync, openSync, readFileSync, rmSync, statSync, writeSync } from 'node:fs'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { checkDirectory } from '../../../src/maintenance/check/check-directory.js'
import { filesWith } from '../../helpers/old-bytes.js'
import { openStore } from '../../helpers/open-store.js'
import { skipDirectoryLocks } from '../../helpers/skip-directory-locks.js'
import { storeOfFormat1 } from '../../helpers/store-of-format-1.js'
import { FaultyDisk } from '../../helpers/faulty-disk.js'
import { indexPath, needlesOf, patch, sealPath, volumePath } from '../../helpers/volume-on-disk.js'

skipDirectoryLocks()

const soon = { eraseAfterMs: 200, flushIntervalMs: 10 }
const secret = Buffer.alloc(3_000, 'SECRET ')
const harmless = Buffer.alloc(3_000, 'harmless')
const isGone = (path: string) => filesWith(path, ['SECRET']).length === 0

test('a volume of format 1 with a deleted photo is moved and removed', async () => {
  const { path, contents } = storeOfFormat1()
  const store = await openStore({ path, ...soon })
  await store.delete('pets/dog.jpg')
  await until(() => filesWith(path, ['a dog that stays']).length === 0, 'the dog is gone')
  contents.set('pets/dog.jpg', undefined)
  for (const [name, data] of contents) {
    const found = await store.get(name)
    expect(data === undefined ? found === undefined : found?.data.equals(data), name).toBe(true)
  }
})

test.each(['dataSync', 'write'] as const)(
  'when a %s fails during erasure, no acknowledged photo is lost, and the old bytes are removed with their volume',
  async (failing) => {
    const path = temporaryDirectory()
    const disk = new FaultyDisk()
    const store = await openStore({ path, files: disk, ...soon })
    await store.put('a', secret)
    await store.put('b', harmless)
    let failures = 0
    await store.delete('a')
    disk.fails = (operation, file) => operation === failing && file === volumePath(path) && failures++ === 0
    await until(() => failures > 0, `a ${failing} failed`)
    await store.put('c', harmless)
    await until(() => isGone(path), 'the old bytes are gone')
    for (const name of ['b', 'c']) expect((await store.get(name))?.data).toEqual(harmless)
    expect(existsSync(volumePath(path))).toBe(false)
    await store.close()
    const again = await openStore({ path })
    for (const name of ['b', 'c']) expect((await again.get(name))?.data).toEqual(harmless)
    expect((await again.openBlob('a'))?.deleted).toBe(true)
  },
)

test('bytes after the seal of a volume are removed with the volume', async () => {
  const path = temporaryDirectory()
  const disk = new FaultyDisk()
  const store = await openStore({ path, files: disk, ...soon })
  await store.put('b', harmless)
  disk.fails = (operation, file) => operation === 'dataSync' && file === volumePath(path)
  await expect(store.put('a', secret)).rejects.toThrow()
  disk.fails = () => false
  expect(existsSync(sealPath(path))).toBe(true)
  await until(() => isGone(path), 'the refused upload is gone')
  expect((await store.get('b'))?.data).toEqual(harmless)
})

/** A volume with a damaged needle that is not in the index log. */
async function withDamage(at: 'magic' | 'data'): Promise<string> {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  await store.put('a', secret)
  await store.put('b', harmless)
  await store.close()
  const [needle] = await needlesOf(path)
  patch(volumePath(path), (needle?.offsetBytes ?? 0) + (at === 'magic' ? 0 : 500), Buffer.from('X'))
  rmSync(indexPath(path))
  return path
}

test('a damaged region of a volume is overwritten, too', async () => {
  const path = await withDamage('magic')
  const store = await openStore({ path, ...soon })
  expect(store.recovery[0]?.damagedRegions).toBe(1)
  await until(() => isGone(path), 'the damaged part is gone')
  await until(async () => (await store.stats()).volumes[0]?.damagedRegions === 0, 'it is no damage any more')
  expect((await store.get('b'))?.data).toEqual(harmless)
})

test('a damaged region with the only header of a photo stays until the photo is deleted', async () => {
  const path = await withDamage('data')
  const warnings: string[] = []
  const log = { info() {}, error() {}, warn: (_: object, message: string) => warnings.push(message) }
  const store = await openStore({ path, ...soon, log })
  const isWarned = () => warnings.includes('damaged data is not erased, because it may belong to a live blob')
  await until(isWarned, 'it is left alone')
  expect(isGone(path)).toBe(false)
  await store.put('a', harmless)
  await until(() => isGone(path), 'it is gone')
})

test('a needle that was half erased at a power cut is garbage, and is finished after the next start', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path, ...soon })
  await store.put('a', secret)
  await store.put('b', harmless)
  await store.delete('a')
  const before = readFileSync(volumePath(path))
  await until(() => isGone(path), 'it is gone')
  await store.close()
  const { offsetBytes } = (await needlesOf(path))[0] ?? { offsetBytes: 0 }
  // Only the first 8 bytes have reached the disk.
  const after = readFileSync(volumePath(path)).subarray(offsetBytes, offsetBytes + 8)
  const file = openSync(volumePath(path), 'r+')
  writeSync(file, before, 0, before.length, 0)
  writeSync(file, after, 0, after.length, offsetBytes)
  closeSync(file)
  expect(statSync(volumePath(path)).size).toBe(before.length)
  rmSync(indexPath(path))
  expect(isGone(path)).toBe(false)
  const [report] = (await checkDirectory(path)).volumes
  expect(report).toMatchObject({ damage: [], erasedNeedles: 1 })
  const again = await openStore({ path, ...soon })
  expect(again.recovery[0]?.damagedRegions).toBe(0)
  expect((await again.openBlob('a'))?.deleted).toBe(true)
  await until(() => isGone(path), 'it is gone again')
  expect(await checkDirectory(path)).toMatchObject({ clean: true })
})
