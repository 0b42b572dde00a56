// Commands for separate daemons with several coordinators or several shards.
// @module-tag redis
// @module-tag zookeeper
import { addBucket } from '@backpack/cluster-model'
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { startCommand } from '@backpack/test-cluster/run-command'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { coordinate, patientLimits } from '@backpack/test-cluster/small-cluster'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { expect, test } from 'vitest'
import type { ClusterStatus } from '../../src/admin/status/collect-status.js'
import { backpackCluster } from './backpack-cluster.js'

const servers = sharedServers({ redis: 1 })

async function start() {
  const cluster = await LocalCluster.start({ ...servers, shards: { 1: ['11', '12'], 2: ['21', '22'] } })
  await addBucket(cluster.tree, { name: 'photos' })
  const replicate = () =>
    cluster.replicate({
      repairEveryMs: 2 ** 40,
      limits: { pauseMsMin: 20, pauseMsMax: 100, probeEveryMs: 20 },
    })
  return {
    cluster,
    replicate,
    open: () => coordinate(cluster, { limits: patientLimits }),
    run: (...args: string[]) =>
      backpackCluster([...args, '--zookeeper', servers.zooKeeper.connectString, '--root', cluster.root]),
  }
}

test('status shows an alarm that only one coordinator has, and names that coordinator', async () => {
  const { cluster, open, run } = await start()
  await (await open()).listen({ host: '127.0.0.1', port: 0 })
  const port = String(await freePort())
  const args = [servers.zooKeeper.connectString, cluster.root, '127.0.0.1', port]
  await startCommand('backpack-coordinator', args, { clockAheadMs: 3_600_000 }).printed(/is ready/)
  const messagesOf = async (code: string) => {
    const { alarms } = JSON.parse((await run('status', '--json')).stdout) as ClusterStatus
    return alarms.flatMap((alarm) => (alarm.code === code ? alarm.message : []))
  }
  await expect
    .poll(() => messagesOf('CLOCK_DIFFERS'))
    .toEqual(Array(4).fill(expect.stringContaining(`On http://127.0.0.1:${port}: The clock of store`)))
  expect(await messagesOf('NO_REPLICATOR')).toEqual([expect.stringMatching(/^No replicator/)])
})

test('one repair is enough for a disk that returns, although its bucket has another shard', async () => {
  const { cluster, replicate, open, run } = await start()
  const photos = (await open()).bucket('photos')
  await replicate()
  await untilSettled({ tree: cluster.tree, queue: cluster.queue })
  for (let at = 0; at < 20; at++) await photos.put(`photo-${at}`, Buffer.from('photo'))
  const store = cluster.store('11')
  const { path } = store
  await store.restartEmpty()
  expect(await run('repair', '--watch')).toMatchObject({ code: 0 })
  await store.restartIn(path)
  expect(await run('repair', '--watch')).toMatchObject({ code: 0 })
})
