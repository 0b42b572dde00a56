// A 1.0.0 cluster is upgraded daemon by daemon, in two orders, under load, and rolled back. Nothing is rejected or lost.
// @module-tag redis
// @module-tag release-1-0-0
// @module-tag zookeeper-native
// @module-tag zookeeper
import { rmSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { releaseFolder } from '../../../tools/setup/releases.mjs'
import { TestCluster } from '../../src/cluster/test-cluster.js'
import { until } from '../../src/helpers/until.js'

const limitMs = 10 * 60_000

describe('a 1.0.0 cluster', () => {
  let cluster: TestCluster
  const shardOf = new Map<string, string>()

  beforeAll(async () => {
    const formerWorkspace = releaseFolder('1.0.0')
    cluster = await TestCluster.start({
      formerWorkspace,
      clusterSecret: 'the secret of this cluster',
      replicatorArguments: ['--repair-every', '5s'],
    })
  })

  afterAll(async () => {
    await cluster.close()
  })

  it('is upgraded daemon by daemon while photos are uploaded, read and deleted', {
    timeout: limitMs,
  }, async () => {
    const stores = [...cluster.stores.values()]
    const [oneCoordinator, otherCoordinator] = [cluster.coordinator(1), cluster.coordinator(2)]
    const [oneReplicator, otherReplicator] = [cluster.replicator(1), cluster.replicator(2)]
    const steps = [
      ['nothing', undefined],
      ['a coordinator', oneCoordinator],
      ...stores.slice(0, 3).map((store) => [store.name, store] as const),
      ['a replicator', oneReplicator],
      ...stores.slice(3).map((store) => [store.name, store] as const),
      ['the other replicator', otherReplicator],
      ['the other coordinator', otherCoordinator],
    ] as const
    for (const [what, daemon] of steps) {
      await daemon?.upgrade()
      for (const through of [1, 2]) {
        const name = `after ${what}, through ${through}`
        const { shardId } = await cluster.put(name, Buffer.alloc(through === 1 ? 2_000_000 : 2_000, name), {
          through,
        })
        shardOf.set(name, shardId)
        await cluster.untilCopied(shardId, name)
        const deleted = `${name}, deleted`
        const { shardId: of } = await cluster.put(deleted, 'x', { through })
        const httpRequest = { method: 'DELETE', path: `/${of}:${encodeURIComponent(deleted)}` } as const
        expect((await cluster.request(cluster.coordinator(through), httpRequest)).status).toBe(204)
      }
      for (const [name, shardId] of shardOf) {
        for (const through of [1, 2]) {
          const { status, body } = await cluster.read(shardId, name, { through })
          expect({ what, name, status, begins: body.toString('latin1', 0, name.length) }).toEqual({
            ...{ what, name, status: 200, begins: name },
          })
        }
      }
    }
    await until(async () => (await cluster.queueLength()) === 0, 'the queue is empty', limitMs)
  })

  it('goes back as docs/appendix/daemons-operations.md says, and has every photo', {
    timeout: limitMs,
  }, async () => {
    expect(shardOf.size).toBeGreaterThan(0)
    for (const daemon of [1, 2]
      .map((id) => cluster.coordinator(id))
      .concat([1, 2].map((id) => cluster.replicator(id)))) {
      await daemon.downgrade()
      await daemon.restart()
    }
    for (const [id, store] of cluster.stores) {
      await store.downgrade()
      rmSync(store.directory, { recursive: true })
      await store.restart()
      for (const [name, shardId] of shardOf) {
        if (!cluster.nodesOf(shardId).includes(id)) continue
        const isThere = async () => (await cluster.getFrom(id, name)).body.includes(name)
        await until(isThere, `store ${id} has ${name}`, limitMs)
      }
    }
    for (const [name, shardId] of shardOf) expect((await cluster.read(shardId, name)).status).toBe(200)
  })
})
