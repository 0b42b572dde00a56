// Coordinators and replicators are killed during uploads: every acknowledged upload reaches all nodes, and nothing is left behind.
// @module-tag redis
// @module-tag zookeeper
import { incomingFiles } from '../../src/helpers/incoming-files.js'
import { readdirSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { pollUntil } from '../../src/cluster/poll-until.js'
import { TestCluster } from '../../src/cluster/test-cluster.js'
import { AcknowledgedUploads, oneCopy } from '../helpers/acknowledged-uploads.js'
import { faultCount, fullFaults } from '../../src/helpers/fault-count.js'
import { printedRandom } from '../../src/helpers/seeded-random.js'

const limitMs = fullFaults ? 1_800_000 : 240_000
const copiedMs = 120_000
/** Until the model has the sizes. When run with other tests, it only guards against hangs. */
const sizesMs = fullFaults ? 10_000 : 60_000

interface ClusterResponse {
  readonly shards: readonly { readonly id: string; readonly currentBytes: number }[]
}

describe('a cluster whose daemons are killed', () => {
  let cluster: TestCluster

  beforeAll(async () => {
    cluster = await TestCluster.start({ shardCount: 1 })
  }, limitMs)

  afterAll(async () => {
    await cluster.close()
  })

  it('has every acknowledged blob on all nodes', { timeout: limitMs }, async () => {
    const random = printedRandom('kills')
    const daemons = [1, 2].flatMap((id) => [cluster.coordinator(id), cluster.replicator(id)])
    const kills = faultCount('kills among uploads', { short: daemons.length, full: 60 })
    await using uploads = new AcknowledgedUploads(cluster, 'killed', {
      sizeBytes: () =>
        random.next() < 0.3 ? random.between(1_100_000, 3_000_000) : random.between(1, 60_000),
      mayBreak: true,
      headers: () => (random.next() < 0.5 ? oneCopy : {}),
    })
    uploads.start(3)
    for (let kill = 0; kill < kills; kill++) {
      await uploads.untilMore(random.between(5, 10))
      // The first kills hit each daemon once.
      const victim = daemons[kill] ?? random.pick(daemons)
      await victim.kill()
      await victim.restart()
    }
    await uploads.stop()
    console.log(`${uploads.acknowledged.length} acknowledged, ${uploads.broken} cut off, ${kills} kills`)
    await uploads.untilEverywhere(copiedMs)
  })

  it('has every blob on all nodes whose coordinator is killed right after the response, while a node is down', {
    timeout: limitMs,
  }, async () => {
    const uploads = new AcknowledgedUploads(cluster, 'killed after the answer', { through: [1] })
    await cluster.store(2).kill()
    for (
      let round = faultCount('coordinators killed after an answer', { short: 2, full: 40 });
      round > 0;
      round--
    ) {
      await uploads.one({ 'X-Backpack-Shard': '1', ...(round % 2 === 0 ? oneCopy : {}) })
      await cluster.coordinator(1).kill()
      await cluster.coordinator(1).restart()
    }
    expect(uploads.refused).toEqual([])
    expect(uploads.acknowledged.map(({ copies }) => copies)).toEqual(uploads.acknowledged.map(() => 1))
    await cluster.store(2).restart()
    await uploads.untilEverywhere(copiedMs)
  })

  it('leaves no temporary files', async () => {
    for (const [id, store] of cluster.stores) {
      await expect.poll(() => incomingFiles(store.directory), { message: `store ${id}` }).toEqual([])
    }
    for (const [id, coordinator] of cluster.coordinators) {
      await expect
        .poll(() => readdirSync(coordinator.directory), { message: `coordinator ${id}` })
        .toEqual([])
    }
  })

  it('publishes the sizes that its nodes have', { timeout: limitMs }, async () => {
    const agree = async () => {
      const { body } = await cluster.request(cluster.coordinator(1), { path: '/-/cluster' })
      const { shards } = JSON.parse(body.toString()) as ClusterResponse
      for (const { id, currentBytes } of shards) {
        const used = await Promise.all(cluster.nodesOf(id).map((node) => usedBytes(node)))
        if (Math.max(...used) !== currentBytes) return false
      }
      return true
    }
    const usedBytes = async (node: number) => {
      const { body } = await cluster.request(cluster.store(node), { path: '/-/stats' })
      return (JSON.parse(body.toString()) as { usedBytes: number }).usedBytes
    }
    await new AcknowledgedUploads(cluster, 'sized').several(5)
    const startedMs = performance.now()
    await pollUntil(agree, 'the sizes agree', sizesMs)
    console.log(`sizes agreed after ${(performance.now() - startedMs).toFixed(0)} ms`)
  })
})
