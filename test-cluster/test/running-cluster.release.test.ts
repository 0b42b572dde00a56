// Changes to a cluster while uploads run through both coordinators, none of which is restarted.
// @module-tag redis
// @module-tag zookeeper
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { TestCluster } from '../src/cluster/test-cluster.js'
import { until } from '../src/helpers/until.js'
import { AcknowledgedUploads } from './helpers/acknowledged-uploads.js'
import { untilQueueDelivers } from './helpers/redis-tasks.js'

const limitMs = 120_000
const uploadsAtOnce = 4

describe('a cluster of two servers under uploads', () => {
  let cluster: TestCluster

  beforeAll(async () => {
    cluster = await TestCluster.start({ shardCount: 1, replicators: 1 })
  })

  afterAll(async () => {
    await cluster.close()
  })

  /** Resolves with the name of an upload that went to this shard. */
  async function untilUsed({ acknowledged }: AcknowledgedUploads, id: string): Promise<string> {
    const find = () => acknowledged.find(({ shardId }) => shardId === id)
    await until(() => find() !== undefined, `uploads go to shard ${id}`, limitMs)
    return find()?.name ?? ''
  }

  it('uses a shard that is added meanwhile', async () => {
    const pids = [1, 2].map((id) => cluster.coordinator(id).pid)
    await using uploads = new AcknowledgedUploads(cluster, 'before')
    uploads.start(uploadsAtOnce)
    await uploads.untilMore(10)
    expect(await cluster.addServerAndShard()).toEqual({ shardId: '2', stores: [3, 4] })
    const name = await untilUsed(uploads, '2')
    await uploads.stop()
    expect(uploads.refused).toEqual([])
    expect([1, 2].map((id) => cluster.coordinator(id).pid)).toEqual(pids)
    await uploads.untilEverywhere(limitMs)
    expect((await cluster.read('2', name, { through: 2 })).body.toString()).toBe(name)
  })

  it('leaves a shard that is disabled meanwhile', async () => {
    await using uploads = new AcknowledgedUploads(cluster, 'after')
    uploads.start(uploadsAtOnce)
    const name = await untilUsed(uploads, '1')
    await cluster.command('backpack-coordinator-disable-shard', '1')
    for (const id of [1, 2])
      await expect.poll(() => cluster.statsOf(id)).toMatchObject({ writable_shards: 1 })
    // Uploads in flight may have chosen their shard earlier.
    const knownAtMs = performance.now()
    await uploads.untilMore(30)
    await uploads.stop()
    const later = uploads.acknowledged.filter(({ sentAtMs }) => sentAtMs > knownAtMs)
    expect(new Set(later.map(({ shardId }) => shardId))).toEqual(new Set(['2']))
    expect(uploads.refused).toEqual([])
    expect((await cluster.read('1', name)).body.toString()).toBe(name)
  })

  it('has every copy made when the uploads have ended', async () => {
    const isEmpty = async () => (await cluster.queueLength()) === 0
    await untilQueueDelivers(cluster, isEmpty, 'the queue is empty', limitMs)
    const { shardId } = await cluster.put('last.txt', 'last')
    await cluster.untilCopied(shardId, 'last.txt')
  })
})
