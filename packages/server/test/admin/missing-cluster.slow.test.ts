// A root that has no cluster, most likely because it is mistyped: no command and no daemon treats it as an empty cluster.
// @module-tag zookeeper
import { startCommand } from '@backpack/test-cluster/run-command'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import type { ZooKeeperEnsemble } from '@backpack/test-cluster/servers/zookeeper-ensemble'
import { emptyZooKeeper } from '@backpack/test-cluster/shared-servers'
import { beforeAll, expect, test } from 'vitest'
import { backpackCluster } from './backpack-cluster.js'

let zooKeeper: ZooKeeperEnsemble

beforeAll(async () => {
  zooKeeper = await emptyZooKeeper()
})

const run = (root: string, ...args: string[]) =>
  backpackCluster([...args, '--zookeeper', zooKeeper.connectString, '--root', root])

test.each([
  ['status'],
  ['stats'],
  ['server', 'list'],
  ['shard', 'list'],
  ['shard', 'enable', '1'],
  ['queue', 'show'],
  ['queue', 'parked'],
  ['queue', 'retry'],
  ['why', 'cat.jpg'],
  ['nginx', '--check'],
])('%s reports that there is no cluster, and what to do', async (...args) => {
  const { code, stdout, stderr } = await run('/mistyped', ...args)
  expect(stderr).toMatch(/not initialised.*\n.*Check the ZooKeeper root\. To create a.*backpack-cluster init/)
  expect([code, stdout]).toEqual([1, ''])
})

test('a coordinator reports it, and is ready as soon as there is a cluster', async () => {
  const daemon = startCommand('backpack-coordinator', [zooKeeper.connectString, '/later', '127.0.0.1', '0'])
  await daemon.printed(/There is no cluster at \/later on \S+: is the root right\?/)
  await daemon.printed(/backpack-cluster init .* --root \/later\n/)
  expect(daemon.stdout).not.toContain('ready')
  expect((await run('/later', 'init', `127.0.0.1:${await freePort()}`)).code).toBe(0)
  await daemon.printed(/coordinator is ready!\nListening to /)
})

test('a coordinator that waits for a cluster exits when told to stop', async () => {
  const daemon = startCommand('backpack-coordinator', [zooKeeper.connectString, '/never', '127.0.0.1', '0'])
  await daemon.printed(/There is no cluster at \/never/)
  daemon.kill('SIGTERM')
  const { code, stdout } = await daemon.ended()
  expect(code).toBe(0)
  expect(stdout).not.toContain('ready')
})
