// ZooKeeper's leader is killed, the whole ensemble is unreachable, sessions expire: photos are still written and read.
// @module-tag redis
// @module-tag zookeeper
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { pollUntil } from '../../src/cluster/poll-until.js'
import { TestCluster } from '../../src/cluster/test-cluster.js'
import { AcknowledgedUploads } from '../helpers/acknowledged-uploads.js'
import { passed } from '../helpers/at-once.js'
import { fullFaults } from '../../src/helpers/fault-count.js'

const limitMs = fullFaults ? 900_000 : 180_000
/** Longer than the session of a daemon. */
const downMs = fullFaults ? 60_000 : 6_000
const backMs = 60_000

interface Status {
  readonly daemons: readonly { readonly kind: string; readonly pid: number }[]
}

describe('a cluster with three ZooKeeper servers', () => {
  let cluster: TestCluster

  const daemonsOf = async (kind: string) => {
    const status = JSON.parse(await cluster.admin('status', '--json')) as Status
    return status.daemons.filter((each) => each.kind === kind).map(({ pid }) => pid)
  }

  beforeAll(async () => {
    cluster = await TestCluster.start({ zookeepers: 3, shardCount: 1, redises: 1 })
  }, limitMs)

  afterAll(async () => {
    await cluster.close()
  })

  it('takes every upload while the leader is killed and another one elected', {
    timeout: limitMs,
  }, async () => {
    await using uploads = new AcknowledgedUploads(cluster, 'leader killed')
    uploads.start(4)
    await uploads.untilMore(10)
    const leader = (await cluster.zookeeperLeader()) ?? 1
    await cluster.zookeeper(leader).kill()
    const elected = async () => ![undefined, leader].includes(await cluster.zookeeperLeader())
    await uploads.untilMore(10)
    await pollUntil(elected, 'another one leads', backMs)
    await uploads.untilMore(10)
    await uploads.stop()
    console.log(`leader killed: ${uploads.acknowledged.length} uploads, ${uploads.refused.length} refused`)
    expect(uploads.refused).toEqual([])
    await cluster.zookeeper(leader).restart()
    await uploads.untilEverywhere(backMs)
  })

  it('serves with the last model while ZooKeeper is unreachable, and refuses edits', {
    timeout: limitMs,
  }, async () => {
    const before = await cluster.command('backpack-coordinator-dump-shards')
    await using uploads = new AcknowledgedUploads(cluster, 'ZooKeeper away')
    await Promise.all([1, 2, 3].map((id) => cluster.zookeeper(id).kill()))
    const downSinceMs = performance.now()
    uploads.start(2)
    const rejection = await cluster.command('backpack-coordinator-disable-shard', '1').catch(String)
    expect(rejection).toMatch(/ZooKeeper/)
    await passed(Math.max(0, downSinceMs + downMs - performance.now()))
    await uploads.untilMore(10)
    await uploads.stop()
    const [last] = uploads.acknowledged.slice(-1)
    expect((await cluster.read(last?.shardId ?? '', last?.name ?? '')).status).toBe(200)
    console.log(`ZooKeeper away for ${downMs} ms: ${uploads.acknowledged.length} uploads`)
    expect(uploads.refused).toEqual([])
    await Promise.all([1, 2, 3].map((id) => cluster.zookeeper(id).restart()))
    expect(await cluster.command('backpack-coordinator-dump-shards')).toBe(before)
    await uploads.untilEverywhere(backMs)
  })

  it('has its daemons registered and following the model again after their sessions expired', {
    timeout: limitMs,
  }, async () => {
    const daemons = [cluster.coordinator(1), cluster.replicator(1)]
    await pollUntil(async () => (await daemonsOf('coordinator')).length === 2, 'both are registered', backMs)
    for (const daemon of daemons) daemon.freeze()
    const { pid } = cluster.coordinator(1)
    try {
      await expect.poll(() => daemonsOf('coordinator'), { interval: 500 }).not.toContain(pid)
      await expect
        .poll(() => daemonsOf('replicator'), { interval: 500 })
        .not.toContain(cluster.replicator(1).pid)
    } finally {
      for (const daemon of daemons) daemon.thaw()
    }
    await pollUntil(
      async () => (await daemonsOf('coordinator')).includes(pid),
      'the coordinator is back',
      backMs,
    )
    await pollUntil(
      async () => (await daemonsOf('replicator')).length === 2,
      'the replicator is back',
      backMs,
    )
    await cluster.command('backpack-coordinator-disable-shard', '1')
    const writable = async () => (await cluster.statsOf(1)).writable_shards
    await pollUntil(async () => (await writable()) === 0, 'it follows the model', backMs)
    await cluster.command('backpack-coordinator-enable-shard', '1')
    await pollUntil(async () => (await writable()) === 1, 'and follows on', backMs)
    const uploads = new AcknowledgedUploads(cluster, 'after expiry')
    await uploads.several(10)
    expect(uploads.refused).toEqual([])
    await uploads.untilEverywhere(backMs)
  })
})
