// Stores that are down, frozen or wiped.
// @module-tag redis
// @module-tag zookeeper
import { rmSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { TestCluster } from '../../src/cluster/test-cluster.js'
import { AcknowledgedUploads, oneCopy } from '../helpers/acknowledged-uploads.js'
import { faultCount, fullFaults } from '../../src/helpers/fault-count.js'
import { untilQueueDelivers } from '../helpers/redis-tasks.js'
import { slowestMs } from '../helpers/slowest.js'

const limitMs = fullFaults ? 900_000 : 180_000
const copiedMs = 90_000

describe('a cluster of two servers', () => {
  let cluster: TestCluster

  beforeAll(async () => {
    cluster = await TestCluster.start({ shardCount: 2 })
  }, limitMs)

  afterAll(async () => {
    await cluster.close()
  })

  function untilNothingWaits(): Promise<void> {
    const isEmpty = async () => (await cluster.queueLength()) === 0
    return untilQueueDelivers(cluster, isEmpty, 'the queue is empty', copiedMs)
  }

  it.each(['killed', 'frozen'] as const)(
    'answers every upload and read while a store is %s, and copies to it when it is back',
    {
      timeout: limitMs,
    },
    async (how) => {
      const store = cluster.store(3)
      await using uploads = new AcknowledgedUploads(cluster, `store ${how}`)
      await uploads.several(5)
      // What only this store has cannot be read without it.
      await uploads.untilEverywhere(copiedMs)
      if (how === 'killed') await store.kill()
      else store.freeze()
      // The coordinators may still avoid its shard.
      await uploads.one({ 'X-Backpack-Shard': '1' })
      uploads.start(4)
      const count = faultCount(`uploads while a store is ${how}`, { short: 24, full: 2_000 })
      await uploads.untilMore(count, limitMs)
      await uploads.stop()
      for (const { name, shardId } of uploads.acknowledged.slice(0, 30)) {
        expect((await cluster.read(shardId, name)).status, name).toBe(200)
      }
      console.log(`store ${how}: slowest upload ${slowestMs(uploads).toFixed(0)} ms`)
      expect(uploads.refused).toEqual([])
      if (fullFaults) expect(slowestMs(uploads)).toBeLessThan(10_000)
      if (how === 'killed') await store.restart()
      else store.thaw()
      await uploads.untilEverywhere(copiedMs)
      await untilNothingWaits()
    },
  )

  it('copies to the other nodes although a source lost all it had', { timeout: limitMs }, async () => {
    await Promise.all([1, 2].map((id) => cluster.replicator(id).kill()))
    const uploads = new AcknowledgedUploads(cluster, 'source lost')
    const count = faultCount('uploads whose source is wiped', { short: 12, full: 200 })
    for (let number = 0; number < count; number++) {
      await uploads.one({ ...oneCopy, 'X-Backpack-Shard': String((number % 2) + 1) })
    }
    await expect.poll(() => cluster.queueLength()).toBeGreaterThan(0)
    const wiped = cluster.store(1)
    await wiped.kill()
    rmSync(wiped.directory, { recursive: true })
    await wiped.restart()
    await Promise.all([1, 2].map((id) => cluster.replicator(id).restart()))
    const kept = uploads.acknowledged.filter(({ shardId }) => shardId !== '1')
    expect(kept.length).toBeGreaterThan(0)
    for (const each of kept)
      await untilQueueDelivers(
        cluster,
        async () => (await uploads.nodesWith(each)) === 2,
        each.name,
        copiedMs,
      )
    const parked = async () => (await cluster.admin('queue', 'parked', '--json')).split('\n').filter(Boolean)
    await untilNothingWaits()
    // Blobs that only the wiped store had cannot be copied: their tasks are parked, with the sources named.
    for (const line of await parked()) expect(line).toMatch(/404/)
    const afterwards = new AcknowledgedUploads(cluster, 'afterwards')
    await afterwards.several(5)
    expect(afterwards.refused).toEqual([])
  })
})
