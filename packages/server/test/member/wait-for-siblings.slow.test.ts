// @module-tag redis
// @module-tag zookeeper
import { changeCopyRecord, openTree, readCopyRecord } from '@backpack/cluster-model'
import { asSuperuser, sharedServers } from '@backpack/test-cluster/shared-servers'
import { expect, test } from 'vitest'
import { clusterOn } from './machines.js'

const servers = sharedServers({ redis: 2 })

test('the only current machine stops after a running one has caught up', async () => {
  const cluster = clusterOn(servers)
  const [one, two] = [await cluster.machine(), await cluster.machine('localhost')]
  await one.start()
  await two.start()
  await using tree = await openTree(cluster, asSuperuser)
  const states = async () => Object.values((await readCopyRecord(tree)).stores).map(({ state }) => state)
  await expect.poll(states).toEqual(['current', 'current'])

  // As after a write for which the store of `two` was too slow.
  await changeCopyRecord(tree, ({ stores, revision }) => ({
    ...stores,
    2: { ...stores[2]!, state: 'outdated', revision: revision + 1, sinceMs: Date.now() },
  }))
  await one.stop()
  expect(await states()).toEqual(['current', 'current'])
})
