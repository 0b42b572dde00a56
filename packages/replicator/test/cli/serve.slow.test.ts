// `backpack-replicator` as users start it, against a real ZooKeeper and a real Redis.
// @module-tag redis
// @module-tag zookeeper
import { wrongTotals } from '@backpack/test-cluster/wrong-totals'
import { initCluster, ZooKeeperTree } from '@backpack/cluster-model'
import { runHosted } from '@backpack/test-cluster/command-host'
import { type CommandResult, runCommand, startCommand } from '@backpack/test-cluster/run-command'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { beforeAll, expect, test } from 'vitest'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { firstComparison } from '../helpers/first-comparison.js'

const servers = sharedServers({ redis: 1 })

const usage = 'Usage: backpack-replicator <zk_servers> </zk/root> [concurrency] [options]\n'

function replicator(...args: readonly string[]) {
  return runHosted('backpack-replicator', args)
}

// The daemon takes ten seconds to give up, so it runs beside the other tests.
let withoutZooKeeper: Promise<CommandResult>
beforeAll(async () => {
  withoutZooKeeper = runCommand('backpack-replicator', [`127.0.0.1:${await freePort()}`, '/backpack'])
  return () => withoutZooKeeper
})

test('the daemon logs its start, copies, and exits 0 on SIGTERM', async () => {
  const cluster = await LocalCluster.start(servers)
  const port = await freePort()
  const daemon = await cluster.startDaemon(
    '8',
    '--port',
    String(port),
    '--bandwidth',
    '20mb',
    '--repair-every',
    '6h',
    '--keep-tombstones',
    '30d',
  )
  expect(daemon.stdout).toContain('Replicator is ready!\n')
  // Otherwise the first comparison of the nodes may copy the blob before its task does.
  await firstComparison(cluster)
  await cluster.upload('cat?.jpg', patternBytes(10_000))
  await cluster.drained()
  expect(await cluster.read('2', 'cat?.jpg')).toEqual(await cluster.read('1', 'cat?.jpg'))
  const metrics = await (await fetch(`http://127.0.0.1:${port}/-/metrics`)).text()
  expect(metrics).toContain('backpack_replicator_copied_total 1\n')
  expect(wrongTotals(metrics)).toEqual([])
  daemon.kill('SIGTERM')
  expect((await daemon.ended()).code).toBe(0)
})

test('an unreadable cluster secret stops it before it sends any request', async () => {
  const place = [`127.0.0.1:${await freePort()}`, '/root']
  const ended = await replicator(...place, '--cluster-secret-file', '/does/not/exist')
  expect(ended).toMatchObject({ code: 1, stdout: '' })
  expect(ended.stderr).toContain('The cluster secret cannot be read from /does/not/exist: ENOENT.')
})

test('it warns when others can reach it and there is no secret', async () => {
  const cluster = await LocalCluster.start(servers)
  const daemon = await cluster.startDaemon('--port', '0', '--host', '0.0.0.0')
  await daemon.printed(/Warning: other machines can reach 0\.0\.0\.0/)
  await daemon.printed(
    /"host":"0\.0\.0\.0","msg":"listening on a non-loopback address without a cluster secret"/,
  )
})

test('at a root without a cluster it reports that, is ready once there is one, and exits 0 on Ctrl-C', async () => {
  const { connectString } = servers.zooKeeper
  const daemon = startCommand('backpack-replicator', [connectString, '/later'])
  await daemon.printed(/There is no cluster at \/later on \S+: is the root right\?/)
  expect(daemon.stdout).not.toContain('ready')
  const tree = await ZooKeeperTree.open({ servers: connectString, root: '/later' })
  await initCluster(tree, { queueKey: 'later', queueServers: [] })
  await tree.close()
  await daemon.printed(/Replicator is ready!/)
  daemon.kill('SIGINT')
  expect((await daemon.ended()).code).toBe(0)
})

test('without its arguments it prints its usage and exits 1', async () => {
  expect(await replicator()).toMatchObject({ code: 1, stdout: usage })
  expect(await replicator(servers.zooKeeper.connectString)).toMatchObject({ code: 1, stdout: usage })
})

test('all invalid options are reported at once, with exit code 2', async () => {
  const { code, stderr } = await replicator(
    servers.zooKeeper.connectString,
    'root',
    'many',
    '--bandwidth',
    'fast',
    '--repair-every',
    '6',
    '--keep-tombstones',
    'never',
  )
  expect(code).toBe(2)
  for (const name of ['zk-root', 'concurrency', 'bandwidth', 'repair-every', 'keep-tombstones'])
    expect(stderr).toContain(`${name}: must`)
  expect(await replicator(servers.zooKeeper.connectString, '/root', '--brandwidth', '1mb')).toMatchObject({
    code: 2,
  })
})

test('it reports that ZooKeeper is unreachable', async () => {
  const { code, stderr } = await withoutZooKeeper
  expect(code).toBe(1)
  expect(stderr).toContain('Is ZooKeeper running')
})

test('--help and --version print their output', async () => {
  const { code, stdout } = await replicator('--help')
  expect(code).toBe(0)
  expect(stdout).toMatch(/--repair-every.*\n[\s\S]*Exit codes:/)
  for (const text of ['zk_servers   The Zoo', 'concurrency  The number of tasks'])
    expect(stdout).toContain(text)
  expect((await replicator('--version')).stdout).toMatch(/^\d+\.\d+\.\d+\n$/)
})
