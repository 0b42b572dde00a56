// Separate daemons with a bucket that has two photos.
import { addBucket } from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import type { sharedServers } from '@backpack/test-cluster/shared-servers'
import { coordinate, patientLimits } from '@backpack/test-cluster/small-cluster'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { text } from 'node:stream/consumers'
import { backpackCluster } from './backpack-cluster.js'

type Servers = ReturnType<typeof sharedServers>

const names = ['replaced', 'deleted', 'added']
export const refused = names.map(() => 'NODES_AWAY')

export async function start(
  servers: Servers,
  { stores = ['1', '2'], clusterSecret = '', sizesEveryMs = 3_000 } = {},
) {
  const secret = clusterSecret ? { clusterSecret } : {}
  const cluster = await LocalCluster.start({ ...servers, ...secret, shards: { '1': stores }, daemon: secret })
  const { tree, root } = cluster
  await addBucket(tree, { name: 'photos' })
  const limits = { ...patientLimits, probeFailedEveryMs: 20, sizesEveryMs }
  const open = () => coordinate(cluster, { ...secret, limits })
  const coordinator = await open()
  const replicate = () =>
    cluster.replicate({
      ...secret,
      repairEveryMs: 2 ** 40,
      limits: { pauseMsMin: 20, pauseMsMax: 100, probeEveryMs: 20 },
      repairLimits: { lookEveryMs: 50, retryMsMin: 50, retryMsMax: 200 },
    })
  const replicator = await replicate()
  const settle = () => untilSettled({ ...secret, tree, queue: cluster.queue })
  await settle()
  const photos = coordinator.bucket('photos')
  for (const name of ['replaced', 'deleted']) await photos.put(name, Buffer.from('old'))
  return {
    cluster,
    coordinator,
    photos,
    replicator,
    replicate,
    settle,
    run: (...args: string[]) =>
      backpackCluster([...args, '--zookeeper', servers.zooKeeper.connectString, '--root', root], {
        env: clusterSecret ? { BACKPACK_CLUSTER_SECRET: clusterSecret } : {},
      }),
    /** A coordinator that has seen no failure reads the names. */
    read: async () => {
      const bucket = (await open()).bucket('photos')
      const read = (name: string) =>
        bucket.get(name).then((found) => (found ? text(found.body) : 'missing'), codeOf)
      return Promise.all(names.map(read))
    },
  }
}

/** Store 1 has missed three writes, and now only it is running. */
export async function failInTurn(servers: Servers) {
  const site = await start(servers)
  const { cluster, photos } = site
  await cluster.store('1').stop()
  for (const name of ['replaced', 'added']) await photos.put(name, Buffer.from('new'))
  await photos.delete('deleted')
  await cluster.store('2').stop()
  await cluster.store('1').restart()
  return site
}
