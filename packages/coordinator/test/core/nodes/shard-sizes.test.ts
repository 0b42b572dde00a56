import { watchCluster } from '@backpack/cluster-model'
import { type SmallCluster, smallCluster } from '@backpack/test-cluster/small-cluster'
import { pino } from 'pino'
import { expect, onTestFinished, test } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { send } from '@backpack/test-cluster/http-request'
import { Coordinator } from '../../../src/coordinator.js'
import { Leadership } from '../../../src/core/leadership.js'
import { ShardSizes } from '../../../src/core/nodes/shard-sizes.js'
import { someFigures } from '../../helpers/measured.js'

const often = { sizesEveryMs: 20 }
/** The index log, whose bytes count, is not written in the middle of a test. */
const storeOptions = { flushIntervalMs: 60_000 }

async function publishedBytes({ tree }: SmallCluster, shardId: string): Promise<number> {
  const node = await tree.get(`/shard-size-${shardId}`)
  return (JSON.parse(node!.data.toString()) as { current: number }).current
}

async function usedBytes(cluster: SmallCluster, id: string): Promise<number> {
  return (await cluster.node(id).store.stats()).usedBytes
}

test('the size of a shard is that of its largest node, and follows it', async () => {
  const cluster = await smallCluster({ limits: often })
  await cluster.node('12').store.put('only-here', patternBytes(300_000))
  await until(
    async () => (await publishedBytes(cluster, '1')) === (await usedBytes(cluster, '12')),
    'it is published',
  )
  expect(await publishedBytes(cluster, '1')).toBeGreaterThan(300_000)
  await until(
    () => cluster.coordinator.snapshot.shards.get('1')!.currentBytes > 300_000,
    'the coordinator sees it',
  )
  await cluster.node('11').store.put('and-here', patternBytes(900_000))
  await until(
    async () => (await publishedBytes(cluster, '1')) === (await usedBytes(cluster, '11')),
    'it is published',
  )
})

test('unknown fields are preserved, and an unchanged size is not written', async () => {
  const cluster = await smallCluster({ limits: often, storeOptions })
  const path = '/shard-size-1'
  const before = (await cluster.tree.get(path))!
  const size = { ...(JSON.parse(before.data.toString()) as object), comment: 'ours' }
  await until(async () => {
    const { version } = (await cluster.tree.get(path))!
    return cluster.tree.set(path, Buffer.from(JSON.stringify(size)), version).then(
      () => true,
      () => false,
    )
  }, 'the comment is written')
  await cluster.node('11').store.put('x', patternBytes(1000))
  await until(
    async () => (await publishedBytes(cluster, '1')) === (await usedBytes(cluster, '11')),
    'it is published',
  )
  const after = (await cluster.tree.get(path))!
  expect(JSON.parse(after.data.toString())).toMatchObject({ comment: 'ours', capacity: 100 * 2 ** 30 })
  // Nothing changes any more: many rounds later the version is the same.
  for (let round = 0; round < 5; round++) await send(cluster.port, 'GET', '/-/cluster')
  expect((await cluster.tree.get(path))!.version).toBe(after.version)
})

test('a size that keeps changing slightly is written when it has changed by 1 %, or settles', async () => {
  const { tree, coordinator } = await smallCluster({
    nodesPerShard: [1],
    limits: { sizesEveryMs: 3_600_000 },
  })
  await coordinator.close()
  const watch = await watchCluster(tree)
  const leadership = new Leadership(tree)
  const sizes = new ShardSizes({ tree, watch, leadership, log: pino({ level: 'silent' }) })
  onTestFinished(async () => {
    watch.close()
    await leadership.close()
  })
  await until(() => leadership.isLeader, 'it leads')
  const publish = async (usedBytes: number) => {
    const figures = someFigures({ usedBytes })
    await sizes.publish(new Map([['11', figures]]), new AbortController().signal)
    return JSON.parse((await tree.get('/shard-size-1'))!.data.toString()) as { current: number }
  }
  expect(await publish(1_000_000)).toMatchObject({ current: 1_000_000 })
  await until(() => watch.snapshot.shards.get('1')!.currentBytes === 1_000_000, 'it is seen')
  for (let more = 1; more < 100; more++)
    expect(await publish(1_000_000 + more)).toMatchObject({ current: 1_000_000 })
  expect(await publish(1_000_099)).toMatchObject({ current: 1_000_099 })
  expect(await publish(1_020_000)).toMatchObject({ current: 1_020_000 })
})

test('a shard whose nodes are all unreachable keeps its size', async () => {
  const cluster = await smallCluster({ nodesPerShard: [1, 1], limits: often, storeOptions })
  await cluster.node('11').store.put('x', patternBytes(1000))
  await until(
    async () => (await publishedBytes(cluster, '1')) === (await usedBytes(cluster, '11')),
    'it is published',
  )
  const before = await publishedBytes(cluster, '1')
  await cluster.node('11').stop()
  await cluster.node('21').store.put('x', patternBytes(5000))
  await until(
    async () => (await publishedBytes(cluster, '2')) === (await usedBytes(cluster, '21')),
    'a round is over',
  )
  expect(await publishedBytes(cluster, '1')).toBe(before)
})

test('a second coordinator takes over when the first one leaves', async () => {
  const cluster = await smallCluster({ nodesPerShard: [1], limits: often })
  const second = await Coordinator.open({
    cluster: cluster.tree,
    queue: cluster.queue,
    spoolDirectory: temporaryDirectory(),
    limits: often,
  })
  await cluster.coordinator.close()
  await cluster.node('11').store.put('late', patternBytes(100_000))
  await until(
    async () => (await publishedBytes(cluster, '1')) === (await usedBytes(cluster, '11')),
    'it is published',
  )
  await second.close()
})
