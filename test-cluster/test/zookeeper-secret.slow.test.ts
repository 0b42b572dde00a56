// @module-tag redis
// @module-tag zookeeper
// Separate daemons restrict ZooKeeper to their cluster secret.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { openTree } from '../../packages/cluster-model/src/index.js'
import { Coordinator } from '../../packages/coordinator/src/coordinator.js'
import { Replicator } from '../../packages/replicator/src/index.js'
import { runHosted } from '../src/helpers/command-host.js'
import { LocalCluster } from '../src/helpers/local-cluster.js'
import { runCommand } from '../src/helpers/run-command.js'
import { temporaryDirectory } from '../src/helpers/temporary-directory.js'
import { RedisProcess } from '../src/servers/redis-process.js'
import { ZooKeeperEnsemble } from '../src/servers/zookeeper-ensemble.js'

const [secret, next] = ['the secret of the cluster', 'the next secret of the cluster']
/** Each start of ZooKeeper reads them. */
const settings: string[] = []
let zooKeeper: ZooKeeperEnsemble
let redis: RedisProcess
beforeAll(async () => {
  ;[zooKeeper, redis] = await Promise.all([ZooKeeperEnsemble.start({ settings }), RedisProcess.start()])
})
afterAll(() => Promise.all([zooKeeper.close(), redis.close()]))

async function startStores() {
  const daemon = { clusterSecret: secret }
  const { root, stores } = await LocalCluster.start({ zooKeeper, redis: [redis], daemon })
  const cluster = { zookeeper: zooKeeper.connectString, root }
  const isAdmitted = async (clusterSecret: string | undefined) => {
    try {
      await using tree = await openTree({ ...cluster, root: '/' }, { clusterSecret })
      return (await tree.get(`${root}/servers-map`)) !== undefined
    } catch (error) {
      expect(error).toMatchObject({ code: 'TREE_REFUSED' })
      return false
    }
  }
  return {
    cluster,
    stores: [...stores.values()],
    /** Those of the candidates that ZooKeeper admits. */
    admitted: async () =>
      (
        await Promise.all(
          [undefined, secret, next].map(async (each) =>
            (await isAdmitted(each)) ? (each ?? 'anybody') : [],
          ),
        )
      ).flat(),
    async restartStores(clusterSecret: string) {
      daemon.clusterSecret = clusterSecret
      for (const store of stores.values()) await store.restart()
    },
    async startCoordinator(clusterSecret: string | undefined) {
      const coordinator = await Coordinator.open({ cluster, clusterSecret })
      onTestFinished(() => coordinator.close())
      return coordinator
    },
  }
}

test('a daemon restricts ZooKeeper only when a store has accepted its secret', async () => {
  const { cluster, stores, admitted, startCoordinator } = await startStores()
  for (const clusterSecret of [undefined, next]) await (await startCoordinator(clusterSecret)).close()
  for (const store of stores) await store.stop()
  await using _wrong = await Replicator.open({ cluster, clusterSecret: next })
  await using _right = await Replicator.open({ cluster, clusterSecret: secret })
  expect(await admitted()).toEqual(['anybody', secret, next])
  await stores[0]!.restart()
  await expect.poll(admitted, { interval: 1_000 }).toEqual([secret])
})

test('every program says what to do without the right secret, and shows no secret', async () => {
  const { cluster, startCoordinator } = await startStores()
  await startCoordinator(secret)
  const { zookeeper, root } = cluster
  const list = ['server', 'list', '--zookeeper', zookeeper, '--root', root]
  const wrong = { env: { BACKPACK_CLUSTER_SECRET: next } }
  for (const { code, stdout, stderr } of [
    await runHosted('backpack-cluster', list),
    await runHosted('backpack-cluster', list, wrong),
    await runCommand('backpack-coordinator', [zookeeper, root, '127.0.0.1', '0']),
    await runCommand('backpack-images', [zookeeper, root, '127.0.0.1', '0'], wrong),
    await runCommand('backpack-replicator', [zookeeper, root], wrong),
  ]) {
    expect({ code, stdout }, stderr).toEqual({ code: 1, stdout: '' })
    expect(stderr).toContain('The cluster secret is missing or wrong: give it with --cluster-secret-file')
    expect(stderr).not.toContain(next)
  }
  const file = join(temporaryDirectory(), 'secret')
  writeFileSync(file, secret, { mode: 0o600 })
  expect(await runHosted('backpack-cluster', [...list, '--cluster-secret-file', file])).toMatchObject({
    code: 0,
  })
})

test('a restored configuration is restricted at once if a store accepts the secret', async () => {
  const { cluster } = await startStores()
  const file = join(temporaryDirectory(), 'model.json')
  const run = (words: string[], root: string, BACKPACK_CLUSTER_SECRET?: string) =>
    runHosted('backpack-cluster', [...words, '--zookeeper', cluster.zookeeper, '--root', root], {
      env: BACKPACK_CLUSTER_SECRET === undefined ? {} : { BACKPACK_CLUSTER_SECRET },
    })
  await run(['model', 'save', file], cluster.root)
  const restore = async (root: string, clusterSecret: string) => {
    const { code, stderr } = await run(['model', 'restore', file, '--yes'], root, clusterSecret)
    const isOpen = (await run(['server', 'list'], root)).code === 0
    return { code, isOpen, warns: stderr.includes('ZooKeeper admits everybody') }
  }
  expect(await restore('/right', secret)).toEqual({ code: 0, isOpen: false, warns: false })
  expect(await restore('/wrong', next)).toEqual({ code: 0, isOpen: true, warns: true })
  // An existing cluster may be another one, whose daemons lack the secret.
  expect(await restore('/wrong', secret)).toEqual({ code: 0, isOpen: true, warns: true })
})

test('the secret is rotated as the manual says', async () => {
  const { admitted, restartStores, startCoordinator } = await startStores()
  const [one, two] = [await startCoordinator(secret), await startCoordinator(secret)]
  await restartStores(`${secret}\n${next}`)
  // A step was left out.
  await expect(startCoordinator(next)).rejects.toMatchObject({ code: 'TREE_REFUSED' })
  await one.close()
  await startCoordinator(`${next}\n${secret}`)
  expect(await admitted()).toEqual([secret, next])
  await two.close()
  await restartStores(next)
  await startCoordinator(next)
  expect(await admitted()).toEqual([next])
})

test('a lost secret is replaced while ZooKeeper skips its ACLs', async () => {
  const { admitted, restartStores, startCoordinator } = await startStores()
  await (await startCoordinator(secret)).close()
  settings.push('skipACL=yes')
  await zooKeeper.restartAll()
  await restartStores(next)
  await (await startCoordinator(next)).close()
  settings.pop()
  await zooKeeper.restartAll()
  expect(await admitted()).toEqual([next])
  await (await startCoordinator(next)).whenReady()
})
