// The figures of each bucket: the running sums and the count of an opening must both equal a model.
import { compactWithGarbage } from '@backpack/test-cluster/compact-with-garbage'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { expect, onTestFinished, test, vi } from 'vitest'
import { openStore } from '../helpers/open-store.js'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'

const scopes = ['-/b/photos/', '-/b/photos2/', '-/p/photos/', '-/u/photos/', 'plain/']

function figuresOf(model: Map<string, number>) {
  const sizesIn = (scope: string) =>
    [...model].flatMap(([name, size]) => (name.startsWith(scope) ? size : []))
  const sum = (scope: string) => sizesIn(scope).reduce((total, size) => total + size, 0)
  const count = (scope: string) => sizesIn(scope).length
  return {
    photos: [count('-/b/photos/'), sum('-/b/photos/'), sum('-/p/photos/'), count('-/u/photos/')],
    photos2: [count('-/b/photos2/'), sum('-/b/photos2/'), 0, 0],
  }
}

test('uploads, overwrites, deletes, late copies and compaction keep the figures exact, also across openings', async () => {
  const path = temporaryDirectory()
  const random = printedRandom('the writes')
  const below = (count: number) => Math.floor(random.next() * count)
  const model = new Map<string, number>()
  let store = await openStore({ path })
  for (const threadLogBytesMin of [2 ** 40, 0]) {
    const work = async (client: number) => {
      for (let step = 0; step < 15; step++) {
        const name = `${scopes[below(scopes.length)]}${client}-${below(2)}`
        const body = Buffer.alloc(below(20) === 0 ? 1_100_000 : below(500))
        const kind = model.has(name) ? below(4) : 3
        if (kind === 0 && model.delete(name)) await store.delete(name)
        else if (kind === 1)
          await expect(store.put(name, body, { version: 1n << 16n })).rejects.toThrow('newer')
        else {
          await store.put(name, body)
          model.set(name, body.length)
        }
      }
    }
    await Promise.all(Array.from({ length: 10 }, (_, client) => work(client)))
    await compactWithGarbage(store)
    expect(store.bucketSizes?.report()).toEqual(figuresOf(model))
    await store.close()
    store = await openStore({ path, threadLogBytesMin })
    expect(store.bucketSizes?.report()).toEqual(figuresOf(model))
  }
})

test('an object leaves the figures when it expires, and its overwrite is not subtracted twice', async () => {
  const store = await openStore()
  await store.put('-/b/photos/kept', Buffer.alloc(10))
  await store.put('-/b/photos/brief', Buffer.alloc(100), { expiresAtMs: Date.now() + 60_000 })
  expect(store.bucketSizes?.report()).toEqual({ photos: [2, 110, 0, 0] })
  vi.setSystemTime(Date.now() + 100_000)
  onTestFinished(() => void vi.useRealTimers())
  expect(store.bucketSizes?.report()).toEqual({ photos: [1, 10, 0, 0] })
  await store.put('-/b/photos/brief', Buffer.alloc(1))
  expect(store.bucketSizes?.report()).toEqual({ photos: [2, 11, 0, 0] })
})
