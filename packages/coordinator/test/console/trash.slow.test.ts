import type { TrashPage } from '@backpack/console'
import { expect, test } from 'vitest'
import { smallS3 } from '../api/s3/small-s3.js'

test('the pages of a large trash have every deleted object once, the latest first', async () => {
  const storeOptions = { keepDeletedMs: 3_600_000, durability: 'os', nameIndex: true } as const
  const { ask, nodes, coordinator } = await smallS3({ combined: true, nodesPerShard: [1, 1], storeOptions })
  const stores = [...nodes.values()].map(({ store }) => store)
  const prefix = `-/b/${coordinator.snapshot.buckets.get('photos')?.namespace}/`
  const startMs = Date.now()
  const dated = (ms: number) => ({ version: BigInt(startMs + ms) << 16n })
  const keys = Array.from({ length: 2_600 }, (_, at) => String(10_000 + at))
  // Seven deletes share a millisecond, and the shards have different shares of them.
  await Promise.all(
    keys.map(async (key, at) => {
      const store = stores[Number(at % 9 === 0)]!
      await store.put(prefix + key, Buffer.from(key), dated(1))
      await store.delete(prefix + key, dated(400 - Math.floor(at / 7)))
    }),
  )
  for (const store of stores)
    await expect.poll(async () => (await store.stats()).changeIndex?.state).toBe('ready')
  const pageAfter = async (last?: TrashPage['entries'][number]) => {
    const body = JSON.stringify({ after: last && { name: last.name, replacedAtMs: last.replacedAtMs } })
    const { text } = await ask('POST /-/ui/trash?bucket=photos', {
      body,
      headers: { 'content-type': 'application/json' },
    })
    return JSON.parse(text) as TrashPage
  }
  const first = await pageAfter()
  expect(first).toMatchObject({ hasMore: true, isTotalPartial: true })
  expect(first.total).toBeLessThan(1_500)
  const second = await pageAfter(first.entries.at(-1))
  const third = await pageAfter(second.entries.at(-1))
  expect([first, second, third].flatMap(({ entries }) => entries.map(({ name }) => name))).toEqual(keys)
  expect([third.total, third.hasMore, third.isTotalPartial]).toEqual([2_600, false, undefined])

  // Later overwrites do not crowd the deleted objects out of the first page.
  for (const ms of [500, 501])
    await Promise.all(
      keys.slice(0, 1_300).map((key) => stores[0]!.put(`${prefix}new/${key}`, Buffer.alloc(ms), dated(ms))),
    )
  expect((await pageAfter()).entries).toEqual(first.entries)
})
