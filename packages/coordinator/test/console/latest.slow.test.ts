import type { LatestUpload } from '@backpack/console'
import { expect, test } from 'vitest'
import { smallS3 } from '../api/s3/small-s3.js'

test('the latest uploads are those of all shards, even if one shard has nearly all of them', async () => {
  const storeOptions = { durability: 'os', nameIndex: true } as const
  const { ask, nodes, coordinator } = await smallS3({ combined: true, nodesPerShard: [1, 1], storeOptions })
  const stores = [...nodes.values()].map(({ store }) => store)
  const prefix = `-/b/${coordinator.snapshot.buckets.get('photos')?.namespace}/`
  const startMs = Date.now()
  const dated = (ms: number) => ({ version: BigInt(startMs + ms) << 16n })
  async function latest(): Promise<string[]> {
    const sent = { body: '{}', headers: { 'content-type': 'application/json' } }
    const { text } = await ask('POST /-/ui/latest?bucket=photos', sent)
    return (JSON.parse(text) as LatestUpload[]).map(({ key }) => key)
  }
  expect(await latest()).toEqual([])
  const keys = Array.from({ length: 1_500 }, (_, at) => `${(at * 7) % 11}/${at}`)
  const storeOf = (at: number) => stores[Number(at % 9 === 0)]!
  await Promise.all(keys.map((key, at) => storeOf(at).put(prefix + key, Buffer.from(key), dated(at + 1))))
  expect(await latest()).toEqual(keys.slice(-500).reverse())

  // One is deleted, one overwritten, and one overwritten on the other shard, while its first shard keeps the old version.
  await storeOf(1_499).delete(prefix + keys[1_499]!, dated(2_000))
  await storeOf(1).put(prefix + keys[1]!, Buffer.alloc(1), dated(2_001))
  await stores[1]!.put(prefix + keys[1_498]!, Buffer.alloc(1), dated(2_002))
  expect(await latest()).toEqual([keys[1_498], keys[1], ...keys.slice(1_000, 1_498).reverse()])
})
