// ZooKeeper takes longer to start than most tests take, so the files of one worker use the same server, one after the other.
import { afterAll, beforeAll } from 'vitest'
import { type ClusterTree, openTree } from '../../../packages/cluster-model/src/index.js'
import { digestOf, loginOf } from '../../../packages/cluster-model/src/tree/zookeeper/access.js'
import { Secret } from '../../../packages/protocol/src/index.js'
import { RedisProcess } from '../servers/redis-process.js'
import { ZooKeeperEnsemble } from '../servers/zookeeper-ensemble.js'
import { requireTag } from './require-tag.js'
import { WorkerWatch } from './worker-watch.js'

/** Options for openTree(), with which the shared ZooKeeper admits a test to the znodes of any cluster. */
export const asSuperuser = { clusterSecret: 'the superuser of the shared ZooKeeper' }

let shared: ZooKeeperEnsemble | undefined

/** This worker's ZooKeeper, from which all znodes were removed. Do not close it. A test that kills or freezes a server starts its own. */
export async function emptyZooKeeper(): Promise<ZooKeeperEnsemble> {
  requireTag('zookeeper')
  if (shared?.isRunning(1) !== true) {
    await shared?.close()
    const digest = digestOf(await loginOf(new Secret(asSuperuser.clusterSecret)))
    const settings = [`DigestAuthenticationProvider.superDigest=${digest}`]
    return (shared = await WorkerWatch.get().share(() => ZooKeeperEnsemble.start({ settings })))
  }
  await using tree = await openTree(
    { zookeeper: shared.connectString, root: '/' },
    { ...asSuperuser, sessionTimeoutMs: 10_000 },
  )
  for (const name of (await tree.children('/')) ?? [])
    if (name !== 'zookeeper') await removeAll(tree, `/${name}`)
  return shared
}

/** An empty ZooKeeper and some Redis servers for all tests of a file, as options of a LocalCluster. Call it at the top of the file. */
export function sharedServers({ redis }: { redis: number }) {
  const servers = {} as { zooKeeper: ZooKeeperEnsemble; redis: RedisProcess[] }
  beforeAll(async () => {
    servers.zooKeeper = await emptyZooKeeper()
    servers.redis = await Promise.all(Array.from({ length: redis }, () => RedisProcess.start()))
  })
  afterAll(async () => {
    await Promise.all(servers.redis.map((server) => server.close()))
  })
  return servers
}

async function removeAll(tree: ClusterTree, path: string): Promise<void> {
  await Promise.all(((await tree.children(path)) ?? []).map((name) => removeAll(tree, `${path}/${name}`)))
  // An ephemeral znode of a killed process disappears by itself, when its session expires.
  await tree.remove(path).catch((error: unknown) => {
    if ((error as { code?: string }).code !== 'NODE_MISSING') throw error
  })
}
