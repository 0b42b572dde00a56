// A build leaves the attributes of old photos pending, and a job reads them later.
import { entryOffsets, type PackedPage } from '@backpack/protocol'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { expect, onTestFinished, test, vi } from 'vitest'
import { IndexWorker } from '../../src/indexes/index-worker.js'
import { pageQueryOf } from '../../src/names/list-options.js'
import type { ReadAttributes } from '../../src/names/name-table.js'
import type { Store } from '../../src/store.js'
import { openStore } from '../helpers/open-store.js'

const numbers = Array.from({ length: 900 }, (_, at) => 1_000 + at)
const nameOf = (number: number) => `-/b/photos/${number}`
const withEtag = (etag: string) => ({ headers: { 'x-amz-meta-backpack-etag': etag } })
const figuresOf = async (store: Store) => {
  const { nameIndex } = await store.stats()
  return nameIndex.state === 'off' ? undefined : nameIndex.attributes
}

async function etagsIn(store: Store): Promise<(string | undefined)[]> {
  const lines = (await store.names.lines({})).trim().split('\n')
  return lines.map((line) => (JSON.parse(line) as { attributes?: { etag: string } }).attributes?.etag)
}

/** Its first listing builds the index. That takes only `allowed.writes` writes of the job, and seems to be behind afterwards. */
async function oldStore() {
  const options = { path: temporaryDirectory(), durability: 'os', volumeBytesMax: 1_500_000 } as const
  const store = await openStore(options)
  const version = BigInt(Date.now() - 86_400_000) << 16n
  for (const number of numbers)
    await store.put(nameOf(number), Buffer.alloc(5_000), { version, ...withEtag(String(number)) })
  const allowed = { writes: 0 }
  const written: string[] = []
  const { request } = IndexWorker.prototype
  const spy = vi.spyOn(IndexWorker.prototype, 'request')
  onTestFinished(() => spy.mockRestore())
  spy.mockImplementation(async function (this: IndexWorker, message) {
    const { read } = (message.kind === 'query' ? message.query : {}) as { read?: ReadAttributes }
    if (read !== undefined && allowed.writes-- <= 0) return { id: 0 }
    written.push(...(read?.attributes ?? []).map((text) => text.trim()))
    return request.call(this, message)
  })
  return { options, store, allowed, written }
}

test('attributes are added once and in order across a restart', async () => {
  const { options, store, allowed, written } = await oldStore()
  expect(await etagsIn(store)).toEqual(numbers.map(() => undefined))
  expect(await figuresOf(store)).toEqual({ done: 0, total: 900 })
  allowed.writes = 1
  await expect.poll(async () => (await figuresOf(store))?.done).toBeGreaterThan(0)
  const figures = await figuresOf(store)
  await store.close()
  const reopened = await openStore(options)
  await expect.poll(() => figuresOf(reopened)).toEqual(figures)
  allowed.writes = Infinity
  await expect.poll(() => figuresOf(reopened)).toBeUndefined()
  expect(await etagsIn(reopened)).toEqual(numbers.map(String))
  expect(written).toEqual(numbers.map(String))
})

test('a photo that is replaced, deleted or moved meanwhile gets the right entry', async () => {
  const { store, allowed } = await oldStore()
  const text = await store.names.page(pageQueryOf({ limit: 1 }), { kind: 'packed', sum: 1 })
  const [head, page] = text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as PackedPage)
  expect(page!.entries[0]!.slice(entryOffsets.size)).toBe('0000138800000000!')
  expect(head).not.toHaveProperty('sum')
  for (const number of numbers.slice(0, 100)) await store.delete(nameOf(number))
  await store.compact({ garbageRatioMin: 0.2 })
  expect((await store.stats()).volumes[0]?.id).toBe(2)
  await store.delete(nameOf(1_898))
  await store.put(nameOf(1_899), Buffer.from('new'), withEtag('new'))
  allowed.writes = Infinity
  await expect.poll(() => figuresOf(store)).toBeUndefined()
  expect(await etagsIn(store)).toEqual([...numbers.slice(100, -2).map(String), 'new'])
})
