import { afterAll, beforeAll } from 'vitest'
import { RedisProcess } from '../servers/redis-process.js'
import { ZooKeeperEnsemble } from '../servers/zookeeper-ensemble.js'

/** One ZooKeeper and some Redis servers for all tests of a file, as options of a LocalCluster. Call it at the top of the file. */
export function sharedServers({ redis }: { redis: number }) {
  const servers = {} as { zooKeeper: ZooKeeperEnsemble; redis: RedisProcess[] }
  beforeAll(async () => {
    servers.zooKeeper = await ZooKeeperEnsemble.start()
    servers.redis = await Promise.all(Array.from({ length: redis }, () => RedisProcess.start()))
  })
  afterAll(async () => {
    await Promise.all([servers.zooKeeper, ...servers.redis].map((server) => server.close()))
  })
  return servers
}
