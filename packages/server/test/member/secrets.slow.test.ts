// @module-tag redis
// @module-tag zookeeper
import { machineRecordCodec, openTree, treePaths, writeNode } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { asSuperuser, sharedServers } from '@backpack/test-cluster/shared-servers'
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import { expect, test } from 'vitest'
import { readMember } from '../../src/directory/data-directory.js'
import { clusterOn, secret } from './machines.js'

const servers = sharedServers({ redis: 1 })
const next = 'the next secret of the cluster, 0123456789'
const refusal = 'The cluster secret differs'

test('of two machines that start together with different secrets one is refused, and the secret can still be changed', async () => {
  const cluster = clusterOn(servers)
  const [one, two] = [await cluster.machine(), await cluster.machine('localhost')]
  await Promise.all([one.start(), two.start()])
  await Promise.all([one.stop(), two.stop()])
  const changed = { clusterSecret: new Secret(next) }
  const starts = await Promise.allSettled([one.start(), two.start(changed)])
  expect(starts.flatMap((start) => (start.status === 'rejected' ? String(start.reason) : []))).toEqual([
    expect.stringContaining(refusal),
  ])

  await Promise.all([one.stop(), two.stop()])
  await Promise.all([one.start(changed), two.start(changed)])
  for (const clusterSecret of [
    new Secret(next, new Secret(secret)),
    new Secret(secret, new Secret(next)),
    new Secret(secret),
  ])
    for (const machine of [one, two]) await machine.start({ clusterSecret })
  expect([...one.fatal, ...two.fatal]).toEqual([])
})

test('a machine without a ZooKeeper session still counts as running, and stops if it returns to another secret', async () => {
  const cluster = clusterOn(servers)
  const [one, two] = [await cluster.machine(), await cluster.machine('localhost')]
  const proxy = await TcpProxy.start(() => Number(cluster.zookeeper.split(':')[1]))
  await one.start({ member: { ...one.member, zookeeper: `127.0.0.1:${proxy.port}` } })
  await two.start()
  await two.stop()
  proxy.cut({ refuse: true })
  await expect.poll(async () => (await cluster.snapshot()).daemons).toEqual([])
  await expect(two.start({ clusterSecret: new Secret(next) })).rejects.toThrow(refusal)

  // If the stores had been unreachable too, that start would have recorded its secret.
  await two.start()
  await using tree = await openTree(cluster, asSuperuser)
  const record = machineRecordCodec.encode({ format: 1, secrets: ['another'], options: {} })
  await writeNode(tree, `${treePaths.machines}/${readMember(two.directory)!.machine.id}`, record)
  proxy.accept()
  await expect.poll(() => String(one.fatal)).toContain(`${refusal} from that of localhost`)
  expect(two.fatal).toEqual([])
})
