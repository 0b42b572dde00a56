// The network to a store, a queue server or ZooKeeper is cut in one direction or both, or refuses connections. Nothing waits long.
// @module-tag redis
// @module-tag zookeeper
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { pollUntil } from '../../src/cluster/poll-until.js'
import { TestCluster } from '../../src/cluster/test-cluster.js'
import { faultCount, fullFaults } from '../../src/helpers/fault-count.js'
import { type Partition, PartitionProxy } from '../../src/helpers/partition-proxy.js'
import { AcknowledgedUploads, oneCopy, type UploadsOptions } from '../helpers/acknowledged-uploads.js'
import { passed } from '../helpers/at-once.js'
import { untilEqual } from '../helpers/equal-copies.js'
import { slowestMs } from '../helpers/slowest.js'

const limitMs = fullFaults ? 900_000 : 240_000
/** How long a request may wait for a silent server. With short counts it only has to end while the partition lasts. */
const slowestMsMax = 5_000
const uploadsBefore = fullFaults ? 10 : 3
const sessionsEndMs = 10_000
const equalMsMax = 60_000
const partitions: readonly Partition[] = ['both ways', 'requests lost', 'answers lost', 'refused']

describe('a cluster with a network partition', () => {
  let cluster: TestCluster
  let zookeeper: PartitionProxy
  const proxies: PartitionProxy[] = []

  async function proxyBefore(address: string): Promise<PartitionProxy> {
    const proxy = await PartitionProxy.start(Number(address.split(':').at(-1)))
    proxies.push(proxy)
    return proxy
  }

  beforeAll(async () => {
    cluster = await TestCluster.start({
      shardCount: 1,
      wayToZooKeeper: async (server) => {
        zookeeper = await proxyBefore(server)
        return zookeeper.address
      },
    })
  }, limitMs)

  afterAll(async () => {
    for (const proxy of proxies) proxy.close()
    await cluster.close()
  })

  async function goOnWhile(
    what: string,
    tear: (partition: Partition) => void | Promise<void>,
    options: UploadsOptions = {},
  ): Promise<void> {
    const count = faultCount(`uploads and reads while ${what}`, { short: 8, full: 1_000 })
    for (const partition of partitions) {
      const uploads = new AcknowledgedUploads(cluster, `${what}, ${partition}`, options)
      await uploads.several(uploadsBefore)
      // What only one store has cannot be read without it.
      await uploads.untilEverywhere(limitMs)
      const torn = tear(partition)
      let slowestReadMs = 0
      const read = async () => {
        for (const { name, shardId } of uploads.acknowledged.slice(0, 2 * uploadsBefore)) {
          const startedAtMs = performance.now()
          expect((await cluster.read(shardId, name)).status, name).toBe(200)
          slowestReadMs = Math.max(slowestReadMs, performance.now() - startedAtMs)
        }
      }
      const use = () => Promise.all([read(), ...[1, 2, 3, 4].map(() => uploads.several(count / 8))])
      // Before and after the daemons have noticed it.
      await Promise.all([use(), torn])
      await use()
      console.log(
        `${what}, ${partition}: slowest upload ${slowestMs(uploads).toFixed(0)} ms, read ${slowestReadMs.toFixed(0)} ms`,
      )
      expect(uploads.refused).toEqual([])
      if (fullFaults) expect(Math.max(slowestMs(uploads), slowestReadMs)).toBeLessThan(slowestMsMax)
      const [, equalMs] = await Promise.all([tear('none'), untilEqual(cluster, limitMs)])
      console.log(`equal again after ${(equalMs / 1_000).toFixed(1)} s`)
      if (fullFaults) expect(equalMs).toBeLessThan(equalMsMax)
      await uploads.untilEverywhere(limitMs)
    }
  }

  it(
    'serves while a store cannot be reached',
    async () => {
      const proxy = await proxyBefore(cluster.store(2).url)
      await cluster.command('backpack-coordinator-add-server', '2', `http://${proxy.address}`)
      const tear = async (partition: Partition) => {
        proxy.set(partition)
        if (partition !== 'none') return
        for (const through of cluster.coordinators.keys()) {
          const copies = async () => (await cluster.put('probe', 'x', { through })).copies
          await expect.poll(copies, { interval: 500 }).toBe(2)
        }
      }
      await goOnWhile('store 2 is cut off', tear)
    },
    limitMs,
  )

  it(
    'serves while a server of the queue cannot be reached',
    async () => {
      const proxy = await proxyBefore(cluster.redis(1).address)
      await cluster.admin(
        'queue',
        'set',
        cluster.queueKey,
        [proxy.address, cluster.redis(2).address].join(','),
      )
      await goOnWhile('a queue server is cut off', (partition) => proxy.set(partition), {
        headers: () => oneCopy,
      })
    },
    limitMs,
  )

  it(
    'serves while ZooKeeper cannot be reached, says so, and follows it again afterwards',
    async () => {
      const saysAway = async () =>
        (await cluster.request(cluster.coordinator(1), { path: '/-/cluster' })).body.includes(
          'ZOOKEEPER_AWAY',
        )
      const tear = async (partition: Partition) => {
        zookeeper.set(partition)
        await expect.poll(saysAway, { interval: 200 }).toBe(partition !== 'none')
        if (fullFaults && partition !== 'none') await passed(sessionsEndMs)
      }
      await goOnWhile('ZooKeeper is cut off', tear, { headers: () => oneCopy })
      await cluster.command('backpack-coordinator-disable-shard', '1')
      for (const id of cluster.coordinators.keys())
        await pollUntil(async () => (await cluster.statsOf(id)).writable_shards === 0, 'it follows the model')
      if (fullFaults) await cluster.admin('repair', '--watch')
    },
    limitMs,
  )
})
