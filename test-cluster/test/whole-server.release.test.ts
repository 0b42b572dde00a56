// One of three servers fails with all its processes: store, ZooKeeper, Redis, coordinator, replicator.
// @module-tag linux
// @module-tag redis
// @module-tag zookeeper
import { expect, test } from 'vitest'
import { TestCluster } from '../src/cluster/test-cluster.js'
import { faultCount, fullFaults } from '../src/helpers/fault-count.js'
import { AcknowledgedUploads } from './helpers/acknowledged-uploads.js'
import { untilQueueEmpty } from './helpers/redis-tasks.js'
import { slowestMs } from './helpers/slowest.js'
import { isAlive } from './servers/process-states.js'

const copiedMs = fullFaults ? 900_000 : 180_000
const slowestMsMax = 10_000

test('two servers serve uploads and reads while the former ZooKeeper leader is unreachable, and it gets its copies', async () => {
  await using cluster = await TestCluster.start({ servers: 3, shardCount: fullFaults ? 3 : 1 })
  const { shardId } = await cluster.put('before.txt', 'before')
  await cluster.untilCopied(shardId, 'before.txt')
  await expect.poll(() => cluster.zookeeperLeader()).toBeDefined()
  const lost = cluster.server((await cluster.zookeeperLeader()) ?? 1)
  const others = [1, 2, 3].filter((id) => id !== lost.id)

  await using uploads = new AcknowledgedUploads(cluster, 'server lost', { through: others })
  uploads.start(4)
  await uploads.untilMore(10)
  await lost.kill()
  expect(lost.members.map(({ pid }) => pid).filter(isAlive)).toEqual([])
  await uploads.untilMore(faultCount('uploads without a server', { short: 30, full: 2_000 }), copiedMs)
  await expect.poll(() => cluster.zookeeperLeader()).toBeOneOf(others)
  await uploads.stop()
  console.log(`server killed: slowest upload ${slowestMs(uploads).toFixed(0)} ms`)
  expect(uploads.refused).toEqual([])
  if (fullFaults) expect(slowestMs(uploads)).toBeLessThan(slowestMsMax)
  for (const each of [...uploads.acknowledged.slice(-20), { shardId, name: 'before.txt' }]) {
    for (const through of others) {
      expect((await cluster.read(each.shardId, each.name, { through })).status, each.name).toBe(200)
    }
  }

  await lost.restart()
  expect(cluster.members.every(({ running }) => running)).toBe(true)
  await uploads.untilEverywhere(copiedMs)
  await untilQueueEmpty(cluster, copiedMs)
  expect((await cluster.read(shardId, 'before.txt', { through: lost.id })).body.toString()).toBe('before')
})
