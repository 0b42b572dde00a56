// A replica sends its copy of a damaged blob. The copy has the same version, and it must also win after a restart.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import type { Store } from '../../../src/index.js'
import { openStore } from '../../helpers/open-store.js'
import { skipDirectoryLocks } from '../../helpers/skip-directory-locks.js'
import { flipBit, needlesOf, patch, volumePath } from '../../helpers/volume-on-disk.js'

skipDirectoryLocks()

const mebibyte = 1024 * 1024
const precious = Buffer.from('precious')
/** Blobs of this size have a writer of their own. */
const film = Buffer.alloc(2 * mebibyte, 'film')

async function liveCount(store: Store): Promise<number> {
  let count = 0
  for await (const { live } of store.digest({ beforeMs: Date.now() + 1_000 })) count += live.count
  return count
}

/** Changes one bit of the data of a needle, or changes it back. */
async function flipData(path: string, { volumeId = 1, at = 0 } = {}): Promise<void> {
  const needle = (await needlesOf(path, volumeId))[at]
  if (needle === undefined) throw new Error('There is no such needle')
  flipBit(volumePath(path, volumeId), needle.offsetBytes + needle.lengthBytes - 8, 3)
}

test('a repaired blob stays repaired after restarts', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  await store.put('film', film)
  const { version, location } = await store.put('a', precious)
  expect(location.volumeId).toBe(2)
  await store.close()
  await flipData(path, { volumeId: 2 })
  const damaged = await openStore({ path })
  await expect(damaged.get('a')).rejects.toMatchObject({ code: 'BLOB_DAMAGED' })
  expect((await damaged.put('a', precious, { version })).created).toBe(true)
  await damaged.close()
  for (const opening of ['first', 'second']) {
    const healed = await openStore({ path })
    expect((await healed.get('a'))?.data.toString(), opening).toBe('precious')
    await healed.close()
  }
})

test('of two equal needles the intact one wins, even if it comes first', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  const { version, location } = await store.put('a', precious)
  await flipData(path)
  const again = await store.put('a', precious, { version })
  expect(again.created).toBe(true)
  await store.close()
  // Now the first needle is intact again, and the second one is damaged.
  flipBit(volumePath(path), location.offsetBytes + location.lengthBytes - 8, 3)
  flipBit(volumePath(path), again.location.offsetBytes + again.location.lengthBytes - 8, 3)
  writeFileSync(join(path, 'damaged.json'), `{"damaged":["1:${again.location.offsetBytes}"]}`)
  const reopened = await openStore({ path })
  expect((await reopened.get('a'))?.data.toString()).toBe('precious')
})

test('a digest excludes known damage after a restart, until the bytes are intact again', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  const { version } = await store.put('a', precious)
  await store.close()
  await flipData(path)
  const damaged = await openStore({ path })
  expect(await liveCount(damaged)).toBe(1)
  await expect(damaged.get('a')).rejects.toMatchObject({ code: 'BLOB_DAMAGED' })
  await damaged.close()
  const reopened = await openStore({ path })
  expect(await liveCount(reopened)).toBe(0)
  const sound = readFileSync(volumePath(path))
  sound[sound.length - 8] = (sound[sound.length - 8] as number) ^ 8
  patch(volumePath(path), 0, sound)
  expect((await reopened.put('a', precious, { version })).created).toBe(false)
  expect(await liveCount(reopened)).toBe(1)
})

test('after a restart each writer continues with its last volume, and all others stay unchanged', async () => {
  const path = temporaryDirectory()
  const options = { path, volumeBytesMax: 5 * mebibyte }
  const first = await openStore(options)
  await first.put('small', precious)
  for (const name of ['film 1', 'film 2', 'film 3']) await first.put(name, film)
  await first.close()
  const closed = readFileSync(volumePath(path, 2))
  for (const volumeId of [3, 4, 4]) {
    const store = await openStore(options)
    expect((await store.put(`film for ${volumeId}`, film)).location.volumeId).toBe(volumeId)
    expect((await store.put('small', precious)).location.volumeId).toBe(1)
    await store.close()
  }
  expect(readFileSync(volumePath(path, 2)).equals(closed)).toBe(true)
})

test('a store whose volumes name no writer continues with the last one only', async () => {
  const path = temporaryDirectory()
  const first = await openStore({ path })
  await first.put('small', precious)
  await first.put('film', film)
  await first.close()
  // Now the index logs stand in for the superblocks. They name no writer, like the volumes of 1.0.0.
  for (const volumeId of [1, 2]) patch(volumePath(path, volumeId), 0, Buffer.alloc(1))
  const store = await openStore({ path })
  expect((await store.put('film 2', film)).location.volumeId).toBe(3)
  expect((await store.put('small 2', precious)).location.volumeId).toBe(2)
})

test('a store opens although its list of damaged needles cannot be read', async () => {
  const path = temporaryDirectory()
  const first = await openStore({ path })
  await first.put('a', precious)
  await first.close()
  writeFileSync(join(path, 'damaged.json'), '{"damaged":')
  const store = await openStore({ path })
  expect((await store.get('a'))?.data.toString()).toBe('precious')
})

test('after an unreadable list of damaged needles, the scrub finds the damage at once', async () => {
  const path = temporaryDirectory()
  const first = await openStore({ path })
  for (const name of ['a', 'b', 'c']) await first.put(name, film)
  await first.close()
  await flipData(path, { at: 2 })
  writeFileSync(join(path, 'damaged.json'), '{"damaged":')
  await openStore({ path, maintenance: true, scrubDays: 30 })
  await expect.poll(() => readFileSync(join(path, 'damaged.json'), 'utf8')).toMatch(/"1:\d+"/)
})
