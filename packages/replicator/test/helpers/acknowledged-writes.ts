// A coordinator that leaves all further copies to a queue on real Redis servers, and the writes that it has acknowledged.
import { pathOfName } from '@backpack/protocol'
import { LocalCluster, type LocalClusterOptions } from '@backpack/test-cluster/local-cluster'
import { RedisProcess } from '@backpack/test-cluster/servers/redis-process'
import { coordinate } from '@backpack/test-cluster/small-cluster'
import { until } from '@backpack/test-cluster/until'
import { onTestFinished } from 'vitest'

export type Writes = Awaited<ReturnType<typeof acknowledgedWrites>>

/** The test owns the Redis servers, so it may kill them. Their turns last half a second. */
export async function acknowledgedWrites(redisCount: number, options: LocalClusterOptions = {}) {
  const redis = await Promise.all(Array.from({ length: redisCount }, () => RedisProcess.start()))
  for (const server of redis) onTestFinished(() => server.close())
  const queueLimits = { laterServerMs: 500, ...options.queueLimits }
  const cluster = await LocalCluster.start({ ...options, redis, queueLimits })
  const coordinator = await coordinate(cluster, { copies: 1 })
  /** The ETag by name, undefined after a delete. */
  const etags = new Map<string, string | undefined>()
  const put = async (name: string, text = name) => {
    etags.set(name, (await coordinator.put(name, Buffer.from(text))).etag)
  }
  const remove = async (name: string) => {
    await coordinator.delete('1', name)
    etags.set(name, undefined)
  }
  /** The names that this node does not have as they were acknowledged. */
  const wrongAt = async (id: string, names = [...etags.keys()]) => {
    const wrong: string[] = []
    for (const name of names) {
      const head = await cluster.nodes.head(cluster.store(id), pathOfName(name))
      if ((head.outcome === 'found' ? head.blob.etag : undefined) !== etags.get(name)) wrong.push(name)
    }
    return wrong
  }
  const untilEverywhere = async (names = [...etags.keys()]) => {
    for (const id of cluster.stores.keys()) {
      let wrong = names
      await until(
        async () => (wrong = await wrongAt(id, wrong)).length === 0,
        `node ${id} has every blob`,
        90_000,
      )
    }
  }
  return { cluster, redis, etags, put, remove, wrongAt, untilEverywhere }
}
