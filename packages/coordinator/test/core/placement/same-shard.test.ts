// Small uploads at the same moment go to the same shard, unless it is unsuitable for them.
import { setShardWritable } from '@backpack/cluster-model'
import { until } from '@backpack/test-cluster/until'
import { smallCluster } from '@backpack/test-cluster/small-cluster'
import { expect, test } from 'vitest'
import type { Coordinator } from '../../../src/coordinator.js'

const uploads = 8
const moment = { sameShardMs: 3_600_000, sameShardUploadsMax: uploads }

/** Draws the first and the last shard alternately, however fast they are. */
function inTurns() {
  let draws = 0
  return { random: () => (draws++ % 2) * (1 - Number.EPSILON) }
}

async function shardsOf(coordinator: Coordinator, sizeBytes = 1): Promise<string[]> {
  const shards: string[] = []
  for (let at = 0; at < uploads; at++)
    shards.push((await coordinator.put(`${sizeBytes}/${at}`, Buffer.alloc(sizeBytes))).shardId)
  return shards
}

test('each group has its own shard, and over time all shards get some', async () => {
  const { coordinator } = await smallCluster({ nodesPerShard: [1, 1], limits: moment, options: inTurns() })
  const seen = new Set<string>()
  for (let groups = 0; groups < 4; groups++) {
    const shards = new Set(await shardsOf(coordinator))
    expect(shards.size).toBe(1)
    for (const shard of shards) seen.add(shard)
  }
  expect(seen.size).toBe(2)
})

test('large photos are not part of a group', async () => {
  const { coordinator } = await smallCluster({
    nodesPerShard: [1, 1],
    limits: { ...moment, sameShardBytesMax: 10 },
    options: inTurns(),
  })
  expect(new Set(await shardsOf(coordinator, 11)).size).toBe(2)
})

test('a group ends when its shard accepts no more uploads, and does not apply to uploads that want more copies', async () => {
  const { coordinator, tree } = await smallCluster({
    nodesPerShard: [1, 2],
    limits: moment,
    // The first shard is drawn.
    options: { random: () => 0 },
  })
  const put = async (copies?: number) =>
    (await coordinator.put('a', Buffer.from('x'), copies === undefined ? {} : { copies })).shardId
  expect([await put(), await put(2), await put()]).toEqual(['1', '2', '2'])
  await setShardWritable(tree, { id: '2', writable: false }, {})
  await until(() => coordinator.snapshot.shards.get('2')?.readOnly === true, 'it is seen to be read-only')
  expect(await put()).toBe('1')
})
