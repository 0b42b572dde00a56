// The order that a store gives to the scan of a bucket: complete across compaction and repairs, and cheap for a small folder.
import { compactWithGarbage } from '@backpack/test-cluster/compact-with-garbage'
import { statSync } from 'node:fs'
import { Readable } from 'node:stream'
import { describe, expect, test, vi } from 'vitest'
import { IndexLog } from '../../src/engine/volume/index-log.js'
import type { Store } from '../../src/store.js'
import { openStore } from '../helpers/open-store.js'
import { flipBit, indexPath, volumePath } from '../helpers/volume-on-disk.js'

const large = Buffer.alloc(1_100_000, 'large')
const { signal } = new AbortController()

function orderOf(store: Store, { prefix = '', after = undefined as string | undefined } = {}) {
  return store.scans.order({ prefix, after, untilMs: store.scans.head(0).untilMs, signal })
}

async function entriesOf(order: ReturnType<typeof orderOf>) {
  const entries = []
  for await (const page of order) entries.push(...page.filter(({ name }) => name !== undefined))
  return entries
}

const namesOf = async (order: ReturnType<typeof orderOf>) => (await entriesOf(order)).map(({ name }) => name)

test('names come in the order of the volumes, without deleted and replaced needles, and resume after a position', async () => {
  const store = await openStore()
  for (const name of ['a/z', 'b/other', 'a/gone', 'a/twice', 'a/m']) await store.put(name, Buffer.from(name))
  await store.put('a/large', large)
  await store.put('a/twice', Buffer.from('again'))
  await store.delete('a/gone')
  const entries = await entriesOf(orderOf(store, { prefix: 'a/' }))
  expect(entries.map(({ name }) => name)).toEqual(['a/z', 'a/m', 'a/twice', 'a/large'])
  expect(await namesOf(orderOf(store, { prefix: 'a/', after: entries[1]!.after }))).toEqual([
    'a/twice',
    'a/large',
  ])
})

test('uploads after the start are left out, and a version from the future is not', async () => {
  const store = await openStore()
  const nextYear = BigInt(Date.now() + 365 * 86_400_000) << 16n
  await store.put('early', Buffer.from('1'), { version: nextYear })
  const order = orderOf(store)
  await store.put('late', Buffer.from('2'), { version: nextYear + (1n << 16n) })
  expect(await namesOf(order)).toEqual(['early'])
})

test('a needle that compaction moves is still found after an old position', async () => {
  const store = await openStore({ compactGraceMs: 0 })
  for (const name of ['one', 'two']) await store.put(name, Buffer.from(name))
  const [first] = await entriesOf(orderOf(store))
  await compactWithGarbage(store)
  expect(await namesOf(orderOf(store, { after: first!.after }))).toContain('two')
})

describe.each([
  ['small', Buffer.alloc(1_000), (data: Buffer) => data],
  ['large', large, (data: Buffer) => data],
  ['streamed', large, (data: Buffer) => Readable.from([data])],
])('a %s blob does not go to an earlier volume', (_, data, sourceOf) => {
  async function photoBeyondUploads() {
    const store = await openStore({ compactGraceMs: 0, heldBytesMax: 0 })
    const put = (name: string, version?: bigint) =>
      store.put(name, sourceOf(data), { sizeBytes: data.length, version })
    const compactWithout = async (name: string) => {
      await store.delete(name)
      await store.compact({ garbageRatioMin: 0.2 })
    }
    for (const name of ['photo', 'first', 'second']) await put(name)
    await compactWithout('first')
    const upload = await put('upload')
    await compactWithout('second')
    const { version, location } = (await store.head('photo'))!
    expect(location.volumeId).toBeGreaterThan(upload.location.volumeId)
    return { store, put, version, location }
  }

  test('when it is repaired', async () => {
    const { store, put, version, location } = await photoBeyondUploads()
    flipBit(volumePath(store.writablePath!, location.volumeId), location.offsetBytes + 500, 0)
    await expect(store.get('photo')).rejects.toMatchObject({ code: 'BLOB_DAMAGED' })
    expect(await namesOf(orderOf(store))).toContain('photo')
    const [, repaired] = await Promise.all([put('together'), put('photo', version)])
    expect(repaired.location.volumeId).toBeGreaterThanOrEqual(location.volumeId)
  })

  test('when it is tagged, which writes it with a version just above its own', async () => {
    const { store, put, version, location } = await photoBeyondUploads()
    await put('photo', version + 2n)
    expect(await namesOf(orderOf(store, { after: `${location.volumeId}:0` }))).toContain('photo')
  })
})

test('a needle that is repaired into the volume that is being scanned is found', async () => {
  const store = await openStore()
  await Promise.all(Array.from({ length: 600 }, (_, at) => store.put(`photo-${at}`, Buffer.from('1'))))
  const { version, location } = await store.put('last', Buffer.from('last'))
  flipBit(volumePath(store.writablePath!), location.offsetBytes + 1, 0)
  const order = orderOf(store)
  await order.next()
  expect((await store.put('last', Buffer.from('last'), { version })).created).toBe(true)
  expect((await namesOf(order)).at(-1)).toBe('last')
})

test('a damaged index log is an error, and not an early end', async () => {
  const first = await openStore()
  await first.put('photo', Buffer.from('1'))
  const path = first.writablePath!
  await first.close()
  const store = await openStore({ path })
  flipBit(indexPath(path), statSync(indexPath(path)).size - 2, 0)
  await expect(namesOf(orderOf(store))).rejects.toMatchObject({ code: 'READ_FAILED' })
})

test('the copy keeps its identity across a restart, but not after it has counted as restored', async () => {
  const first = await openStore()
  await first.lineage.markVerified('1')
  const { copy } = first.scans.head(0)
  const path = first.writablePath!
  await first.close()
  const store = await openStore({ path })
  expect(store.scans.head(0).copy).toBe(copy)
  await store.lineage.markUnverified('1', {})
  await store.lineage.markVerified('1')
  const restored = store.scans.head(0).copy
  await store.close()
  expect(restored).not.toBe(copy)
  expect((await openStore({ path })).scans.head(0).copy).toBe(restored)
})

test('a small folder of a large store reads no index log, and has the same order', async () => {
  const store = await openStore({ durability: 'os' })
  const folderOf = (at: number) => (at % 500 === 0 ? 'few' : 'many')
  const names = Array.from({ length: 5_000 }, (_, at) => `${folderOf(at)}/${9_999 - at}`)
  await Promise.all(names.map((name) => store.put(name, Buffer.from('1'))))
  await expect.poll(() => store.list({ limit: 1 }).catch(() => [])).toHaveLength(1)
  using logReads = vi.spyOn(IndexLog.prototype, 'pieces')
  const few = await entriesOf(orderOf(store, { prefix: 'few/' }))
  const rest = await namesOf(orderOf(store, { prefix: 'few/', after: few[7]!.after }))
  expect(logReads).not.toHaveBeenCalled()
  const all = await entriesOf(orderOf(store))
  expect(few).toEqual(all.filter(({ name }) => name!.startsWith('few/')))
  expect([few.length, all.length, rest]).toEqual([10, 5_000, ['few/5999', 'few/5499']])
})
