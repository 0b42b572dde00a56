import { setTimeout as delay } from 'node:timers/promises'
import type { TestCluster } from '../../src/cluster/test-cluster.js'
import { untilQueueDelivers } from './redis-tasks.js'

const totalPath = `/-/digest?before=${2 ** 48}&total=1`
/** A store computes one digest at a time, and replicators request some, too. */
const pollEveryMs = 250

/** Resolves when the nodes of each shard have the same photos and tombstones, acknowledged or not. Returns how many ms that took. */
export async function untilEqual(cluster: TestCluster, limitMs: number): Promise<number> {
  const startedAtMs = performance.now()
  for (const [shardId, nodes] of cluster.shards) {
    const areEqual = async () => {
      const responses = await Promise.all(
        nodes.map((id) => cluster.request(cluster.store(id), { path: totalPath })),
      )
      const totals = new Set(responses.map(({ body }) => body.toString().trim()))
      if (totals.size === 1 && responses.every(({ status }) => status === 200)) return true
      await delay(pollEveryMs)
      throw new Error([...totals].join('\n'))
    }
    await untilQueueDelivers(cluster, areEqual, `the nodes of shard ${shardId} are equal`, limitMs)
  }
  return performance.now() - startedAtMs
}
