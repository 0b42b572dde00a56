// The tombstone of a deleted photo is dropped when nothing can need it any more, and not before.
// @module-tag redis
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import type { Store, StoreOptions } from '../../../src/index.js'
import { NameHash } from '../../../src/engine/key-map/name-hash.js'
import { TableKeyMap } from '../../../src/engine/key-map/table-key-map.js'
import { openStore } from '../../helpers/open-store.js'
import { patientRedis, startRedis } from '../../helpers/redis-server.js'
import { skipDirectoryLocks } from '../../helpers/skip-directory-locks.js'

skipDirectoryLocks()

const all = { garbageRatioMin: 0.01 }
const bodyOf = (text: string) => Buffer.alloc(5_000, `${text} `)

async function isKnown(store: Store, name: string): Promise<boolean> {
  return (await store.openBlob(name)) !== undefined
}

/** Volume 1 has the photos, volume 2 the tombstones of the first half. Compaction moves them. */
async function halfDeleted(options: Partial<StoreOptions>): Promise<Store> {
  const store = await openStore({ volumeBytesMax: 60_000, ...options })
  for (let number = 1; number <= 20; number++) await store.put(`${number}`, bodyOf(`${number}`))
  for (let number = 1; number <= 10; number++) await store.delete(`${number}`)
  return store
}

async function expectHalf(store: Store, { known }: { known: boolean }): Promise<void> {
  for (let number = 1; number <= 20; number++) {
    const name = `${number}`
    if (number <= 10) expect(await isKnown(store, name), name).toBe(known)
    else expect((await store.get(name))?.data.equals(bodyOf(name)), name).toBe(true)
  }
}

test.each(['table', 'redis'])('with standalone tombstones are dropped, key map %s', async (kind) => {
  const path = temporaryDirectory()
  const redis = kind === 'redis' ? await startRedis() : undefined
  const keyMap: StoreOptions['keyMap'] =
    redis === undefined ? undefined : { kind: 'redis', redis: { port: redis.port, ...patientRedis } }
  const store = await halfDeleted({ path, standalone: true, keyMap })
  // The first one removes the photos, the second one their tombstones.
  await store.compact(all)
  await expectHalf(store, { known: true })
  await store.put('21', bodyOf('21'))
  await store.compact({ garbageRatioMin: 0.000_1 })
  await expectHalf(store, { known: false })
  if (redis === undefined) expect((await store.stats()).keyMap).toMatchObject({ names: 11, tombstones: 0 })
  else expect(await redis.client.exists('1', '2', '9', '10')).toBe(0)
  // A name that was forgotten can be used again.
  await store.put('1', bodyOf('again'))
  expect((await store.get('1'))?.data.equals(bodyOf('again'))).toBe(true)
  await store.close()
  const again = await openStore({ path, keyMap })
  expect((await again.get('1'))?.data.equals(bodyOf('again'))).toBe(true)
  for (let number = 2; number <= 10; number++) expect(await isKnown(again, `${number}`)).toBe(false)
})

test('without standalone tombstones stay until a replicator reports that all nodes know of the deletions', async () => {
  const store = await halfDeleted({})
  for (let round = 0; round < 3; round++) await store.compact({ garbageRatioMin: 0.000_1 })
  await expectHalf(store, { known: true })
})

test('tombstones stay while a volume has an older needle of the name', async () => {
  const path = temporaryDirectory()
  const options = { path, standalone: true, volumeBytesMax: 60_000 }
  const store = await openStore(options)
  for (let number = 1; number <= 30; number++) await store.put(`${number}`, bodyOf(`${number}`))
  await store.delete('1')
  // Volume 1 has too little garbage, volume 3 has the tombstone and much garbage.
  for (let number = 24; number <= 30; number++) await store.put(`${number}`, bodyOf(`${number}`))
  const { volumes } = await store.compact({ garbageRatioMin: 0.5 })
  expect(volumes.length).toBeGreaterThan(0)
  expect(volumes.map(({ volumeId }) => volumeId)).not.toContain(1)
  await store.close()
  const again = await openStore(options)
  expect((await again.openBlob('1'))?.deleted).toBe(true)
})

test('a table that forgets names still finds all others', () => {
  const table = new TableKeyMap(new NameHash(Buffer.from('8 bytes!')))
  const nameOf = (at: number) => Buffer.from(`photo ${at}`)
  const entryOf = (at: number) => ({
    volumeId: 1,
    offsetBytes: 64 + at * 8,
    lengthBytes: 80,
    tombstone: at % 3 === 0,
  })
  const names = 50_000
  for (let at = 0; at < names; at++)
    table.publish([{ name: nameOf(at), entry: entryOf(at), version: 1n, replaces: undefined }])
  for (let at = 0; at < names; at += 3) table.forget(nameOf(at), entryOf(at))
  // It is not at this place.
  table.forget(nameOf(1), entryOf(2))
  const wrong = Array.from({ length: names }, (_, at) => at).filter((at) => {
    const found = table.find(nameOf(at))
    return at % 3 === 0 ? found !== undefined : found?.offsetBytes !== entryOf(at).offsetBytes
  })
  expect(wrong).toEqual([])
  expect(table.stats()).toMatchObject({ names: names - Math.ceil(names / 3), tombstones: 0 })
})
