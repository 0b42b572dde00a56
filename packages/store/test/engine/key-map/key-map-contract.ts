// What every key map must do, seen through a store on a real directory: one body, run over the table and over Redis.
import { rmSync, truncateSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import type { IndexRecord } from '../../../src/engine/volume/index-format.js'
import type { Store, StoreOptions } from '../../../src/index.js'
import { openStore } from '../../helpers/open-store.js'
import { patientRedis, startRedis } from '../../helpers/redis-server.js'
import { flipBit, indexPath, needlesOf, volumePath } from '../../helpers/volume-on-disk.js'
import { expectListing, type Listing, put, remove } from './expected-listing.js'

const mebibyte = 1024 * 1024

export interface KeyMapUnderTest {
  readonly options: NonNullable<StoreOptions['keyMap']>
  /** Throws away what the map holds outside the directory, so that the next open rebuilds it. */
  lose(): Promise<void>
}

export function tableKeyMap(): Promise<KeyMapUnderTest> {
  return Promise.resolve({ options: { kind: 'table' }, lose: () => Promise.resolve() })
}

export async function redisKeyMap(): Promise<KeyMapUnderTest> {
  const redis = await startRedis()
  return {
    options: { kind: 'redis', redis: { port: redis.port, ...patientRedis } },
    lose: async () => {
      await redis.client.flushall()
    },
  }
}

/** An empty store on the key map, and ways to open it again. */
export async function storeOn(keyMap: KeyMapUnderTest, more: Partial<StoreOptions> = {}) {
  const path = temporaryDirectory()
  const open = () => openStore({ path, keyMap: keyMap.options, ...more })
  const reopen = async (store: Store, { lost = false } = {}) => {
    await store.close()
    if (lost) await keyMap.lose()
    return open()
  }
  return { path, open, reopen, store: await open(), listing: new Map() as Listing }
}

/** Registers the tests; `make` returns an unused map. */
export function testKeyMap(kind: string, make: () => Promise<KeyMapUnderTest>): void {
  const begin = async (more?: Partial<StoreOptions>) => storeOn(await make(), more)

  describe(`key map: ${kind}`, () => {
    test('a name is missing, stored, overwritten, deleted and stored again, and is found so after reopening', async () => {
      const { store, listing, reopen } = await begin()
      expect(await store.openBlob('a')).toBeUndefined()
      expect(await store.delete('a')).toMatchObject({ outcome: 'missing' })
      await put(store, listing, 'a', 'one')
      await put(store, listing, 'b', 'other')
      await expectListing(store, listing)
      await put(store, listing, 'a', 'two')
      await expectListing(store, listing)
      await remove(store, listing, 'a')
      expect(await store.delete('a')).toMatchObject({ outcome: 'gone' })
      await expectListing(store, listing)
      await put(store, listing, 'a', 'three')
      await remove(store, listing, 'b')
      await expectListing(store, listing)
      await expectListing(await reopen(store), listing)
      expect(await store.openBlob('c').catch((error: unknown) => error)).toMatchObject({
        code: 'STORE_CLOSED',
      })
    })

    test('any valid name is distinguished from any other, after a rebuild too', async () => {
      const { store, listing, reopen } = await begin()
      const names = [
        'x',
        'n'.repeat(1023),
        'n'.repeat(1024),
        '*',
        '?',
        '[a]',
        'a',
        'A',
        'files',
        'files_counter',
        '1:64:72',
      ]
      names.push(
        'é'.repeat(512),
        '\u{1f4f7}',
        'e\u0301',
        '\u00e9',
        'a b?c=d&e',
        '../..',
        '%00',
        'a/../b',
        '\\0backpack',
      )
      for (const name of names) await put(store, listing, name, `blob of ${name}`)
      await expectListing(store, listing)
      expect(await store.openBlob('n'.repeat(1022))).toBeUndefined()
      expect(await store.openBlob('backpack')).toBeUndefined()
      await expectListing(await reopen(store, { lost: true }), listing)
    })

    test('the newest needle of a name wins wherever it is, in an earlier volume too', async () => {
      const { store, reopen } = await begin()
      await store.put('first', Buffer.from('makes volume 1 the one for small blobs'))
      await store.put('a', Buffer.alloc(2 * mebibyte, 1))
      await store.put('a', Buffer.from('newer and small'))
      await store.put('b', Buffer.from('older and small'))
      await store.put('b', Buffer.alloc(2 * mebibyte, 2))
      const check = async (opened: Store) => {
        expect((await opened.get('a'))?.data.toString()).toBe('newer and small')
        expect((await opened.get('b'))?.data.length).toBe(2 * mebibyte)
        expect((await opened.head('a'))?.location.volumeId).toBeLessThan(
          (await opened.head('b'))?.location.volumeId ?? 0,
        )
        return opened
      }
      await check(await reopen(await check(await reopen(await check(store))), { lost: true }))
    })

    test('a copy with a lower version is rejected, one that repairs a damaged needle is found after a rebuild', async () => {
      const { store, path, reopen } = await begin()
      const { version } = await store.put('a', Buffer.from('precious'))
      await expect(store.put('a', Buffer.from('older'), { version: version - 1n })).rejects.toMatchObject({
        code: 'VERSION_CONFLICT',
      })
      await Promise.all(Array.from({ length: 600 }, (_, at) => store.put(`n${at}`, Buffer.from('between'))))
      const versions = { a: version, b: (await store.put('b', Buffer.from('precious'))).version }
      const needles = await needlesOf(path)
      for (const { offsetBytes, lengthBytes } of [needles[0], needles[601]] as IndexRecord[])
        flipBit(volumePath(path), offsetBytes + lengthBytes - 8, 3)
      const damaged = await reopen(store)
      for (const name of ['b', 'a'] as const) {
        await expect(damaged.get(name)).rejects.toMatchObject({ code: 'BLOB_DAMAGED' })
        const again = await damaged.put(name, Buffer.from('precious'), { version: versions[name] })
        expect(again.created).toBe(true)
      }
      const healed = await reopen(damaged, { lost: true })
      for (const name of ['a', 'b']) expect((await healed.get(name))?.data.toString()).toBe('precious')
    })

    test('a tail lost in a power cut is forgotten: older needles come back, newer names do not exist', async () => {
      const { store, path, listing, reopen, open } = await begin()
      for (let at = 0; at < 30; at++) await put(store, listing, `old/${at}`, `old ${at}`)
      const before: Listing = new Map(listing)
      for (let at = 10; at < 20; at++) await put(store, listing, `old/${at}`, `newer ${at}`)
      for (let at = 20; at < 25; at++) await remove(store, listing, `old/${at}`)
      for (let at = 0; at < 10; at++) await put(store, listing, `new/${at}`, `new ${at}`)
      await store.close()
      truncateSync(volumePath(path), (await needlesOf(path))[30]?.offsetBytes)
      // A log lists only what was synced.
      truncateSync(indexPath(path), 40)
      const cut = await open()
      await expectListing(cut, before)
      for (let at = 0; at < 10; at++) expect(await cut.openBlob(`new/${at}`)).toBeUndefined()
      for (let at = 0; at < 20; at++) await put(cut, before, `later/${at}`, `later ${at}`)
      for (let at = 0; at < 10; at++) expect(await cut.openBlob(`new/${at}`)).toBeUndefined()
      await expectListing(cut, before)
      await expectListing(await reopen(cut), before)
    })

    test('a lost tail that the index log lists hides the older needles', async () => {
      const { store, path, listing, open } = await begin()
      for (const name of ['a', 'b', 'a']) await put(store, listing, name, 'text')
      await remove(store, listing, 'b')
      await store.close()
      truncateSync(volumePath(path), (await needlesOf(path))[2]?.offsetBytes)
      const cut = await open()
      await expect(cut.get('a')).rejects.toMatchObject({ code: 'BLOB_DAMAGED' })
      expect((await cut.stats()).damagedBlobs.names).toEqual(['a'])
      await put(cut, listing, 'a', 'again')
      await expectListing(cut, listing)
    })

    test('with its index logs lost the listing is the same', async () => {
      const { store, path, listing, open } = await begin({ volumeBytesMax: 8192 })
      for (let at = 0; at < 50; at++) await put(store, listing, `name/${at % 20}`, `text ${at} `.repeat(60))
      for (let at = 0; at < 10; at++) await remove(store, listing, `name/${at}`)
      const { volumes } = await store.stats()
      expect(volumes.length).toBeGreaterThan(2)
      await store.close()
      for (const { id } of volumes) rmSync(indexPath(path, id))
      await expectListing(await open(), listing)
    })
  })
}
