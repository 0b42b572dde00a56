import { expect, test } from 'vitest'
import { compareShards } from '../../../src/repair/compare/compare-shards.js'
import { hourMs, hoursAgo, openClient, startNodes } from '../store-nodes.js'

test('a new disk in another shard does not cause lookups of the names from before its tombstone time', async () => {
  const [own, sibling, newDisk] = await startNodes(3)
  // Each name that is looked up counts as superseded.
  for (const [name, hours] of Object.entries({ '-/b/photos/early': 200, '-/b/photos/late': 50 })) {
    await own!.store.put(name, Buffer.from('old'), { version: hoursAgo(300) })
    const version = hoursAgo(hours)
    for (const { store } of [sibling!, newDisk!]) await store.put(name, Buffer.from('new'), { version })
  }
  const shard = { id: 'a', nodes: [own!] }
  const shards = [shard, { id: 'b', nodes: [sibling!, newDisk!] }]
  const bucket = { name: 'photos', namespace: 'photos', shards, writableAtMs: new Map() }
  const options = {
    nodes: openClient(),
    snapshot: { buckets: new Map([['photos', bucket as never]]) },
    record: { stores: {} },
    spans: [],
    missedFromMs: Number.POSITIVE_INFINITY,
    withRetained: true,
    beforeMs: Date.now(),
    dryRun: true,
    signal: new AbortController().signal,
  }
  expect(await compareShards(shard as never, options)).toMatchObject({ superseded: 2, problem: undefined })
  await sibling!.store.tombstones.raise(Date.now() - 100 * hourMs)
  expect(await compareShards(shard as never, options)).toMatchObject({ superseded: 1, problem: undefined })
})

test('a version that only an outdated node has does not remove the photo in another shard', async () => {
  const [own, outdated, current] = await startNodes(3)
  const name = '-/b/photos/cat.jpg'
  const version = hoursAgo(1)
  await own!.store.put(name, Buffer.from('acknowledged'), { version: hoursAgo(2) })
  await outdated!.store.put(name, Buffer.from('failed'), { version })
  const shard = { id: 'a', nodes: [own!] }
  const shards = [shard, { id: 'b', nodes: [outdated!, current!] }]
  const bucket = { name: 'photos', namespace: 'photos', shards, writableAtMs: new Map() }
  const stores = {
    [outdated!.id]: { shard: 'b', state: 'outdated' },
    [current!.id]: { shard: 'b', state: 'current' },
  }
  const options = {
    nodes: openClient(),
    snapshot: { buckets: new Map([['photos', bucket as never]]) },
    record: { stores: stores as never },
    spans: [],
    missedFromMs: 0,
    withRetained: false,
    beforeMs: Date.now(),
    dryRun: false,
    signal: new AbortController().signal,
  }
  expect(await compareShards(shard as never, options)).toMatchObject({
    superseded: 0,
    problem: 'the copies of shard b differ',
  })
  await current!.store.put(name, Buffer.from('failed'), { version })
  expect(await compareShards(shard as never, options)).toMatchObject({ superseded: 1, problem: undefined })
})
