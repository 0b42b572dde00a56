// @module-tag redis
// @module-tag zookeeper
// The machines of a cluster restrict ZooKeeper to their cluster secret.
import { openTree } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { ZooKeeperEnsemble } from '@backpack/test-cluster/servers/zookeeper-ensemble'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { clusterOn, secret } from './machines.js'

const servers = sharedServers({ redis: 1 })
const next = 'the next secret of the cluster, 0123456789'
const changed = { clusterSecret: new Secret(next) }

async function twoMachines(zooKeeper = servers.zooKeeper) {
  const cluster = clusterOn({ ...servers, zooKeeper })
  const [one, two] = [await cluster.machine(), await cluster.machine('localhost')]
  for (const machine of [one, two]) await machine.start()
  const read = async (clusterSecret: string | undefined) => {
    await using tree = await openTree({ ...cluster, root: '/' }, { clusterSecret })
    return await tree.get(`${cluster.root}/admin-acl`).then(
      () => clusterSecret ?? 'anybody',
      (error: unknown) => (expect(error).toMatchObject({ code: 'TREE_REFUSED' }), []),
    )
  }
  const admitted = async () => (await Promise.all([undefined, secret, next].map(read))).flat()
  expect(await admitted()).toEqual([secret])
  await Promise.all([one.stop(), two.stop()])
  return { one, two, admitted }
}

test('a machine with another secret locks nobody out, and the old secret ends when all have the new one', async () => {
  const { one, two, admitted } = await twoMachines()
  const notes: string[] = []
  await one.start({ ...changed, onNote: (line) => notes.push(line) })
  expect(notes.join()).toContain('the last start of localhost had another one')
  await one.stop()
  await two.start()
  await one.start()
  expect(await admitted()).toEqual([secret])

  await Promise.all([one.stop(), two.stop()])
  await one.start(changed)
  expect(await admitted()).toEqual([secret, next])
  await one.stop()

  // This start ends after ZooKeeper was restricted, because the directory cannot record the new secret.
  const obstacle = join(two.directory, 'cluster-secret.tmp')
  mkdirSync(obstacle)
  await expect(two.start(changed)).rejects.toThrow('cluster-secret')
  rmSync(obstacle, { recursive: true })
  await two.start(changed)
  expect(await admitted()).toEqual([next])
  expect(await two.run('key', 'list')).toMatchObject({ code: 0 })
})

test('a lost secret is replaced while ZooKeeper skips its ACLs', async () => {
  const settings: string[] = []
  const zooKeeper = await ZooKeeperEnsemble.start({ settings })
  onTestFinished(() => zooKeeper.close())
  const { one, two, admitted } = await twoMachines(zooKeeper)
  for (const { directory } of [one, two]) rmSync(join(directory, 'cluster-secret'))
  await expect(one.start(changed)).rejects.toThrow(
    /differs from the one that ZooKeeper admits[^]*security\.md/,
  )

  settings.push('skipACL=yes')
  await zooKeeper.restartAll()
  for (const machine of [one, two]) await machine.start(changed)
  settings.pop()
  await zooKeeper.restartAll()
  expect(await admitted()).toEqual([next])
  await one.start(changed)
  await one.untilHealthy()
  await one.put('afterwards')
})
