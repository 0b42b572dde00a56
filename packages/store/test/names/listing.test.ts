// Listings of a running store: what they contain, and when they are unavailable.
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import type { ListOptions } from '../../src/index.js'
import { openStore } from '../helpers/open-store.js'
import { namesIn } from './names-in.js'

const photo = Buffer.from('photo')

test('a listing has photo attributes, in byte order, each folder once, and nothing deleted or expired', async () => {
  const store = await openStore()
  const stored = await store.put('b/1.jpg', photo, { expiresAtMs: Date.now() + 3_600_000 })
  for (const name of ['b/2.jpg', '\u{1f408}', '\u{ffee}', 'a', 'gone', 'b/c/d']) await store.put(name, photo)
  await store.delete('gone')
  await store.put('expired', photo, { expiresAtMs: Date.now() - 1_000 })
  expect(await namesIn(store)).toEqual(['a', 'b/1.jpg', 'b/2.jpg', 'b/c/d', '\u{ffee}', '\u{1f408}'])
  expect(await namesIn(store, { delimiter: '/', limit: 2 })).toEqual(['a', 'b/', '\u{ffee}', '\u{1f408}'])
  expect(await namesIn(store, { delimiter: '/', prefix: 'b/' })).toEqual(['b/1.jpg', 'b/2.jpg', 'b/c/'])
  const { name, sizeBytes, version, checksum, etag, modifiedAtMs, expiresAtMs } = stored
  expect(await store.list({ prefix: 'b/1' })).toEqual([
    { name, sizeBytes, version, checksum, etag, modifiedAtMs, expiresAtMs },
  ])
  expect((await store.stats()).nameIndex).toEqual({ state: 'ready', progress: 1 })
})

test('if the index cannot be written, uploads continue, and a listing says why', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  writeFileSync(join(path, 'names'), 'in the way')
  await store.put('a', photo)
  const error = await thrownBy(store.list())
  expect(error.code).toBe('NAME_INDEX_BEHIND')
  expect(error.message).toContain('names')
  expect((await store.stats()).nameIndex).toMatchObject({ state: 'behind' })
  expect((await store.put('b', photo)).created).toBe(true)
  expect((await store.get('b'))?.data).toEqual(photo)
})

test('a store that erases deleted blobs lists the others', async () => {
  const store = await openStore({ nameIndex: true, eraseAfterMs: 3_600_000 })
  for (const name of ['a', 'b']) await store.put(name, photo)
  await store.delete('a')
  expect(await namesIn(store)).toEqual(['b'])
})

test('a store has an index only on demand', async () => {
  const path = temporaryDirectory()
  const hasIndex = () => existsSync(join(path, 'names'))
  const store = await openStore({ path })
  await store.put('a', photo)
  expect((await store.stats()).nameIndex).toMatchObject({ state: 'off' })
  expect(hasIndex()).toBe(false)
  expect(await namesIn(store)).toEqual(['a'])
  expect(hasIndex()).toBe(true)
  await store.close()
  expect((await thrownBy(() => store.list())).code).toBe('STORE_CLOSED')
  const without = await openStore({ path, nameIndex: false })
  expect((await thrownBy(without.list())).code).toBe('NAME_INDEX_OFF')
  await without.close()
  expect(hasIndex()).toBe(false)
  const reader = await openStore({ path, readOnly: true })
  expect((await thrownBy(reader.list())).code).toBe('NAME_INDEX_OFF')
})

test.each<[ListOptions, string]>([
  [{ limit: 0 }, 'limit'],
  [{ limit: 10_001 }, 'limit'],
  [{ delimiter: '' }, 'delimiter'],
  [{ prefix: 'x'.repeat(1_153) }, 'prefix'],
])('%j is refused', async (options, why) => {
  const error = await thrownBy((await openStore()).list(options))
  expect(error.code).toBe('INVALID_OPTIONS')
  expect(error.message).toContain(why)
})
