// A replicator that is killed in the middle of a repair: another one takes over, and copies only the rest.
// @module-tag redis
// @module-tag zookeeper
import { requestRepair, repairRequestCodec } from '@backpack/cluster-model'
import { until } from '@backpack/test-cluster/until'
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { expect, test } from 'vitest'
import { firstComparison } from '../helpers/first-comparison.js'
import { contentsOf } from '../repair/store-nodes.js'

const servers = sharedServers({ redis: 1 })

const photos = 300
const sizeBytes = 20_000
const takeoverMs = 60_000

test('SIGKILL of the leader: the other replicator finishes the repair, and nothing is copied twice', async () => {
  const cluster = await LocalCluster.start(servers)
  const [one, two] = [cluster.store('1'), cluster.store('2')]
  const { tree } = cluster
  // Slow enough to be killed in the middle.
  const daemons = await Promise.all([1, 2].map(() => cluster.startDaemon('4', '--bandwidth', '3mb')))
  await firstComparison(cluster)
  for (let number = 0; number < photos; number++)
    await one.store.put(`n${number}`, Buffer.alloc(sizeBytes, number))

  const leader = JSON.parse((await tree.get('/repairs/1'))!.data.toString()) as { pid: number }
  const killed = daemons.find(({ pid }) => pid === leader.pid)
  const { path } = await requestRepair(tree, { shard: '1', node: undefined, dryRun: false })
  const copied = async () => (await two.store.stats()).keyMap.names
  await until(async () => (await copied()) > photos / 4, 'the repair is under way', takeoverMs)
  killed?.kill('SIGKILL')
  await killed?.ended()
  expect(await copied()).toBeLessThan(photos)

  const resultOf = async () => repairRequestCodec.decode(path, (await tree.get(path))!.data).result
  await until(async () => (await resultOf()) !== undefined, 'the request is answered', takeoverMs)
  const last = await resultOf()
  expect(last).toMatchObject({ equal: true, failed: 0 })
  expect(last!.by.pid).not.toBe(leader.pid)
  expect(await contentsOf(two.store)).toEqual(await contentsOf(one.store))
  // Only copies that were in flight when the leader was killed may be stored twice.
  expect(await cluster.usedBytes('2')).toBeLessThan((photos + 20) * (sizeBytes + 128) + 64 * 1024)
}, 300_000)
